image:
  # The images are PREFIX/weir-controller, PREFIX/weir-storage and PREFIX/weir.
  prefix: localhost
  tag: dev
  pullPolicy: IfNotPresent
  # As in a pod: [{name: SECRET}].
  pullSecrets: []

controllers:
  # 1, 3, 5 or 7: an even number tolerates no more failures than the odd number below it.
  replicas: 3
  # Kubernetes does not allow either to be changed later.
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
  # When this is lowered, the surplus nodes are decommissioned first.
  replicas: 3
  volume: {size: 10Gi, class: ""}
  # A node sizes its memory budgets to fit its limit.
  resources:
    requests: {cpu: 100m, memory: 128Mi}
    limits: {memory: 1Gi}
  flags: {}
  nodeSelector: {}
  tolerations: []
  podAnnotations: {}
  priorityClassName: ""

# How long a terminating pod keeps serving while a partition or the quorum depends on it.
stopWaitSeconds: 270

# One machine for each pod of a StatefulSet, and an even spread over zones: preferred or required.
spread: preferred

# Take each storage node's rack from this label of its machine.
racks:
  enabled: false
  label: topology.kubernetes.io/zone

# TLS on every port, authentication and ACLs. Kafka's clients use SASL_SSL on port 9093.
security:
  # With false, any pod can read, write and delete everything.
  enabled: true
  # To secure a running cluster, upgrade with accept, then with connect, then with done.
  migration: done
  # The audit log also goes to this topic, where the console reads it. The chart creates the topic.
  # Empty: only to the pods' logs.
  auditTopic: weir-audit
  # For the generated certificates: the names and IP addresses at which outside clients reach the nodes.
  hosts: []
  # Without cert-manager, the chart generates the certificates, unless their Secrets exist.
  certManager:
    enabled: false
    # An issuer that signs for this cluster only: {name: NAME, kind: Issuer}. Empty: the chart
    # creates a certificate authority.
    issuerRef: {}
    # The names and IP addresses at which outside clients reach the nodes.
    dnsNames: []
    ipAddresses: []

# The web console, on every storage node. Without security, it has no login.
console:
  enabled: false
  # Show everything, and reject every change.
  readOnly: false
  # The URL at which browsers reach it through an Ingress or a proxy: https://weir.example.com/.
  # Empty: it answers to localhost and IP addresses, which is enough for `kubectl port-forward`.
  url: ""
  # The peers that the network policy lets reach it: [{namespaceSelector: ...}].
  # Empty: all if url is set, and none otherwise.
  allowFrom: []
  # Single sign-on. It needs security, and the provider in nodes.flags.oauth_issuer.
  oidc:
    clientId: ""
    # A Secret with the key client-secret. Empty: a public client.
    clientSecretName: ""

# The schema registry, on every storage node, behind the Service weir-schema-registry.
schemaRegistry:
  enabled: false

# The bucket of tiered storage. With it, new topics are uploaded by default.
tieredStorage:
  # s3://NAME/PREFIX or azure://ACCOUNT/CONTAINER/PREFIX, with a prefix that no other cluster uses.
  # Empty: no tiered storage.
  bucket: ""
  # For a store other than AWS and Azure: https://minio.example.com:9000.
  endpoint: ""
  region: ""
  # path or virtual-host. Empty: path with an endpoint, and virtual-host without one.
  addressing: ""
  # secret. On AWS also web-identity, container or instance, and on Azure workload-identity or
  # managed-identity.
  credentials: secret
  # With secret: a Secret with the keys AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY, or on Azure
  # with AZURE_STORAGE_KEY or AZURE_STORAGE_SAS_TOKEN.
  secretName: weir-bucket
  # A Secret with the key ca.crt, if a private authority signed the endpoint's certificate.
  caSecretName: ""
  # For the ServiceAccount weir-nodes: {eks.amazonaws.com/role-arn: ARN}.
  serviceAccountAnnotations: {}

# A listener for Kafka's clients outside of Kubernetes. Without security, it is open to anyone.
outside:
  # None, NodePort or LoadBalancer.
  type: None
  # The host to advertise instead of the address that Kubernetes reports: $(POD_NAME).example.com.
  host: ""
  # For the Services. Most clouds need an annotation to make a load balancer internal.
  annotations: {}
  # The addresses that may use a load balancer: [10.0.0.0/8].
  sourceRanges: []

# Refuses unsafe scaling. Needs Kubernetes 1.30, and the right to create admission policies.
guard:
  enabled: true

networkPolicy:
  enabled: true

monitoring:
  # These two need the Prometheus operator.
  serviceMonitor: false
  prometheusRule: false
  # The labels by which your Prometheus selects them: {release: kube-prometheus-stack}.
  labels: {}
  # A ConfigMap for Grafana's sidecar.
  dashboards: false
