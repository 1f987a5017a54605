# Kafka's clients outside find each storage node at a port of its machine.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
components: [../locate]
resources: [outside.yaml]
patches:
  # The steps of a migration must be listed after this component.
  - target: {kind: StatefulSet, labelSelector: weir/plaintext=accepted}
    patch: |-
      - op: test
        path: /spec/template/spec/containers/0/args/4
        value: --advertise_kafka=$(POD_IP):9092
  - target: {kind: StatefulSet, name: weir-nodes}
    patch: |-
      # The security components select their patches by it.
      - {op: add, path: /metadata/labels/weir~1outside, value: "true"}
      - op: add
        path: /spec/template/spec/initContainers/0/env/-
        value: {name: OUTSIDE_SERVICE, value: $(POD_NAME)-outside}
      - op: add
        path: /spec/template/spec/containers/0/ports/-
        value: {name: outside, containerPort: 9094}
      - op: replace
        path: /spec/template/spec/containers/0/args/1
        value: --kafka_listen=kafka=0.0.0.0:9092,outside=0.0.0.0:9094
      # An argument would count before what the init container writes.
      - op: remove
        path: /spec/template/spec/containers/0/args/4
transformers: [../../patches/secure-outside]
