# What the three security components share: certificates, and the port 9093. Not for use alone.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
resources: [secrets.yaml]
patches:
  - path: sets.yaml
  - target: {kind: Service, name: weir|weir-nodes}
    patch: |-
      - {op: add, path: /spec/ports/0, value: {name: secure, port: 9093, targetPort: secure}}
  # A certificate cannot name a pod's IP address, so TLS clients are given the pod's DNS name.
  - target: {kind: StatefulSet, name: weir-nodes, labelSelector: "!weir/outside"}
    patch: |-
      - op: replace
        path: /spec/template/spec/containers/0/args/5
        value: --advertise_client=$(POD_NAME).weir-nodes.$(POD_NAMESPACE).svc:9292
  - target: {kind: StatefulSet, name: weir-nodes, labelSelector: weir/outside}
    patch: |-
      - op: replace
        path: /spec/template/spec/containers/0/args/4
        value: --advertise_client=$(POD_NAME).weir-nodes.$(POD_NAMESPACE).svc:9292
