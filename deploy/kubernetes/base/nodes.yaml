# Written by deploy/kubernetes/render.sh from deploy/helm/templates/nodes.yaml: change that.
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: weir-nodes
  labels:
    app.kubernetes.io/name: weir
    app.kubernetes.io/component: storage
    app.kubernetes.io/part-of: weir
spec:
  maxUnavailable: 1
  selector:
    matchLabels:
      app.kubernetes.io/name: weir
      app.kubernetes.io/component: storage
---
apiVersion: v1
kind: ServiceAccount
metadata:
  name: weir-nodes
  labels:
    app.kubernetes.io/name: weir
    app.kubernetes.io/component: storage
    app.kubernetes.io/part-of: weir
automountServiceAccountToken: false
---
# Each storage node has a name of its own, ready or not.
apiVersion: v1
kind: Service
metadata:
  name: weir-nodes
  labels:
    app.kubernetes.io/name: weir
    app.kubernetes.io/component: storage
    app.kubernetes.io/part-of: weir
    weir/job: weir-storage
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector:
    app.kubernetes.io/name: weir
    app.kubernetes.io/component: storage
  ports:
    - {name: kafka, port: 9092, targetPort: kafka}
    - {name: client, port: 9292, targetPort: client}
    - {name: internal, port: 9293, targetPort: internal}
    - {name: http, port: 9294, targetPort: http}
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: weir-nodes
  labels:
    app.kubernetes.io/name: weir
    app.kubernetes.io/component: storage
    app.kubernetes.io/part-of: weir
    weir/plaintext: accepted
spec:
  serviceName: weir-nodes
  replicas: 3
  # No pod is ready alone, so none may wait for another. A roll still goes one by one.
  podManagementPolicy: Parallel
  persistentVolumeClaimRetentionPolicy: {whenDeleted: Retain, whenScaled: Retain}
  selector:
    matchLabels:
      app.kubernetes.io/name: weir
      app.kubernetes.io/component: storage
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests:
            storage: 10Gi
  template:
    metadata:
      labels:
        app.kubernetes.io/name: weir
        app.kubernetes.io/component: storage
        app.kubernetes.io/part-of: weir
      annotations:
        kubectl.kubernetes.io/default-container: storage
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
                    app.kubernetes.io/component: storage
      topologySpreadConstraints:
        - maxSkew: 1
          topologyKey: kubernetes.io/hostname
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels:
              app.kubernetes.io/name: weir
              app.kubernetes.io/component: storage
        - maxSkew: 1
          topologyKey: topology.kubernetes.io/zone
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels:
              app.kubernetes.io/name: weir
              app.kubernetes.io/component: storage
      containers:
        - name: storage
          image: localhost/weir-storage:dev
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
            - {name: WEIR_HTTP_LISTEN, value: "0.0.0.0:9294"}
            - {name: WEIR_CONTROLLER_SEEDS, value: "weir-controller-seeds:9190"}
            - {name: WEIR_STOP_WAIT_S, value: "270"}
            # For `kubectl exec POD -- weir ...`.
            - {name: WEIR_BOOTSTRAP, value: "weir:9292"}
          args:
            # The number behind the last dash of the host name: weir-nodes-2 is node 2.
            - --id=auto
            - --kafka_listen=0.0.0.0:9092
            - --client_listen=0.0.0.0:9292
            - --internal_listen=0.0.0.0:9293
            # The cluster tells all who ask where a node is, at once. Of a name they would learn from
            # cluster DNS, which may tell the address of the pod before it for half a minute.
            - --advertise_kafka=$(POD_IP):9092
            - --advertise_client=$(POD_IP):9292
            - --advertise_internal=$(POD_IP):9293
            - --data=/var/lib/weir/data
            - --controllers=weir-controllers-0.weir-controllers:9190,weir-controllers-1.weir-controllers:9190,weir-controllers-2.weir-controllers:9190
          ports:
            - {name: kafka, containerPort: 9092}
            - {name: client, containerPort: 9292}
            - {name: internal, containerPort: 9293}
            - {name: http, containerPort: 9294}
          # Ready says: active, and in sync with all that lies here since it started, so that another
          # may be replaced. Nodes that are down make no other unready, nor does a lost quorum.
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
              memory: 1Gi
            requests:
              cpu: 100m
              memory: 128Mi
          volumeMounts:
            - {name: data, mountPath: /var/lib/weir}
