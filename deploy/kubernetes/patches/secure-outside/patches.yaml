apiVersion: builtin
kind: PatchTransformer
metadata: {name: listeners}
target: {kind: StatefulSet, labelSelector: "weir/outside,weir/plaintext=rejected"}
patch: |-
  - op: replace
    path: /spec/template/spec/containers/0/args/1
    value: --kafka_listen=secure=0.0.0.0:9093,outside=0.0.0.0:9094
  - op: add
    path: /spec/template/spec/initContainers/0/env/-
    value:
      name: INSIDE_LISTENERS
      value: secure=$(POD_NAME).weir-nodes.$(POD_NAMESPACE).svc:9093
---
apiVersion: builtin
kind: PatchTransformer
metadata: {name: protocols}
target: {kind: StatefulSet, labelSelector: "weir/outside,weir/plaintext=rejected"}
patch: |-
  apiVersion: apps/v1
  kind: StatefulSet
  metadata: {name: weir-nodes}
  spec:
    template:
      spec:
        containers:
          - name: storage
            env:
              - {name: WEIR_LISTENER_SECURITY, value: "secure=SASL_SSL,client=SASL_SSL,http=SASL_SSL,outside=SASL_SSL"}
