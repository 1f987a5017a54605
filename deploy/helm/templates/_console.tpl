{{/* The variables of a storage node whose console is enabled. */}}
{{- define "weir.consoleVariables" -}}
{{- $console := .Values.console }}
{{- $oidc := $console.oidc | default dict -}}
- {name: WEIR_CONSOLE_LISTEN, value: "0.0.0.0:9295"}
{{- with $console.url }}
- {name: WEIR_CONSOLE_URL, value: {{ quote . }}}
{{- end }}
{{- if $console.readOnly }}
- {name: WEIR_CONSOLE_READ_ONLY, value: "true"}
{{- end }}
{{- if or $oidc.clientId $oidc.clientSecretName }}
{{- if not (and $oidc.clientId (include "weir.hasTls" .) .Values.nodes.flags.oauth_issuer) }}
{{- fail "console.oidc needs console.oidc.clientId, security.enabled=true and nodes.flags.oauth_issuer" }}
{{- end }}
- {name: WEIR_CONSOLE_OIDC_CLIENT_ID, value: {{ quote $oidc.clientId }}}
{{- if $oidc.clientSecretName }}
- {name: WEIR_CONSOLE_OIDC_CLIENT_SECRET_FILE, value: /etc/weir/oidc/client-secret}
{{- end }}
{{- end }}
{{- end }}
