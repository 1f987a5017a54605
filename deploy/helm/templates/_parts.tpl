{{/* Of a component. A StatefulSet's selector can never be changed. */}}
{{- define "weir.selector" -}}
app.kubernetes.io/name: weir
app.kubernetes.io/component: {{ . }}
{{- end }}

{{- define "weir.labels" -}}
{{ include "weir.selector" . }}
app.kubernetes.io/part-of: weir
{{- end }}

{{/* (list $ NAME) */}}
{{- define "weir.container" -}}
{{- $image := (first .).Values.image -}}
image: {{ $image.prefix }}/{{ last . }}:{{ $image.tag }}
imagePullPolicy: {{ $image.pullPolicy }}
securityContext:
  allowPrivilegeEscalation: false
  readOnlyRootFilesystem: true
  capabilities:
    drop: [ALL]
{{- end }}

{{- define "weir.smallResources" -}}
resources:
  requests: {cpu: 10m, memory: 32Mi}
  limits: {memory: 128Mi}
{{- end }}

{{/* (list $ VALUES-OF-A-SET). Ends within securityContext. */}}
{{- define "weir.pod" -}}
automountServiceAccountToken: false
enableServiceLinks: false
{{- with (first .).Values.image.pullSecrets }}
imagePullSecrets: {{- toYaml . | nindent 2 }}
{{- end }}
{{- range $name, $value := pick (last .) "nodeSelector" "tolerations" "priorityClassName" }}
{{- if $value }}
{{ $name }}: {{ toJson $value }}
{{- end }}
{{- end }}
securityContext:
  runAsNonRoot: true
  runAsUser: 10001
  runAsGroup: 10001
  seccompProfile:
    type: RuntimeDefault
{{- end }}

{{/* (list $ COMPONENT VALUES-OF-THE-SET): a StatefulSet's spec, up to its containers. */}}
{{- define "weir.set" -}}
{{- $values := (first .).Values }}
{{- $component := index . 1 }}
{{- $set := last . -}}
replicas: {{ $set.replicas }}
# No pod is ready alone, so none may wait for another. A roll still goes one by one.
podManagementPolicy: Parallel
persistentVolumeClaimRetentionPolicy: {whenDeleted: Retain, whenScaled: Retain}
selector:
  matchLabels: {{- include "weir.selector" $component | nindent 4 }}
volumeClaimTemplates:
  - metadata:
      name: data
    spec:
      accessModes: [ReadWriteOnce]
      {{- with $set.volume.class }}
      storageClassName: {{ quote . }}
      {{- end }}
      resources:
        requests:
          storage: {{ $set.volume.size }}
template:
  metadata:
    labels: {{- include "weir.labels" $component | nindent 6 }}
      {{- if and (eq $component "storage") (eq (toString ($values.tieredStorage).credentials) "workload-identity") }}
      azure.workload.identity/use: "true"
      {{- end }}
    annotations:
      kubectl.kubernetes.io/default-container: {{ $component }}
      {{- with $set.podAnnotations }}{{ toYaml . | nindent 6 }}{{ end }}
  spec:
    # WEIR_STOP_WAIT_S, and the time to hand leadership over and close the logs.
    terminationGracePeriodSeconds: {{ add $values.stopWaitSeconds 30 }}
    {{- include "weir.pod" (list (first .) $set) | nindent 4 }}
      fsGroup: 10001
      fsGroupChangePolicy: OnRootMismatch
    {{- include "weir.spread" (list $values.spread $component) | nindent 4 }}
{{- end }}

{{/* (list preferred|required COMPONENT) */}}
{{- define "weir.spread" -}}
{{- $required := eq (first .) "required" }}
{{- $selector := include "weir.selector" (last .) -}}
affinity:
  podAntiAffinity:
    preferredDuringSchedulingIgnoredDuringExecution:
      - weight: 100
        podAffinityTerm:
          topologyKey: kubernetes.io/hostname
          labelSelector:
            matchLabels: {{- $selector | nindent 14 }}
    {{- if $required }}
    requiredDuringSchedulingIgnoredDuringExecution:
      - topologyKey: kubernetes.io/hostname
        labelSelector:
          matchLabels: {{- $selector | nindent 12 }}
    {{- end }}
