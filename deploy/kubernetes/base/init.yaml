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
      containers:
        - name: init
          image: localhost/weir:dev
          imagePullPolicy: IfNotPresent
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities:
              drop: [ALL]
          args:
            - cluster
            - init
            - --controllers
            - weir-controllers-0.weir-controllers:9190,weir-controllers-1.weir-controllers:9190,weir-controllers-2.weir-controllers:9190
            # Cluster DNS caches for half a minute that a pod's name did not exist yet.
            - --seeds
            - weir-controller-seeds:9190
            - --wait
            - "60"
          resources:
            requests: {cpu: 10m, memory: 32Mi}
            limits: {memory: 128Mi}
