{{- /* (list OUTSIDE-VALUES NAME): a Service, but for its selector. */}}
{{- define "weir.outsideService" -}}
{{- $outside := first . -}}
apiVersion: v1
kind: Service
metadata:
  name: {{ last . }}-outside
  labels: {{- include "weir.labels" "outside" | nindent 4 }}
  {{- with $outside.annotations }}
  annotations: {{- toYaml . | nindent 4 }}
  {{- end }}
spec:
  type: {{ $outside.type }}
  {{- with $outside.sourceRanges }}
  loadBalancerSourceRanges: {{ toJson . }}
  {{- end }}
  ports:
    - {name: outside, port: 9094, targetPort: outside}
{{- end }}

{{- if ne .Values.outside.type "None" -}}
# Where clients outside begin.
{{ include "weir.outsideService" (list .Values.outside "weir") }}
  selector: {{- include "weir.selector" "storage" | nindent 4 }}
{{- range until (int .Values.nodes.replicas) }}
---
{{ include "weir.outsideService" (list $.Values.outside (printf "weir-nodes-%d" .)) }}
  # A node may lead before it is ready, and while it stops.
  publishNotReadyAddresses: true
  selector:
    statefulset.kubernetes.io/pod-name: weir-nodes-{{ . }}
{{- end }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: weir-outside
  labels: {{- include "weir.labels" "storage" | nindent 4 }}
rules:
  - {apiGroups: [""], resources: [services], verbs: [get]}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: weir-outside
  labels: {{- include "weir.labels" "storage" | nindent 4 }}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: weir-outside}
subjects:
  - kind: ServiceAccount
    name: weir-nodes
    namespace: {{ quote .Release.Namespace }}
---
{{ include "weir.machineReader" (list $ "outside") }}
{{- end }}
