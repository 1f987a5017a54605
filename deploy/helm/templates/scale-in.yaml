{{- /* (list $ NAME HOOK RETRIES COMMANDS): a Job that runs `weir` commands, one after the other. */}}
{{- define "weir.hook" -}}
{{- $top := first . }}
{{- $commands := last . -}}
apiVersion: batch/v1
kind: Job
metadata:
  name: {{ index . 1 }}
  labels: {{- include "weir.labels" "scale-in" | nindent 4 }}
  annotations:
    helm.sh/hook: {{ index . 2 }}
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
    helm.sh/hook-output-log-policy: hook-failed
spec:
  backoffLimit: {{ index . 3 }}
  ttlSecondsAfterFinished: 86400
  template:
    metadata:
      labels: {{- include "weir.labels" "scale-in" | nindent 8 }}
    spec:
      restartPolicy: {{ if index . 3 }}OnFailure{{ else }}Never{{ end }}
      {{- include "weir.pod" (list $top $top.Values.controllers) | nindent 6 }}
      {{- if include "weir.hasTls" $top }}
        fsGroup: 10001
      volumes:
        {{- include "weir.secretVolume" (list "admin" "weir-tls-admin") | nindent 8 }}
      {{- end }}
      {{- range $kind, $some := dict "initContainers" (initial $commands) "containers" (list (last $commands)) }}
      {{- if $some }}
      {{ $kind }}:
        {{- range $some }}
        - name: {{ regexReplaceAll "[ -]+" . "-" }}
          args: {{ printf "--bootstrap weir:9292 %s" . | splitList " " | toJson }}
          terminationMessagePolicy: FallbackToLogsOnError
          {{- include "weir.container" (list $top "weir") | nindent 10 }}
          {{- include "weir.smallResources" . | nindent 10 }}
          {{- if include "weir.hasTls" $top }}
          env: {{- include "weir.adminVariables" . | nindent 12 }}
          volumeMounts: {{- include "weir.secretMount" "admin" | nindent 12 }}
          {{- end }}
        {{- end }}
      {{- end }}
      {{- end }}
{{- end }}

{{- $before := dig "spec" "replicas" 0 (lookup "apps/v1" "StatefulSet" .Release.Namespace "weir-nodes") }}
{{- with untilStep (int .Values.nodes.replicas) (int $before) 1 }}
{{- $begin := list }}
{{- $await := list }}
{{- $remove := list }}
{{- range reverse . }}
{{- $begin = append $begin (printf "node decommission %d" .) }}
{{- $await = append $await (printf "node decommission %d --wait 86400" .) }}
{{- $remove = append $remove (printf "node remove %d" .) }}
{{- end }}
# All that go are named before any is waited for, so that replicas do not move among them.
{{ include "weir.hook" (list $ "weir-decommission" "pre-upgrade" 0 (concat (initial $begin) (reverse $await))) }}
---
# Refused, and tried again, while a node's process still runs.
{{ include "weir.hook" (list $ "weir-remove" "post-upgrade" 6 $remove) }}
{{- end }}
