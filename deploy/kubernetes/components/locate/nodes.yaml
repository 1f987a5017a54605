apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: weir-nodes
spec:
  template:
    spec:
      serviceAccountName: weir-nodes
      initContainers:
        - name: locate
          image: localhost/weir-storage:dev
          imagePullPolicy: IfNotPresent
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities:
              drop: [ALL]
          command: [weir-locate, --out=/run/weir/location.conf]
          env:
            - name: POD_NAME
              valueFrom: {fieldRef: {fieldPath: metadata.name}}
            - name: POD_IP
              valueFrom: {fieldRef: {fieldPath: status.podIP}}
            - name: POD_NAMESPACE
              valueFrom: {fieldRef: {fieldPath: metadata.namespace}}
            - name: NODE_NAME
              valueFrom: {fieldRef: {fieldPath: spec.nodeName}}
          terminationMessagePolicy: FallbackToLogsOnError
          resources:
            requests: {cpu: 10m, memory: 32Mi}
            limits: {memory: 128Mi}
          volumeMounts:
            - {name: location, mountPath: /run/weir}
            # Here alone: the node itself has no token.
            - {name: account, mountPath: /var/run/secrets/kubernetes.io/serviceaccount, readOnly: true}
      containers:
        - name: storage
          env:
            - {name: WEIR_CONFIG, value: /run/weir/location.conf}
          volumeMounts:
            - {name: location, mountPath: /run/weir, readOnly: true}
      volumes:
        - {name: location, emptyDir: {}}
        - name: account
          projected:
            sources:
              - serviceAccountToken: {path: token}
              - configMap: {name: kube-root-ca.crt}
