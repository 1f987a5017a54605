# For the components security and monitoring. It takes effect in the one that is listed later.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources: [patches.yaml]
