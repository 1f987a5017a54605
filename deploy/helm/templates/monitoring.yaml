{{- $labels := merge (include "weir.labels" "monitoring" | fromYaml) .Values.monitoring.labels }}
{{- if .Values.monitoring.serviceMonitor }}
---
apiVersion: monitoring.coreos.com/v1
kind: ServiceMonitor
metadata:
  name: weir
  labels: {{- toYaml $labels | nindent 4 }}
    {{- include "weir.plaintextLabel" . | nindent 4 }}
spec:
  selector:
    matchLabels: {app.kubernetes.io/name: weir}
    # The headless ones: each pod once, ready or not.
    matchExpressions:
      - {key: weir/job, operator: Exists}
  jobLabel: weir/job
  endpoints:
    - port: http
      interval: 15s
      {{- if include "weir.isSecured" . }}
      scheme: https
      tlsConfig:
        # Targets are IP addresses; the certificates of both roles have this name.
        serverName: weir-metrics
        ca: {secret: {name: weir-tls-prometheus, key: ca.crt}}
        cert: {secret: {name: weir-tls-prometheus, key: tls.crt}}
        keySecret: {name: weir-tls-prometheus, key: tls.key}
      {{- end }}
      relabelings:
        # A pod's address changes with each start, and its series should not.
        - {action: replace, sourceLabels: [__meta_kubernetes_pod_name], targetLabel: instance}
{{- end }}
{{- if .Values.monitoring.prometheusRule }}
---
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  name: weir
  labels: {{- toYaml $labels | nindent 4 }}
spec: {{- .Files.Get "alerts.yaml" | fromYaml | toYaml | nindent 2 }}
{{- end }}
{{- if .Values.monitoring.dashboards }}
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: weir-dashboards
  labels:
    grafana_dashboard: "1"
data:
  {{- /* The sidecar puts everybody's files into one folder. */}}
  {{- range $path, $_ := .Files.Glob "dashboards/*.json" }}
  weir-{{ base $path }}: {{ $.Files.Get $path | toJson }}
  {{- end }}
{{- end }}
