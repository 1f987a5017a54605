# A storage node's rack is the zone of its machine.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
components: [../locate]
resources: [racks.yaml]
patches:
  - target: {kind: StatefulSet, name: weir-nodes}
    patch: |-
      - op: add
        path: /spec/template/spec/initContainers/0/env/-
        value: {name: RACK_LABEL, value: topology.kubernetes.io/zone}
