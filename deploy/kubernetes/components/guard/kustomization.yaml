# Refuses unsafe scaling of weir-controllers and weir-nodes, in every namespace. Kubernetes 1.30.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
resources: [guard.yaml]
