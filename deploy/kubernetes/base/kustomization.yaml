# Three controllers and three storage nodes, deployed apart, and the job that founds the cluster.
# An overlay chooses namespace, images, storage class and sizes: see ../overlays.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
  - controllers.yaml
  - nodes.yaml
  - service.yaml
  - init.yaml
# These reach the claim templates too, which Kubernetes lets nobody change.
labels:
  - pairs:
      app.kubernetes.io/name: weir
      app.kubernetes.io/part-of: weir
      app.kubernetes.io/managed-by: kustomize
    includeTemplates: true
