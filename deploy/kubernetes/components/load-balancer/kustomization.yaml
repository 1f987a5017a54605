# Kafka's clients outside find each storage node at a load balancer of its own.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
components: [../node-port]
patches:
  - target: {kind: Service, labelSelector: app.kubernetes.io/component=outside}
    patch: |-
      - {op: replace, path: /spec/type, value: LoadBalancer}
