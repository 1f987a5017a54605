# The overlay three-zones without security: any pod can read, write and delete everything.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
namespace: weir
resources: [../../base]
components:
  - ../../components/console
  - ../../components/guard
  - ../../components/network-policy
  - ../../components/racks
  - ../../components/schema-registry
patches:
  - target: {kind: StatefulSet}
    patch: |-
      - {op: replace, path: /spec/template/spec/topologySpreadConstraints/1/whenUnsatisfiable, value: DoNotSchedule}
      - {op: add, path: /spec/template/spec/affinity/podAntiAffinity/requiredDuringSchedulingIgnoredDuringExecution, value: []}
      - op: copy
        from: /spec/template/spec/affinity/podAntiAffinity/preferredDuringSchedulingIgnoredDuringExecution/0/podAffinityTerm
        path: /spec/template/spec/affinity/podAntiAffinity/requiredDuringSchedulingIgnoredDuringExecution/-
  - target: {kind: StatefulSet, name: weir-controllers}
    patch: |-
      - op: replace
        path: /spec/template/spec/containers/0/resources
        value: {requests: {cpu: 250m, memory: 1Gi}, limits: {memory: 1Gi}}
  - target: {kind: StatefulSet, name: weir-nodes}
    patch: |-
      - op: replace
        path: /spec/template/spec/containers/0/resources
        value: {requests: {cpu: "1", memory: 4Gi}, limits: {memory: 4Gi}}
