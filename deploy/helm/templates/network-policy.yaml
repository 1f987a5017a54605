{{- if .Values.networkPolicy.enabled -}}
# The quorum's port is for Weir's own pods; metrics and probes are for anybody.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: weir-controllers
  labels: {{- include "weir.labels" "controller" | nindent 4 }}
spec:
  podSelector:
    matchLabels: {{- include "weir.selector" "controller" | nindent 6 }}
  policyTypes: [Ingress]
  ingress:
    - ports: [{port: 9190}]
      from:
        - podSelector:
            matchLabels: {app.kubernetes.io/name: weir}
    - ports: [{port: 9194}]
---
# Replication is for Weir's own pods; the ports of clients, metrics and probes are for anybody.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: weir-nodes
  labels: {{- include "weir.labels" "storage" | nindent 4 }}
spec:
  podSelector:
    matchLabels: {{- include "weir.selector" "storage" | nindent 6 }}
  policyTypes: [Ingress]
  ingress:
    - ports: [{port: 9293}]
      from:
        - podSelector:
            matchLabels: {app.kubernetes.io/name: weir}
    - ports: [{port: 8081}, {port: 9092}, {port: 9093}, {port: 9094}, {port: 9292}, {port: 9294}]
{{- end }}
