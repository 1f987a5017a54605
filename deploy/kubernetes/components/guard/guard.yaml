# Written by deploy/kubernetes/render.sh from deploy/helm/templates/guard.yaml: change that.
# A set gets smaller only by a change that says that those who go were emptied. It says so with the
# set's generation, which that very change ends: no consent is left lying about. To scale to 0 is to
# stop, and loses nothing.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: weir-guard
  labels:
    app.kubernetes.io/name: weir
    app.kubernetes.io/component: guard
    app.kubernetes.io/part-of: weir
spec:
  matchConstraints:
    resourceRules:
      - apiGroups: [apps]
        apiVersions: [v1]
        operations: [CREATE, UPDATE]
        resources: [statefulsets, statefulsets/scale]
        resourceNames: [weir-controllers, weir-nodes]
  variables:
    - name: after
      expression: "object.spec.?replicas.orValue(0)"
    - name: before
      expression: "oldObject == null ? 0 : oldObject.spec.?replicas.orValue(0)"
    - name: isSafe
      expression: >-
        variables.after == 0 || variables.after >= variables.before ||
        object.metadata.?annotations[?'weir/emptied-at-generation'].orValue('') ==
        string(oldObject.metadata.?generation.orValue(0))
  validations:
    - expression: >-
        object.metadata.name != 'weir-controllers' || variables.after % 2 == 1 ||
        variables.after == 0 || variables.after == variables.before
      message: >-
        a quorum has 1, 3, 5 or 7 controllers: an even number survives no more failures than one
        less, and two survive none
    - expression: "object.metadata.name != 'weir-controllers' || variables.isSafe"
      message: >-
        the controllers that would go may still vote:
        deploy/kubernetes/scale.sh NAMESPACE controllers COUNT takes them out of the quorum first
    - expression: "object.metadata.name != 'weir-nodes' || variables.isSafe"
      message: >-
        the storage nodes that would go may still hold replicas:
        deploy/kubernetes/scale.sh NAMESPACE nodes COUNT empties them first, and so does helm upgrade
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: weir-guard
  labels:
    app.kubernetes.io/name: weir
    app.kubernetes.io/component: guard
    app.kubernetes.io/part-of: weir
spec:
  policyName: weir-guard
  validationActions: [Deny]
