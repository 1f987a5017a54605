{{- if .Values.racks.enabled -}}
{{ include "weir.machineReader" (list $ "racks") }}
{{- end }}
