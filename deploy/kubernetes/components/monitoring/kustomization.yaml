# Scrapes and alerts for the Prometheus operator; dashboards for Grafana's sidecar.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
resources: [monitoring.yaml, ../../../grafana]