topologySpreadConstraints:
  - maxSkew: 1
    topologyKey: kubernetes.io/hostname
    whenUnsatisfiable: ScheduleAnyway
    labelSelector:
      matchLabels: {{- $selector | nindent 8 }}
  - maxSkew: 1
    topologyKey: topology.kubernetes.io/zone
    whenUnsatisfiable: {{ ternary "DoNotSchedule" "ScheduleAnyway" $required }}
    labelSelector:
      matchLabels: {{- $selector | nindent 8 }}
{{- end }}

{{- define "weir.podVariables" -}}
- name: POD_NAME
  valueFrom: {fieldRef: {fieldPath: metadata.name}}
- name: POD_IP
  valueFrom: {fieldRef: {fieldPath: status.podIP}}
{{- end }}

{{/* (list $ HTTP-PORT) */}}
{{- define "weir.variables" -}}
{{ include "weir.podVariables" . }}
- {name: WEIR_HTTP_LISTEN, value: "0.0.0.0:{{ last . }}"}
- {name: WEIR_CONTROLLER_SEEDS, value: "weir-controller-seeds:9190"}
- {name: WEIR_STOP_WAIT_S, value: "{{ (first .).Values.stopWaitSeconds }}"}
# For `kubectl exec POD -- weir ...`.
- {name: WEIR_BOOTSTRAP, value: "weir:9292"}
{{- end }}

{{/* One argument for each of a map's flags. Helm would write a large number as 1e+06. */}}
{{- define "weir.flags" -}}
{{- range $name, $value := . }}
- {{ printf "--%s=%v" $name (ternary (int64 $value) $value (kindIs "float64" $value)) | quote }}
{{- end }}
{{- end }}

{{- define "weir.probes" -}}
{{- $scheme := ternary ", scheme: HTTPS" "" (not (empty (include "weir.isSecured" .))) -}}
readinessProbe:
  httpGet: {path: /readyz, port: http{{ $scheme }}}
  periodSeconds: 1
  timeoutSeconds: 2
  successThreshold: 1
  failureThreshold: 3
# Alive is a process whose loop turns: a long recovery or a lost quorum restarts nobody.
livenessProbe:
  httpGet: {path: /livez, port: http{{ $scheme }}}
  initialDelaySeconds: 10
  periodSeconds: 10
  timeoutSeconds: 5
  failureThreshold: 6
# Why it refused to start shows in `kubectl describe pod`.
terminationMessagePolicy: FallbackToLogsOnError
{{- end }}

{{/* (list NAME COMPONENT) */}}
{{- define "weir.budget" -}}
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: {{ first . }}
  labels: {{- include "weir.labels" (last .) | nindent 4 }}
spec:
  maxUnavailable: 1
  selector:
    matchLabels: {{- include "weir.selector" (last .) | nindent 6 }}
{{- end }}

{{- define "weir.controllers" -}}
{{- range until (int .Values.controllers.replicas) -}}
{{ if . }},{{ end }}weir-controllers-{{ . }}.weir-controllers:9190
{{- end }}
{{- end }}

{{/* (list $ PURPOSE): lets weir-locate read the pod's machine. */}}
{{- define "weir.machineReader" -}}
{{- $namespace := (first .).Release.Namespace }}
{{- $name := printf "weir-%s.%s" (last .) $namespace -}}
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: {{ $name }}
  labels: {{- include "weir.labels" "storage" | nindent 4 }}
rules:
  - {apiGroups: [""], resources: [nodes], verbs: [get]}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: {{ $name }}
  labels: {{- include "weir.labels" "storage" | nindent 4 }}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: {{ $name }}}
subjects:
  - kind: ServiceAccount
    name: weir-nodes
    namespace: {{ quote $namespace }}
{{- end }}
