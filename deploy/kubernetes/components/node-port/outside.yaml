# Written by deploy/kubernetes/render.sh from deploy/helm/templates/outside.yaml: change that.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: weir-outside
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
  name: weir-outside
  labels:
    app.kubernetes.io/name: weir
    app.kubernetes.io/component: storage
    app.kubernetes.io/part-of: weir
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: weir-outside}
subjects:
  - kind: ServiceAccount
    name: weir-nodes
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: weir-outside
  labels:
    app.kubernetes.io/name: weir
    app.kubernetes.io/component: storage
    app.kubernetes.io/part-of: weir
rules:
  - {apiGroups: [""], resources: [services], verbs: [get]}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: weir-outside
  labels:
    app.kubernetes.io/name: weir
    app.kubernetes.io/component: storage
    app.kubernetes.io/part-of: weir
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: weir-outside}
subjects:
  - kind: ServiceAccount
    name: weir-nodes
---
# Where clients outside begin.
apiVersion: v1
kind: Service
metadata:
  name: weir-outside
  labels:
    app.kubernetes.io/name: weir
    app.kubernetes.io/component: outside
    app.kubernetes.io/part-of: weir
spec:
  type: NodePort
  ports:
    - {name: outside, port: 9094, targetPort: outside}
  selector:
    app.kubernetes.io/name: weir
    app.kubernetes.io/component: storage
---
apiVersion: v1
kind: Service
metadata:
  name: weir-nodes-0-outside
  labels:
    app.kubernetes.io/name: weir
    app.kubernetes.io/component: outside
    app.kubernetes.io/part-of: weir
spec:
  type: NodePort
  ports:
    - {name: outside, port: 9094, targetPort: outside}
  # A node may lead before it is ready, and while it stops.
  publishNotReadyAddresses: true
  selector:
    statefulset.kubernetes.io/pod-name: weir-nodes-0
---
apiVersion: v1
kind: Service
metadata:
  name: weir-nodes-1-outside
  labels:
    app.kubernetes.io/name: weir
    app.kubernetes.io/component: outside
    app.kubernetes.io/part-of: weir
spec:
  type: NodePort
  ports:
    - {name: outside, port: 9094, targetPort: outside}
  # A node may lead before it is ready, and while it stops.
  publishNotReadyAddresses: true
  selector:
    statefulset.kubernetes.io/pod-name: weir-nodes-1
---
apiVersion: v1
kind: Service
metadata:
  name: weir-nodes-2-outside
  labels:
    app.kubernetes.io/name: weir
    app.kubernetes.io/component: outside
    app.kubernetes.io/part-of: weir
spec:
  type: NodePort
  ports:
    - {name: outside, port: 9094, targetPort: outside}
  # A node may lead before it is ready, and while it stops.
  publishNotReadyAddresses: true
  selector:
    statefulset.kubernetes.io/pod-name: weir-nodes-2
