# For production: secured, with a machine for each pod of a kind, pods even over the zones, and each
# partition's replicas in different zones.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
namespace: weir
resources: [../three-zones-plaintext]
components: [../../components/security]
