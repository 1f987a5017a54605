image:
  # The images are PREFIX/weir-controller, PREFIX/weir-storage and PREFIX/weir.
  prefix: localhost
  tag: dev
  pullPolicy: IfNotPresent
  # As in a pod: [{name: SECRET}].
  pullSecrets: []

controllers:
  # 1, 3, 5 or 7: an even number survives no more failures than one less.
  replicas: 3
  # Kubernetes lets neither be changed later.
  volume: {size: 4Gi, class: ""}
  resources:
    requests: {cpu: 100m, memory: 128Mi}
    limits: {memory: 512Mi}
  # Further flags, by name: {log_format: json}.
  flags: {}
  nodeSelector: {}
  tolerations: []
  podAnnotations: {}
  priorityClassName: ""

nodes:
  # With fewer than before, those that go are emptied first.
  replicas: 3
  volume: {size: 10Gi, class: ""}
  # A node fits its budgets into its memory limit.
  resources:
    requests: {cpu: 100m, memory: 128Mi}
    limits: {memory: 1Gi}
  flags: {}
  nodeSelector: {}
  tolerations: []
  podAnnotations: {}
  priorityClassName: ""

# For how long a pod that is told to stop serves on while a partition, or the quorum, needs it.
stopWaitSeconds: 270

# Whether pods of a kind have a machine each, and are even over the zones: preferred or required.
spread: preferred

# A node's rack is this label of its machine.
racks:
  enabled: false
  label: topology.kubernetes.io/zone

# TLS on every port, authentication and ACLs. Kafka's clients use SASL_SSL on port 9093.
security:
  enabled: false
  # To secure a running cluster, upgrade with accept, then with connect, then with done.
  migration: done
  # Without cert-manager, deploy/kubernetes/certificates.sh creates the certificates' Secrets.
  certManager:
    enabled: false
    # An issuer that signs for this cluster only: {name: NAME, kind: Issuer}. Empty: the chart
    # creates a certificate authority.
    issuerRef: {}
    # The names and IP addresses at which outside clients reach the nodes.
    dnsNames: []
    ipAddresses: []

# A listener for Kafka's clients outside of Kubernetes. Without security, it is open to anyone.
outside:
  # None, NodePort or LoadBalancer.
  type: None
  # What clients are told instead of the address that Kubernetes knows: $(POD_NAME).example.com.
  host: ""
  # Of the Services: most clouds make a load balancer internal by one.
  annotations: {}
  # Who may come by a load balancer: [10.0.0.0/8].
  sourceRanges: []

# Refuses unsafe scaling. Needs Kubernetes 1.30, and the right to make admission policies.
guard:
  enabled: true

networkPolicy:
  enabled: true

monitoring:
  # These two need the Prometheus operator.
  serviceMonitor: false
  prometheusRule: false
  # By which your Prometheus selects them: {release: kube-prometheus-stack}.
  labels: {}
  # A ConfigMap for Grafana's sidecar.
  dashboards: false
