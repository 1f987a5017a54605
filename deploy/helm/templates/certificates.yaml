{{- /* (list ISSUER-REF NAME): a Certificate, up to the names in it. */}}
{{- define "weir.certificate" -}}
apiVersion: cert-manager.io/v1
kind: Certificate
metadata:
  name: weir-tls-{{ last . }}
  labels: {{- include "weir.labels" "security" | nindent 4 }}
spec:
  secretName: weir-tls-{{ last . }}
  issuerRef: {{ toJson (first .) }}
  privateKey: {algorithm: ECDSA, size: 256, rotationPolicy: Always}
  # Renewed long before the cluster's health warns of the expiry.
  duration: 4320h
  renewBefore: 1440h
  commonName: {{ last . }}
{{- end }}

{{- $certManager := dig "certManager" dict (.Values.security | default dict) }}
{{- if and (include "weir.hasTls" .) $certManager.enabled }}
{{- $namespace := .Release.Namespace }}
{{- $issuer := $certManager.issuerRef | default (dict "name" "weir-ca" "kind" "Issuer") }}
---
# Tells the Job weir-secrets to generate only the password.
apiVersion: v1
kind: ConfigMap
{{ include "weir.hookMetadata" (list "weir-cert-manager" -3) }}
data: {CERT_MANAGER: "true"}
{{- if not $certManager.issuerRef }}
---
apiVersion: cert-manager.io/v1
kind: Issuer
metadata:
  name: weir-self-signed
  labels: {{- include "weir.labels" "security" | nindent 4 }}
spec:
  selfSigned: {}
---
# No pod mounts this Secret. A renewal keeps the key, so issued certificates stay valid.
apiVersion: cert-manager.io/v1
kind: Certificate
metadata:
  name: weir-ca
  labels: {{- include "weir.labels" "security" | nindent 4 }}
spec:
  secretName: weir-ca
  issuerRef: {name: weir-self-signed, kind: Issuer}
  privateKey: {algorithm: ECDSA, size: 256, rotationPolicy: Never}
  isCA: true
  duration: 87600h
  commonName: weir-ca
---
apiVersion: cert-manager.io/v1
kind: Issuer
metadata:
  name: weir-ca
  labels: {{- include "weir.labels" "security" | nindent 4 }}
spec:
  ca: {secretName: weir-ca}
{{- end }}
---
{{ include "weir.certificate" (list $issuer "node") }}
  usages: [digital signature, server auth, client auth]
  uris: ["weir://{{ $namespace }}/node/any"]
  dnsNames:
    {{- include "weir.nodeHosts" $namespace | nindent 4 }}
    {{- range $certManager.dnsNames }}
    - {{ quote . }}
    {{- end }}
  {{- with $certManager.ipAddresses }}
  ipAddresses: {{ toJson . }}
  {{- end }}
---
{{ include "weir.certificate" (list $issuer "controller") }}
  usages: [digital signature, server auth, client auth]
  uris: ["weir://{{ $namespace }}/controller/any"]
  dnsNames: {{- include "weir.controllerHosts" . | nindent 4 }}
{{- range list "admin" "prometheus" }}
---
{{ include "weir.certificate" (list $issuer .) }}
  usages: [digital signature, client auth]
{{- end }}
{{- end }}
