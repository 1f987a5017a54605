# Step 2 of securing a running cluster: the processes connect to each other with TLS.
# List it after all other components.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
components: [../security-accept]
patches:
  - patch: |-
      apiVersion: apps/v1
      kind: StatefulSet
      metadata: {name: weir-controllers}
      spec:
        template:
          spec:
            containers:
              - name: controller
                env:
                  - {name: WEIR_INTERNAL_TLS, value: connect}
  - patch: |-
      apiVersion: apps/v1
      kind: StatefulSet
      metadata: {name: weir-nodes}
      spec:
        template:
          spec:
            containers:
              - name: storage
                env:
                  - {name: WEIR_INTERNAL_TLS, value: connect}
