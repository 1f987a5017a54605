{{- /* No hook: `helm install --wait` would run it only once the pods are ready, which wait for it. */ -}}
{{- $ready := dig "status" "readyReplicas" 0 (lookup "apps/v1" "StatefulSet" .Release.Namespace "weir-controllers") }}
{{- if not $ready -}}
# Founds the cluster on empty controllers. Repeated, it completes a half-done founding, and changes
# nothing in a cluster that stands.
apiVersion: batch/v1
kind: Job
metadata:
  name: weir-init{{ if .Release.IsUpgrade }}-{{ .Release.Revision }}{{ end }}
  labels: {{- include "weir.labels" "init" | nindent 4 }}
spec:
  backoffLimit: 20
  # A Job refuses every change, that of its image too. Once it is gone, the next apply makes it anew.
  ttlSecondsAfterFinished: 120
  template:
    metadata:
      labels: {{- include "weir.labels" "init" | nindent 8 }}
    spec:
      restartPolicy: OnFailure
      {{- include "weir.pod" (list $ .Values.controllers) | nindent 6 }}
      containers:
        - name: init
          {{- include "weir.container" (list $ "weir") | nindent 10 }}
          args:
            - cluster
            - init
            - --controllers
            - {{ include "weir.controllers" . }}
            - --wait
            - "60"
          {{- include "weir.smallResources" . | nindent 10 }}
{{- end }}
