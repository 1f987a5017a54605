# The one address that a client needs: any ready node tells it the rest.
apiVersion: v1
kind: Service
metadata:
  name: weir
  labels: {{- include "weir.labels" "storage" | nindent 4 }}
spec:
  selector: {{- include "weir.selector" "storage" | nindent 4 }}
  ports:
    {{- include "weir.kafkaPorts" . | trim | nindent 4 }}
    - {name: client, port: 9292, targetPort: client}
