# Written by deploy/kubernetes/render.sh from deploy/helm/templates/controllers.yaml: change that.
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: weir-controllers
  labels:
    app.kubernetes.io/name: weir
    app.kubernetes.io/component: controller
    app.kubernetes.io/part-of: weir
spec:
  maxUnavailable: 1
  selector:
    matchLabels:
      app.kubernetes.io/name: weir
      app.kubernetes.io/component: controller
---
# The controllers find each other by name before they are ready: publishNotReadyAddresses.
apiVersion: v1
kind: Service
metadata:
  name: weir-controllers
  labels:
    app.kubernetes.io/name: weir
    app.kubernetes.io/component: controller
    app.kubernetes.io/part-of: weir
    weir/job: weir-controller
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector:
    app.kubernetes.io/name: weir
    app.kubernetes.io/component: controller
  ports:
    - {name: grpc, port: 9190, targetPort: grpc}
    - {name: http, port: 9194, targetPort: http}
---
# An address that never changes, where any controller says where the others are: cluster DNS may
# tell the address of a pod's predecessor for half a minute.
apiVersion: v1
kind: Service
metadata:
  name: weir-controller-seeds
  labels:
    app.kubernetes.io/name: weir
    app.kubernetes.io/component: controller
    app.kubernetes.io/part-of: weir
spec:
  publishNotReadyAddresses: true
  selector:
    app.kubernetes.io/name: weir
    app.kubernetes.io/component: controller
  ports:
    - {name: grpc, port: 9190, targetPort: grpc}
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: weir-controllers
  labels:
    app.kubernetes.io/name: weir
    app.kubernetes.io/component: controller
    app.kubernetes.io/part-of: weir
spec:
  serviceName: weir-controllers
  replicas: 3
  # No pod is ready alone, so none may wait for another. A roll still goes one by one.
  podManagementPolicy: Parallel
  persistentVolumeClaimRetentionPolicy: {whenDeleted: Retain, whenScaled: Retain}
  selector:
    matchLabels:
      app.kubernetes.io/name: weir
      app.kubernetes.io/component: controller
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests:
            storage: 4Gi
  template:
    metadata:
      labels:
        app.kubernetes.io/name: weir
        app.kubernetes.io/component: controller
        app.kubernetes.io/part-of: weir
      annotations:
        kubectl.kubernetes.io/default-container: controller
    spec:
      # WEIR_STOP_WAIT_S, and the time to hand leadership over and close the logs.
      terminationGracePeriodSeconds: 300
      automountServiceAccountToken: false
      enableServiceLinks: false
      securityContext:
        runAsNonRoot: true
        runAsUser: 10001
        runAsGroup: 10001
        seccompProfile:
          type: RuntimeDefault
        fsGroup: 10001
        fsGroupChangePolicy: OnRootMismatch
      affinity:
        podAntiAffinity:
          preferredDuringSchedulingIgnoredDuringExecution:
            - weight: 100
              podAffinityTerm:
                topologyKey: kubernetes.io/hostname
                labelSelector:
                  matchLabels:
                    app.kubernetes.io/name: weir
                    app.kubernetes.io/component: controller
      topologySpreadConstraints:
        - maxSkew: 1
          topologyKey: kubernetes.io/hostname
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels:
              app.kubernetes.io/name: weir
              app.kubernetes.io/component: controller
        - maxSkew: 1
          topologyKey: topology.kubernetes.io/zone
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels:
              app.kubernetes.io/name: weir
              app.kubernetes.io/component: controller
      containers:
        - name: controller
          image: localhost/weir-controller:dev
          imagePullPolicy: IfNotPresent
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities:
              drop: [ALL]
          env:
            - name: POD_NAME
              valueFrom: {fieldRef: {fieldPath: metadata.name}}
            - name: POD_IP
              valueFrom: {fieldRef: {fieldPath: status.podIP}}
            - {name: WEIR_HTTP_LISTEN, value: "0.0.0.0:9194"}
            - {name: WEIR_CONTROLLER_SEEDS, value: "weir-controller-seeds:9190"}
            - {name: WEIR_STOP_WAIT_S, value: "270"}
            # For `kubectl exec POD -- weir ...`.
            - {name: WEIR_BOOTSTRAP, value: "weir:9292"}
            - {name: WEIR_ADVERTISE_DIRECT, value: "$(POD_IP):9190"}
          args:
            # The number behind the last dash of the host name: weir-controllers-2 is controller 2.
            - --id=auto
            - --listen=0.0.0.0:9190
            - --advertise=$(POD_NAME).weir-controllers:9190
            # A folder within the volume: its root may hold lost+found.
            - --data=/var/lib/weir/data
          ports:
            - {name: grpc, containerPort: 9190}
            - {name: http, containerPort: 9194}
          # Ready says: takes part in the quorum, so that another may be replaced.
          readinessProbe:
            httpGet: {path: /readyz, port: http}
            periodSeconds: 1
            timeoutSeconds: 2
            successThreshold: 1
            failureThreshold: 3
          # Alive is a process whose loop turns: a long recovery or a lost quorum restarts nobody.
          livenessProbe:
            httpGet: {path: /livez, port: http}
            initialDelaySeconds: 10
            periodSeconds: 10
            timeoutSeconds: 5
            failureThreshold: 6
          # Why it refused to start shows in `kubectl describe pod`.
          terminationMessagePolicy: FallbackToLogsOnError
          resources:
            limits:
              memory: 512Mi
            requests:
              cpu: 100m
              memory: 128Mi
          volumeMounts:
            - {name: data, mountPath: /var/lib/weir}
