# Written by deploy/kubernetes/render.sh from deploy/helm/templates/certificates.yaml: change that.
# No pod mounts this Secret. A renewal keeps the key, so issued certificates stay valid.
apiVersion: cert-manager.io/v1
kind: Certificate
metadata:
  name: weir-ca
  labels:
    app.kubernetes.io/name: weir
    app.kubernetes.io/component: security
    app.kubernetes.io/part-of: weir
spec:
  secretName: weir-ca
  issuerRef: {name: weir-self-signed, kind: Issuer}
  privateKey: {algorithm: ECDSA, size: 256, rotationPolicy: Never}
  isCA: true
  duration: 87600h
  commonName: weir-ca
---
apiVersion: cert-manager.io/v1
kind: Certificate
metadata:
  name: weir-tls-node
  labels:
    app.kubernetes.io/name: weir
    app.kubernetes.io/component: security
    app.kubernetes.io/part-of: weir
spec:
  secretName: weir-tls-node
  issuerRef: {"kind":"Issuer","name":"weir-ca"}
  privateKey: {algorithm: ECDSA, size: 256, rotationPolicy: Always}
  # Renewed long before the cluster's health warns of the expiry.
  duration: 4320h
  renewBefore: 1440h
  commonName: node
  usages: [digital signature, server auth, client auth]
  uris: ["weir://weir/node/any"]
  dnsNames:
    - weir
    - weir.weir
    - weir.weir.svc
    - weir.weir.svc.cluster.local
    - weir-schema-registry
    - weir-schema-registry.weir
    - weir-schema-registry.weir.svc
    - weir-schema-registry.weir.svc.cluster.local
    - "*.weir-nodes.weir.svc"
    - weir-metrics
    - weir-console.weir.svc
    - localhost
---
apiVersion: cert-manager.io/v1
kind: Certificate
metadata:
  name: weir-tls-controller
  labels:
    app.kubernetes.io/name: weir
    app.kubernetes.io/component: security
    app.kubernetes.io/part-of: weir
spec:
  secretName: weir-tls-controller
  issuerRef: {"kind":"Issuer","name":"weir-ca"}
  privateKey: {algorithm: ECDSA, size: 256, rotationPolicy: Always}
  # Renewed long before the cluster's health warns of the expiry.
  duration: 4320h
  renewBefore: 1440h
  commonName: controller
  usages: [digital signature, server auth, client auth]
  uris: ["weir://weir/controller/any"]
  dnsNames:
    - weir-controllers-0.weir-controllers
    - weir-controllers-1.weir-controllers
    - weir-controllers-2.weir-controllers
    - weir-controllers-3.weir-controllers
    - weir-controllers-4.weir-controllers
    - weir-controllers-5.weir-controllers
    - weir-controllers-6.weir-controllers
    - weir-controller-seeds
    - weir-metrics
---
apiVersion: cert-manager.io/v1
kind: Certificate
metadata:
  name: weir-tls-admin
  labels:
    app.kubernetes.io/name: weir
    app.kubernetes.io/component: security
    app.kubernetes.io/part-of: weir
spec:
  secretName: weir-tls-admin
  issuerRef: {"kind":"Issuer","name":"weir-ca"}
  privateKey: {algorithm: ECDSA, size: 256, rotationPolicy: Always}
  # Renewed long before the cluster's health warns of the expiry.
  duration: 4320h
  renewBefore: 1440h
  commonName: admin
  usages: [digital signature, client auth]
---
apiVersion: cert-manager.io/v1
kind: Certificate
metadata:
  name: weir-tls-prometheus
  labels:
    app.kubernetes.io/name: weir
    app.kubernetes.io/component: security
    app.kubernetes.io/part-of: weir
spec:
  secretName: weir-tls-prometheus
  issuerRef: {"kind":"Issuer","name":"weir-ca"}
  privateKey: {algorithm: ECDSA, size: 256, rotationPolicy: Always}
  # Renewed long before the cluster's health warns of the expiry.
  duration: 4320h
  renewBefore: 1440h
  commonName: prometheus
  usages: [digital signature, client auth]
---
apiVersion: cert-manager.io/v1
kind: Issuer
metadata:
  name: weir-self-signed
  labels:
    app.kubernetes.io/name: weir
    app.kubernetes.io/component: security
    app.kubernetes.io/part-of: weir
spec:
  selfSigned: {}
---
apiVersion: cert-manager.io/v1
kind: Issuer
metadata:
  name: weir-ca
  labels:
    app.kubernetes.io/name: weir
    app.kubernetes.io/component: security
    app.kubernetes.io/part-of: weir
spec:
  ca: {secretName: weir-ca}
---
# Tells the Job weir-secrets to generate only the password.
apiVersion: v1
kind: ConfigMap
metadata:
  name: weir-cert-manager
  labels:
    app.kubernetes.io/name: weir
    app.kubernetes.io/component: init
    app.kubernetes.io/part-of: weir
  annotations:
    helm.sh/hook: pre-install,pre-upgrade
    helm.sh/hook-weight: "-3"
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
data: {CERT_MANAGER: "true"}
