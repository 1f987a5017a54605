{{- /* (list NAME WEIGHT): Helm and Argo CD stop before they change anything else if a hook fails. */}}
{{- define "weir.hookMetadata" -}}
metadata:
  name: {{ first . }}
  labels: {{- include "weir.labels" "init" | nindent 4 }}
  annotations:
    helm.sh/hook: pre-install,pre-upgrade
    helm.sh/hook-weight: {{ last . | quote }}
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
{{- end }}

{{- if include "weir.hasTls" . -}}
# Generates the certificates and the password that are missing. A template cannot: without access
# to the cluster, as under Argo CD, it would generate others each time.
apiVersion: batch/v1
kind: Job
{{ include "weir.hookMetadata" (list "weir-secrets" -1) }}
    helm.sh/hook-output-log-policy: hook-failed
spec:
  backoffLimit: 4
  # A refusal is final.
  podFailurePolicy:
    rules:
      - {action: FailJob, onExitCodes: {operator: In, values: [2]}}
  ttlSecondsAfterFinished: 600
  template:
    metadata:
      labels: {{- include "weir.labels" "init" | nindent 8 }}
    spec:
      restartPolicy: Never
      serviceAccountName: weir-secrets
      {{- include "weir.pod" (list $ .Values.controllers) | nindent 6 }}
      containers:
        - name: secrets
          {{- include "weir.container" (list $ "weir") | nindent 10 }}
          command:
            - weir-setup
            - --pod_namespace=$(POD_NAMESPACE)
            - --node_hosts={{ include "weir.nodeHosts" "$(POD_NAMESPACE)" | fromYamlArray | join "," }},$(HOSTS)
            - --controller_hosts={{ include "weir.controllerHosts" . | fromYamlArray | join "," }}
            - secrets
            {{- if not (include "weir.isSecured" .) }}
            - --migrating
            {{- end }}
          env:
            - name: POD_NAMESPACE
              valueFrom: {fieldRef: {fieldPath: metadata.namespace}}
            - {name: HOSTS, value: {{ .Values.security.hosts | default list | join "," | quote }}}
          envFrom:
            - configMapRef: {name: weir-cert-manager, optional: true}
          terminationMessagePolicy: FallbackToLogsOnError
          {{- include "weir.smallResources" . | nindent 10 }}
          volumeMounts:
            - {name: account, mountPath: /var/run/secrets/kubernetes.io/serviceaccount, readOnly: true}
      volumes:
        - name: account
          projected:
            sources:
              - serviceAccountToken: {path: token}
              - configMap: {name: kube-root-ca.crt}
---
apiVersion: v1
kind: ServiceAccount
{{ include "weir.hookMetadata" (list "weir-secrets" -3) }}
automountServiceAccountToken: false
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
{{ include "weir.hookMetadata" (list "weir-secrets" -3) }}
rules:
  - {apiGroups: [""], resources: [pods], verbs: [list]}
  # Kubernetes cannot restrict this verb to names.
  - {apiGroups: [""], resources: [secrets], verbs: [create]}
  - apiGroups: [""]
    resources: [secrets]
    resourceNames: [weir-authority, weir-admin, weir-tls-admin, weir-tls-prometheus]
    verbs: [get]
  - apiGroups: [""]
    resources: [secrets]
    resourceNames: [weir-tls-node, weir-tls-controller]
    verbs: [get, update]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
{{ include "weir.hookMetadata" (list "weir-secrets" -2) }}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: weir-secrets}
subjects:
  - kind: ServiceAccount
    name: weir-secrets
    namespace: {{ quote .Release.Namespace }}
{{- end }}
