# cert-manager issues and renews the certificates of the security components. They are written for
# the namespace weir: for another, patch the dnsNames of weir-tls-node.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
resources: [certificates.yaml]
