{{/*
The value of --internal_tls, which also names the step of a migration: off, accept, connect or
require. `helm upgrade --reuse-values` from an earlier chart leaves the security values out.
*/}}
{{- define "weir.securityStep" -}}
{{- $security := .Values.security | default dict }}
{{- if $security.enabled }}
{{- $security.migration | default "done" | replace "done" "require" }}
{{- else }}off{{ end }}
{{- end }}

{{/* Not empty if the pods have certificates. */}}
{{- define "weir.hasTls" -}}
{{- if ne (include "weir.securityStep" .) "off" }}true{{ end }}
{{- end }}

{{/* Not empty once plaintext and anonymous callers are rejected. */}}
{{- define "weir.isSecured" -}}
{{- if eq (include "weir.securityStep" .) "require" }}true{{ end }}
{{- end }}

{{/* The kustomize components select their patches by it. */}}
{{- define "weir.plaintextLabel" -}}
weir/plaintext: {{ if include "weir.isSecured" . }}rejected{{ else }}accepted{{ end }}
{{- end }}

{{/* Empty if there is none. It can only be created once the admin's certificate is accepted. */}}
{{- define "weir.auditTopic" -}}
{{- if include "weir.isSecured" . }}{{ .Values.security.auditTopic | default "" }}{{ end }}
{{- end }}

{{/* (list $ STATEFULSET): processes that are more than one step apart cannot connect. */}}
{{- define "weir.checkSecurityStep" -}}
{{- $order := dict "off" 0 "accept" 1 "connect" 2 "require" 3 }}
{{- $to := include "weir.securityStep" (first .) }}
{{- $set := lookup "apps/v1" "StatefulSet" (first .).Release.Namespace (last .) }}
{{- if dig "status" "readyReplicas" 0 $set }}
{{- $from := "off" }}
{{- range (first $set.spec.template.spec.containers).env }}
{{- if eq .name "WEIR_INTERNAL_TLS" }}{{ $from = .value }}{{ end }}
{{- end }}
{{- if not (has (sub (get $order $to) (get $order $from) | toString) (list "-1" "0" "1")) }}
{{- fail (printf "%s runs with internal TLS '%s' and cannot roll to '%s'. To keep a cluster without security, set security.enabled=false. To change that, take one step at a time: security.enabled=false, then security.enabled=true with security.migration=accept, connect, done" (last .) $from $to) }}
{{- end }}
{{- end }}
{{- end }}

{{/* (list $ LISTENER-SECURITY MIGRATING-LISTENERS) */}}
{{- define "weir.securityVariables" -}}
- {name: WEIR_TLS_CERT, value: /etc/weir/tls/tls.crt}
- {name: WEIR_TLS_KEY, value: /etc/weir/tls/tls.key}
- {name: WEIR_TLS_CA, value: /etc/weir/tls/ca.crt}
- {name: WEIR_SSL_PRINCIPAL_MAPPING_RULES, value: "RULE:^CN=([^,]*)$/$1/,DEFAULT"}
- {name: WEIR_SUPER_USERS, value: "User:admin"}
- {name: WEIR_AUDIT_LOG, value: stderr}
{{- with include "weir.auditTopic" (first .) }}
- {name: WEIR_AUDIT_TOPIC, value: {{ quote . }}}
{{- end }}
- {name: WEIR_LISTENER_SECURITY, value: {{ index . 1 | quote }}}
- {name: WEIR_INTERNAL_TLS, value: {{ include "weir.securityStep" (first .) }}}
{{- if include "weir.isSecured" (first .) }}
- {name: WEIR_AUTHORIZATION, value: enforce}
{{- else }}
- {name: WEIR_AUTHORIZATION, value: log}
- {name: WEIR_MIGRATING_LISTENERS, value: {{ last . | quote }}}
{{- end }}
{{- end }}

{{/* With these, `weir` is the user admin. */}}
{{- define "weir.adminVariables" -}}
- {name: WEIR_CLI_TLS_CA, value: /etc/weir/admin/ca.crt}
- {name: WEIR_CLI_TLS_CERT, value: /etc/weir/admin/tls.crt}
- {name: WEIR_CLI_TLS_KEY, value: /etc/weir/admin/tls.key}
{{- end }}

{{/* (list VOLUME SECRET). Mount it without subPath, or Kubernetes never updates its files. */}}
{{- define "weir.secretVolume" -}}
- {name: {{ first . }}, secret: {secretName: {{ last . }}, defaultMode: 288}}
{{- end }}

{{- define "weir.secretMount" -}}
- {name: {{ . }}, mountPath: /etc/weir/{{ . }}, readOnly: true}
{{- end }}

{{/* A certificate cannot name a pod's IP address, so TLS clients are given the pod's DNS name. */}}
{{- define "weir.nodeName" -}}
$(POD_NAME).weir-nodes.$(POD_NAMESPACE).svc
{{- end }}

{{/*
NAMESPACE: the names in the storage nodes' certificate. Prometheus scrapes by IP address and expects
weir-metrics. A browser reaches the console as localhost through `kubectl port-forward`.
*/}}
{{- define "weir.nodeHosts" -}}
{{- $namespace := . }}
{{- range list "weir" "weir-schema-registry" -}}
- {{ . }}
- {{ . }}.{{ $namespace }}
- {{ . }}.{{ $namespace }}.svc
- {{ . }}.{{ $namespace }}.svc.cluster.local
{{ end -}}
- "*.weir-nodes.{{ $namespace }}.svc"
- weir-metrics
- weir-console.{{ $namespace }}.svc
- localhost
{{- end }}

{{/* OpenSSL does not match a wildcard that only one label follows. */}}
{{- define "weir.controllerHosts" -}}
{{- range until 7 -}}
- weir-controllers-{{ . }}.weir-controllers
{{ end -}}
- weir-controller-seeds
- weir-metrics
{{- end }}

{{/* (list $ PLAINTEXT-HOST TLS-HOST): Kafka's listeners for clients in Kubernetes, with TLS. */}}
{{- define "weir.insideListeners" -}}
{{- if not (include "weir.isSecured" (first .)) }}kafka={{ index . 1 }}:9092,{{ end -}}
secure={{ last . }}:9093
{{- end }}

{{/*
Of a Service. No secured pod has the port kafka. It stays for the pods that are not replaced yet,
whose clients would otherwise be cut off by an apply that secures the cluster by mistake.
*/}}
{{- define "weir.kafkaPorts" -}}
{{- if include "weir.hasTls" . }}
- {name: secure, port: 9093, targetPort: secure}
{{- end }}
- {name: kafka, port: 9092, targetPort: kafka}
{{- end }}
