# Written by deploy/kubernetes/render.sh from deploy/helm/templates/service.yaml: change that.
# The one address that a client needs: any ready node tells it the rest.
apiVersion: v1
kind: Service
metadata:
  name: weir
  labels:
    app.kubernetes.io/name: weir
    app.kubernetes.io/component: storage
    app.kubernetes.io/part-of: weir
spec:
  selector:
    app.kubernetes.io/name: weir
    app.kubernetes.io/component: storage
  ports:
    - {name: kafka, port: 9092, targetPort: kafka}
    - {name: client, port: 9292, targetPort: client}
