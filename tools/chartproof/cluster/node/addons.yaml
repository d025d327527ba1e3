# Permissions for CoreDNS, the volume provisioner and the network policy controller,
# and a default storage class for claims.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata: {name: "chartproof:dns"}
rules:
  - apiGroups: [""]
    resources: [services, pods, namespaces]
    verbs: [list, watch]
  - apiGroups: [discovery.k8s.io]
    resources: [endpointslices]
    verbs: [list, watch]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata: {name: "chartproof:dns"}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: "chartproof:dns"}
subjects: [{apiGroup: rbac.authorization.k8s.io, kind: User, name: "chartproof:dns"}]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata: {name: "chartproof:policies"}
rules:
  - apiGroups: [""]
    resources: [nodes]
    verbs: [get]
  - apiGroups: [""]
    resources: [pods, namespaces]
    verbs: [list, watch]
  - apiGroups: [networking.k8s.io]
    resources: [networkpolicies]
    verbs: [list, watch]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata: {name: "chartproof:policies"}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: "chartproof:policies"}
subjects: [{apiGroup: rbac.authorization.k8s.io, kind: User, name: "chartproof:policies"}]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata: {name: "chartproof:storage"}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: "system:persistent-volume-provisioner"}
subjects: [{apiGroup: rbac.authorization.k8s.io, kind: User, name: "chartproof:storage"}]
---
apiVersion: storage.k8s.io/v1
kind: StorageClass
metadata:
  name: standard
  annotations: {storageclass.kubernetes.io/is-default-class: "true"}
provisioner: chartproof/folder
volumeBindingMode: WaitForFirstConsumer
