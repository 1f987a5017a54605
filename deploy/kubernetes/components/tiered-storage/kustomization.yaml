# Gives the storage nodes a bucket. They take its flags from your ConfigMap weir-bucket, and its keys
# from your Secret weir-bucket or from the identity of the ServiceAccount weir-nodes.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
patches:
  - path: nodes.yaml
