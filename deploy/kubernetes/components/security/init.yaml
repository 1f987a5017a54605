# Written by deploy/kubernetes/render.sh from deploy/helm/templates/init.yaml: change that.
# Founds the cluster on empty controllers. Repeated, it completes a half-done founding, and changes
# nothing in a cluster that stands.
apiVersion: batch/v1
kind: Job
metadata:
  name: weir-init
  labels:
    app.kubernetes.io/name: weir
    app.kubernetes.io/component: init
    app.kubernetes.io/part-of: weir
spec:
  backoffLimit: 20
  # A Job refuses every change, that of its image too. Once it is gone, the next apply makes it anew.
  ttlSecondsAfterFinished: 120
  template:
    metadata:
      labels:
        app.kubernetes.io/name: weir
        app.kubernetes.io/component: init
        app.kubernetes.io/part-of: weir
    spec:
      restartPolicy: OnFailure
      automountServiceAccountToken: false
      enableServiceLinks: false
      securityContext:
        runAsNonRoot: true
        runAsUser: 10001
        runAsGroup: 10001
        seccompProfile:
          type: RuntimeDefault
        fsGroup: 10001
      volumes:
        - {name: admin, secret: {secretName: weir-tls-admin, defaultMode: 288}}
        - {name: password, secret: {secretName: weir-admin, defaultMode: 288}}
        - {name: state, emptyDir: {}}
      # It creates the user admin only if this pod has bootstrapped the cluster.
      initContainers:
        - name: init
          image: localhost/weir:dev
          imagePullPolicy: IfNotPresent
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities:
              drop: [ALL]
          command: ["weir-setup","--password_file=/etc/weir/password/password","--state_file=/run/weir/init.json","--","bootstrap","--controllers","weir-controllers-0.weir-controllers:9190,weir-controllers-1.weir-controllers:9190,weir-controllers-2.weir-controllers:9190","--seeds","weir-controller-seeds:9190","--wait","60"]
          env:
            - {name: WEIR_BOOTSTRAP, value: "weir:9292"}
            - {name: WEIR_CLI_TLS_CA, value: /etc/weir/admin/ca.crt}
            - {name: WEIR_CLI_TLS_CERT, value: /etc/weir/admin/tls.crt}
            - {name: WEIR_CLI_TLS_KEY, value: /etc/weir/admin/tls.key}
          terminationMessagePolicy: FallbackToLogsOnError
          resources:
            requests: {cpu: 10m, memory: 32Mi}
            limits: {memory: 128Mi}
          volumeMounts:
            - {name: admin, mountPath: /etc/weir/admin, readOnly: true}
            - {name: password, mountPath: /etc/weir/password, readOnly: true}
            - {name: state, mountPath: /run/weir}
      containers:
        - name: audit-topic
          image: localhost/weir:dev
          imagePullPolicy: IfNotPresent
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities:
              drop: [ALL]
          command: ["weir","topic","create","weir-audit","--if-not-exists","--partitions","1","--replicas","3"]
          env:
            - {name: WEIR_BOOTSTRAP, value: "weir:9292"}
            - {name: WEIR_CLI_TLS_CA, value: /etc/weir/admin/ca.crt}
            - {name: WEIR_CLI_TLS_CERT, value: /etc/weir/admin/tls.crt}
            - {name: WEIR_CLI_TLS_KEY, value: /etc/weir/admin/tls.key}
          terminationMessagePolicy: FallbackToLogsOnError
          resources:
            requests: {cpu: 10m, memory: 32Mi}
            limits: {memory: 128Mi}
          volumeMounts:
            - {name: admin, mountPath: /etc/weir/admin, readOnly: true}
