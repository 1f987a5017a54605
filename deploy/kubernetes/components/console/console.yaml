# Written by deploy/kubernetes/render.sh from deploy/helm/templates/console.yaml: change that.
# Every storage node serves the console. A login is valid on one node only, so a client stays there.
apiVersion: v1
kind: Service
metadata:
  name: weir-console
  labels:
    app.kubernetes.io/name: weir
    app.kubernetes.io/component: console
    app.kubernetes.io/part-of: weir
spec:
  sessionAffinity: ClientIP
  selector:
    app.kubernetes.io/name: weir
    app.kubernetes.io/component: storage
  ports:
    - {name: console, port: 9295, targetPort: console}
