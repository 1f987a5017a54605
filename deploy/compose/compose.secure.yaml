# Adds TLS on every port, authentication and ACLs to compose.yaml. README.md creates weir-certs.
x-security: &security
  WEIR_TLS_CERT: /run/secrets/tls.crt
  WEIR_TLS_KEY: /run/secrets/tls.key
  WEIR_TLS_CA: /run/secrets/ca.crt
  WEIR_SSL_PRINCIPAL_MAPPING_RULES: RULE:^CN=([^,]*)$$/$$1/,DEFAULT
  WEIR_AUTHORIZATION: enforce
  WEIR_SUPER_USERS: User:admin
  WEIR_AUDIT_LOG: stderr
  # The console reads the audit log there. README.md creates the topic.
  WEIR_AUDIT_TOPIC: weir-audit

x-admin: &admin
  WEIR_CLI_TLS_CA: /run/secrets/ca.crt
  WEIR_CLI_TLS_CERT: /run/secrets/admin.crt
  WEIR_CLI_TLS_KEY: /run/secrets/admin.key

x-controller: &controller
  environment:
    <<: *security
    WEIR_LISTENER_SECURITY: http=SASL_SSL
  secrets:
    - ca.crt
    - {source: controller.crt, target: tls.crt}
    - {source: controller.key, target: tls.key}

# The administrator's certificate is for the health check and for `docker compose exec`.
x-node: &node
  environment:
    <<: [*security, *admin]
    WEIR_LISTENER_SECURITY: kafka=SASL_SSL,outside=SASL_SSL,client=SASL_SSL,http=SASL_SSL
  secrets:
    - ca.crt
    - admin.crt
    - admin.key
    - {source: node.crt, target: tls.crt}
    - {source: node.key, target: tls.key}

services:
  controller-1: *controller
  controller-2: *controller
  controller-3: *controller
  node-1: *node
  node-2: *node
  node-3: *node
  init:
    environment: *admin
    secrets: [ca.crt, admin.crt, admin.key]
  prometheus:
    secrets: [ca.crt, prometheus.crt, prometheus.key]
    volumes:
      - ./prometheus.secure.yaml:/etc/prometheus/prometheus.yml:ro,z

secrets:
  ca.crt: {file: weir-certs/ca.crt}
  admin.crt: {file: weir-certs/admin.crt}
  admin.key: {file: weir-certs/admin.key}
  controller.crt: {file: weir-certs/controller-any.crt}
  controller.key: {file: weir-certs/controller-any.key}
  node.crt: {file: weir-certs/node-any.crt}
  node.key: {file: weir-certs/node-any.key}
  prometheus.crt: {file: weir-certs/prometheus.crt}
  prometheus.key: {file: weir-certs/prometheus.key}
