# The web console on every storage node, and the Service weir-console.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
resources: [console.yaml]
patches:
  - target: {kind: StatefulSet, name: weir-nodes}
    patch: |-
      - op: add
        path: /spec/template/spec/containers/0/env/-
        value: {name: WEIR_CONSOLE_LISTEN, value: "0.0.0.0:9295"}
      - op: add
        path: /spec/template/spec/containers/0/ports/-
        value: {name: console, containerPort: 9295}
