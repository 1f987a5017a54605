# The dashboards as a ConfigMap, with the label that Grafana's sidecar looks for.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
configMapGenerator:
  - name: weir-dashboards
    options:
      disableNameSuffixHash: true
      labels: {grafana_dashboard: "1"}
    files:
      - weir-bucket.json=bucket.json
      - weir-group.json=group.json
      - weir-node.json=node.json
      - weir-overview.json=overview.json
      - weir-queue.json=queue.json
      - weir-quorum.json=quorum.json
      - weir-topic.json=topic.json
