apiVersion: builtin
kind: PatchTransformer
metadata: {name: scraping}
target: {kind: ServiceMonitor, labelSelector: weir/plaintext=rejected}
patch: |-
  - {op: add, path: /spec/endpoints/0/scheme, value: https}
  - op: add
    path: /spec/endpoints/0/tlsConfig
    value:
      serverName: weir-metrics
      ca: {secret: {name: weir-tls-prometheus, key: ca.crt}}
      cert: {secret: {name: weir-tls-prometheus, key: tls.crt}}
      keySecret: {name: weir-tls-prometheus, key: tls.key}
