# Written by deploy/kubernetes/render.sh from deploy/helm/templates/racks.yaml: change that.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: weir-racks
  labels:
    app.kubernetes.io/name: weir
    app.kubernetes.io/component: storage
    app.kubernetes.io/part-of: weir
rules:
  - {apiGroups: [""], resources: [nodes], verbs: [get]}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: weir-racks
  labels:
    app.kubernetes.io/name: weir
    app.kubernetes.io/component: storage
    app.kubernetes.io/part-of: weir
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: weir-racks}
subjects:
  - kind: ServiceAccount
    name: weir-nodes
