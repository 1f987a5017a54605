{{/* The variables of a storage node that has a bucket, from the values of tieredStorage. */}}
{{- define "weir.bucketVariables" -}}
{{- $credentials := .credentials | default "secret" -}}
- {name: WEIR_BUCKET, value: {{ quote .bucket }}}
- {name: WEIR_BUCKET_CREDENTIALS, value: {{ ternary "file:/etc/weir/bucket" $credentials (eq $credentials "secret") | quote }}}
{{- range $name, $value := pick . "endpoint" "region" "addressing" }}
{{- if $value }}
- {name: WEIR_BUCKET_{{ upper $name }}, value: {{ quote $value }}}
{{- end }}
{{- end }}
{{- if .caSecretName }}
- {name: WEIR_BUCKET_CA, value: /etc/weir/bucket-ca/ca.crt}
{{- end }}
{{- end }}

{{/* The names of the Secrets that such a node mounts, by their volumes, as JSON. */}}
{{- define "weir.bucketSecrets" -}}
{{- $secrets := dict }}
{{- if and .bucket (eq (.credentials | default "secret") "secret") }}
{{- $_ := set $secrets "bucket" (.secretName | default "weir-bucket") }}
{{- end }}
{{- if and .bucket .caSecretName }}
{{- $_ := set $secrets "bucket-ca" .caSecretName }}
{{- end }}
{{- toJson $secrets }}
{{- end }}
