# What racks and node-port both bring along: an init container that asks the API server.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
patches:
  - path: nodes.yaml
