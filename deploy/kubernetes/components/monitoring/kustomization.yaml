# Scrapes and alerts for the Prometheus operator; dashboards for Grafana's sidecar.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
resources: [monitoring.yaml, ../../../grafana]
replacements:
  - source: {kind: StatefulSet, name: weir-nodes, fieldPath: metadata.labels.weir/plaintext}
    targets:
      - select: {kind: ServiceMonitor, name: weir}
        fieldPaths: [metadata.labels.weir/plaintext]
transformers: [../../patches/secure-scraping]
