# Keeps strangers from the ports of the quorum and of replication.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
resources: [network-policy.yaml]
