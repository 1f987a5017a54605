# Step 1 of securing a running cluster: every port also accepts TLS, and denials are only logged.
# List it after all other components.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
components: [../tls]
patches:
  - target: {kind: Job, name: weir-secrets}
    patch: |-
      - {op: add, path: /spec/template/spec/containers/0/command/-, value: --migrating}
  - target: {kind: StatefulSet, name: weir-controllers|weir-nodes}
    patch: |-
      - {op: add, path: /spec/template/spec/containers/0/env/-, value: {name: WEIR_INTERNAL_TLS, value: accept}}
      - {op: add, path: /spec/template/spec/containers/0/env/-, value: {name: WEIR_AUTHORIZATION, value: log}}
  - target: {kind: StatefulSet, name: weir-controllers}
    patch: |-
      - {op: add, path: /spec/template/spec/containers/0/env/-, value: {name: WEIR_MIGRATING_LISTENERS, value: http}}
  - target: {kind: StatefulSet, name: weir-nodes}
    patch: |-
      - {op: add, path: /spec/template/spec/containers/0/env/-, value: {name: WEIR_MIGRATING_LISTENERS, value: "client,http"}}
  - target: {kind: StatefulSet, name: weir-nodes, labelSelector: "!weir/outside"}
    patch: |-
      - op: replace
        path: /spec/template/spec/containers/0/args/1
        value: --kafka_listen=kafka=0.0.0.0:9092,secure=0.0.0.0:9093
      - op: replace
        path: /spec/template/spec/containers/0/args/4
        value: --advertise_kafka=kafka=$(POD_IP):9092,secure=$(POD_NAME).weir-nodes.$(POD_NAMESPACE).svc:9093
  - target: {kind: StatefulSet, name: weir-nodes, labelSelector: weir/outside}
    patch: |-
      - op: replace
        path: /spec/template/spec/containers/0/args/1
        value: --kafka_listen=kafka=0.0.0.0:9092,secure=0.0.0.0:9093,outside=0.0.0.0:9094
      - op: add
        path: /spec/template/spec/initContainers/0/env/-
        value:
          name: INSIDE_LISTENERS
          value: kafka=$(POD_IP):9092,secure=$(POD_NAME).weir-nodes.$(POD_NAMESPACE).svc:9093
