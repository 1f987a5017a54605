apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: weir-controllers
spec:
  template:
    spec:
      containers:
        - name: controller
          env:
            - {name: WEIR_TLS_CERT, value: /etc/weir/tls/tls.crt}
            - {name: WEIR_TLS_KEY, value: /etc/weir/tls/tls.key}
            - {name: WEIR_TLS_CA, value: /etc/weir/tls/ca.crt}
            - {name: WEIR_SSL_PRINCIPAL_MAPPING_RULES, value: "RULE:^CN=([^,]*)$/$1/,DEFAULT"}
            - {name: WEIR_SUPER_USERS, value: "User:admin"}
            - {name: WEIR_AUDIT_LOG, value: stderr}
            - {name: WEIR_LISTENER_SECURITY, value: http=SASL_SSL}
          volumeMounts:
            - {name: tls, mountPath: /etc/weir/tls, readOnly: true}
      volumes:
        - {name: tls, secret: {secretName: weir-tls-controller, defaultMode: 288}}
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: weir-nodes
spec:
  template:
    spec:
      containers:
        - name: storage
          env:
            - name: POD_NAMESPACE
              valueFrom: {fieldRef: {fieldPath: metadata.namespace}}
            - {name: WEIR_TLS_CERT, value: /etc/weir/tls/tls.crt}
            - {name: WEIR_TLS_KEY, value: /etc/weir/tls/tls.key}
            - {name: WEIR_TLS_CA, value: /etc/weir/tls/ca.crt}
            - {name: WEIR_SSL_PRINCIPAL_MAPPING_RULES, value: "RULE:^CN=([^,]*)$/$1/,DEFAULT"}
            - {name: WEIR_SUPER_USERS, value: "User:admin"}
            - {name: WEIR_AUDIT_LOG, value: stderr}
            - {name: WEIR_LISTENER_SECURITY, value: "secure=SASL_SSL,client=SASL_SSL,http=SASL_SSL"}
            - {name: WEIR_CLI_TLS_CA, value: /etc/weir/admin/ca.crt}
            - {name: WEIR_CLI_TLS_CERT, value: /etc/weir/admin/tls.crt}
            - {name: WEIR_CLI_TLS_KEY, value: /etc/weir/admin/tls.key}
          ports:
            - {name: secure, containerPort: 9093}
          # Without subPath, so that Kubernetes updates the files.
          volumeMounts:
            - {name: tls, mountPath: /etc/weir/tls, readOnly: true}
            - {name: admin, mountPath: /etc/weir/admin, readOnly: true}
      volumes:
        - {name: tls, secret: {secretName: weir-tls-node, defaultMode: 288}}
        - {name: admin, secret: {secretName: weir-tls-admin, defaultMode: 288}}
