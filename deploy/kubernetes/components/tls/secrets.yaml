# Written by deploy/kubernetes/render.sh from deploy/helm/templates/secrets.yaml: change that.
apiVersion: v1
kind: ServiceAccount
metadata:
  name: weir-secrets
  labels:
    app.kubernetes.io/name: weir
    app.kubernetes.io/component: init
    app.kubernetes.io/part-of: weir
  annotations:
    helm.sh/hook: pre-install,pre-upgrade
    helm.sh/hook-weight: "-3"
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
automountServiceAccountToken: false
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: weir-secrets
  labels:
    app.kubernetes.io/name: weir
    app.kubernetes.io/component: init
    app.kubernetes.io/part-of: weir
  annotations:
    helm.sh/hook: pre-install,pre-upgrade
    helm.sh/hook-weight: "-3"
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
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
metadata:
  name: weir-secrets
  labels:
    app.kubernetes.io/name: weir
    app.kubernetes.io/component: init
    app.kubernetes.io/part-of: weir
  annotations:
    helm.sh/hook: pre-install,pre-upgrade
    helm.sh/hook-weight: "-2"
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: weir-secrets}
subjects:
  - kind: ServiceAccount
    name: weir-secrets
---
# Generates the certificates and the password that are missing. A template cannot: without access
# to the cluster, as under Argo CD, it would generate others each time.
apiVersion: batch/v1
kind: Job
metadata:
  name: weir-secrets
  labels:
    app.kubernetes.io/name: weir
    app.kubernetes.io/component: init
    app.kubernetes.io/part-of: weir
  annotations:
    helm.sh/hook: pre-install,pre-upgrade
    helm.sh/hook-weight: "-1"
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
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
      labels:
        app.kubernetes.io/name: weir
        app.kubernetes.io/component: init
        app.kubernetes.io/part-of: weir
    spec:
      restartPolicy: Never
      serviceAccountName: weir-secrets
      automountServiceAccountToken: false
      enableServiceLinks: false
      securityContext:
        runAsNonRoot: true
        runAsUser: 10001
        runAsGroup: 10001
        seccompProfile:
          type: RuntimeDefault
      containers:
        - name: secrets
          image: localhost/weir:dev
          imagePullPolicy: IfNotPresent
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities:
              drop: [ALL]
          command:
            - weir-setup
            - --pod_namespace=$(POD_NAMESPACE)
            - --node_hosts=weir,weir.$(POD_NAMESPACE),weir.$(POD_NAMESPACE).svc,weir.$(POD_NAMESPACE).svc.cluster.local,weir-schema-registry,weir-schema-registry.$(POD_NAMESPACE),weir-schema-registry.$(POD_NAMESPACE).svc,weir-schema-registry.$(POD_NAMESPACE).svc.cluster.local,*.weir-nodes.$(POD_NAMESPACE).svc,weir-metrics,weir-console.$(POD_NAMESPACE).svc,localhost,$(HOSTS)
            - --controller_hosts=weir-controllers-0.weir-controllers,weir-controllers-1.weir-controllers,weir-controllers-2.weir-controllers,weir-controllers-3.weir-controllers,weir-controllers-4.weir-controllers,weir-controllers-5.weir-controllers,weir-controllers-6.weir-controllers,weir-controller-seeds,weir-metrics
            - secrets
          env:
            - name: POD_NAMESPACE
              valueFrom: {fieldRef: {fieldPath: metadata.namespace}}
            - {name: HOSTS, value: ""}
          envFrom:
            - configMapRef: {name: weir-cert-manager, optional: true}
          terminationMessagePolicy: FallbackToLogsOnError
          resources:
            requests: {cpu: 10m, memory: 32Mi}
            limits: {memory: 128Mi}
          volumeMounts:
            - {name: account, mountPath: /var/run/secrets/kubernetes.io/serviceaccount, readOnly: true}
      volumes:
        - name: account
          projected:
            sources:
              - serviceAccountToken: {path: token}
              - configMap: {name: kube-root-ca.crt}
