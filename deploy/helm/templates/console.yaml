{{- $console := .Values.console | default dict }}
{{- if $console.enabled -}}
# Every storage node serves the console. A login is valid on one node only, so a client stays there.
apiVersion: v1
kind: Service
metadata:
  name: weir-console
  labels: {{- include "weir.labels" "console" | nindent 4 }}
spec:
  sessionAffinity: ClientIP
  selector: {{- include "weir.selector" "storage" | nindent 4 }}
  ports:
    - {name: console, port: 9295, targetPort: console}
{{- if and .Values.networkPolicy.enabled (or $console.url $console.allowFrom) }}
---
# Without this policy, only `kubectl port-forward` reaches the console.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: weir-console
  labels: {{- include "weir.labels" "console" | nindent 4 }}
spec:
  podSelector:
    matchLabels: {{- include "weir.selector" "storage" | nindent 6 }}
  policyTypes: [Ingress]
  ingress:
    - ports: [{port: 9295}]
      {{- with $console.allowFrom }}
      from: {{ toJson . }}
      {{- end }}
{{- end }}
{{- end }}
