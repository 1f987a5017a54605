# Makes AKS give the storage nodes the token of their workload identity. Use it with tiered-storage.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
patches:
  - patch: |-
      apiVersion: apps/v1
      kind: StatefulSet
      metadata:
        name: weir-nodes
      spec:
        template:
          metadata:
            labels: {azure.workload.identity/use: "true"}
