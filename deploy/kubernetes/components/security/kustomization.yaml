# TLS on every port, authentication and ACLs.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
components: [../tls]
patches:
  - path: init.yaml
  - target: {kind: Job, name: weir-init}
    patch: |-
      - {op: test, path: /spec/template/spec/containers/1/name, value: init}
      - {op: remove, path: /spec/template/spec/containers/1}
  - target: {kind: StatefulSet, name: weir-controllers|weir-nodes}
    patch: |-
      - {op: add, path: /spec/template/spec/containers/0/env/-, value: {name: WEIR_INTERNAL_TLS, value: require}}
      - {op: add, path: /spec/template/spec/containers/0/env/-, value: {name: WEIR_AUTHORIZATION, value: enforce}}
      - {op: add, path: /spec/template/spec/containers/0/env/-, value: {name: WEIR_AUDIT_TOPIC, value: weir-audit}}
      - {op: add, path: /spec/template/spec/containers/0/readinessProbe/httpGet/scheme, value: HTTPS}
      - {op: add, path: /spec/template/spec/containers/0/livenessProbe/httpGet/scheme, value: HTTPS}
  - target: {kind: StatefulSet, name: weir-nodes}
    patch: |-
      - {op: test, path: /spec/template/spec/containers/0/ports/1/name, value: kafka}
      - {op: remove, path: /spec/template/spec/containers/0/ports/1}
  - target: {kind: StatefulSet, name: weir-nodes, labelSelector: "!weir/outside"}
    patch: |-
      - op: replace
        path: /spec/template/spec/containers/0/args/1
        value: --kafka_listen=secure=0.0.0.0:9093
      - op: replace
        path: /spec/template/spec/containers/0/args/4
        value: --advertise_kafka=secure=$(POD_NAME).weir-nodes.$(POD_NAMESPACE).svc:9093
  - target: {labelSelector: weir/plaintext}
    patch: |-
      - {op: replace, path: /metadata/labels/weir~1plaintext, value: rejected}
transformers:
  - ../../patches/secure-outside
  - ../../patches/secure-scraping
