# Written by deploy/kubernetes/render.sh from deploy/helm/templates/network-policy.yaml: change that.
# The quorum's port is for Weir's own pods; metrics and probes are for anybody.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: weir-controllers
  labels:
    app.kubernetes.io/name: weir
    app.kubernetes.io/component: controller
    app.kubernetes.io/part-of: weir
spec:
  podSelector:
    matchLabels:
      app.kubernetes.io/name: weir
      app.kubernetes.io/component: controller
  policyTypes: [Ingress]
  ingress:
    - ports: [{port: 9190}]
      from:
        - podSelector:
            matchLabels: {app.kubernetes.io/name: weir}
    - ports: [{port: 9194}]
---
# Replication is for Weir's own pods; the ports of clients, metrics and probes are for anybody.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: weir-nodes
  labels:
    app.kubernetes.io/name: weir
    app.kubernetes.io/component: storage
    app.kubernetes.io/part-of: weir
spec:
  podSelector:
    matchLabels:
      app.kubernetes.io/name: weir
      app.kubernetes.io/component: storage
  policyTypes: [Ingress]
  ingress:
    - ports: [{port: 9293}]
      from:
        - podSelector:
            matchLabels: {app.kubernetes.io/name: weir}
    - ports: [{port: 8081}, {port: 9092}, {port: 9093}, {port: 9094}, {port: 9292}, {port: 9294}]
