{{- /* (list $ NAME COMMAND): a container that runs a command as the user admin. Ends within its mounts. */}}
{{- define "weir.adminCommand" -}}
- name: {{ index . 1 }}
  {{- include "weir.container" (list (first .) "weir") | nindent 2 }}
  command: {{ last . | splitList " " | toJson }}
  env:
    - {name: WEIR_BOOTSTRAP, value: "weir:9292"}
    {{- include "weir.adminVariables" . | nindent 4 }}
  terminationMessagePolicy: FallbackToLogsOnError
  {{- include "weir.smallResources" . | nindent 2 }}
  volumeMounts:
    {{- include "weir.secretMount" "admin" | nindent 4 }}
{{- end }}

{{- /* With an explicit replication factor, the command is retried until enough nodes have joined. */}}
{{- define "weir.createAuditTopic" -}}
{{- $create := printf "weir topic create %s --if-not-exists --partitions 1 --replicas %d" (include "weir.auditTopic" .) (min 3 .Values.nodes.replicas) }}
{{- include "weir.adminCommand" (list . "audit-topic" $create) }}
{{- end }}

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
      {{- if include "weir.isSecured" . }}
        fsGroup: 10001
      volumes:
        {{- include "weir.secretVolume" (list "admin" "weir-tls-admin") | nindent 8 }}
        {{- include "weir.secretVolume" (list "password" "weir-admin") | nindent 8 }}
        - {name: state, emptyDir: {}}
      # It creates the user admin only if this pod has bootstrapped the cluster.
      {{ if include "weir.auditTopic" . }}initContainers{{ else }}containers{{ end }}:
        {{- $setup := "weir-setup --password_file=/etc/weir/password/password --state_file=/run/weir/init.json -- bootstrap" }}
        {{- include "weir.adminCommand" (list $ "init" (printf "%s --controllers %s --seeds weir-controller-seeds:9190 --wait 60" $setup (include "weir.controllers" .))) | nindent 8 }}
            {{- include "weir.secretMount" "password" | nindent 12 }}
            - {name: state, mountPath: /run/weir}
      {{- if include "weir.auditTopic" . }}
      containers:
        {{- include "weir.createAuditTopic" . | nindent 8 }}
      {{- end }}
      {{- else }}
      containers:
        - name: init
          {{- include "weir.container" (list $ "weir") | nindent 10 }}
          args:
            - cluster
            - init
            - --controllers
            - {{ include "weir.controllers" . }}
            # Cluster DNS caches for half a minute that a pod's name did not exist yet.
            - --seeds
            - weir-controller-seeds:9190
            - --wait
            - "60"
          {{- include "weir.smallResources" . | nindent 10 }}
      {{- end }}
{{- else if include "weir.auditTopic" . -}}
# A cluster that is already running may not have the audit topic yet.
apiVersion: batch/v1
kind: Job
metadata:
  name: weir-audit-topic-{{ .Release.Revision }}
  labels: {{- include "weir.labels" "init" | nindent 4 }}
spec:
  backoffLimit: 20
  ttlSecondsAfterFinished: 120
  template:
    metadata:
      labels: {{- include "weir.labels" "init" | nindent 8 }}
    spec:
      restartPolicy: OnFailure
      {{- include "weir.pod" (list $ .Values.controllers) | nindent 6 }}
        fsGroup: 10001
      volumes:
        {{- include "weir.secretVolume" (list "admin" "weir-tls-admin") | nindent 8 }}
      containers:
        {{- include "weir.createAuditTopic" . | nindent 8 }}
{{- end }}
