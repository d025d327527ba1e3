# Keeps a manifest from accidentally gaining root on a node. Root there is root on this machine.
# It is no sandbox: a cluster administrator can delete this policy.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata: {name: protect-host}
spec:
  failurePolicy: Fail
  matchConstraints:
    resourceRules:
      - apiGroups: ["", apiregistration.k8s.io]
        apiVersions: ["*"]
        operations: [CREATE, UPDATE]
        # A namespace's subresources can change its labels too.
        resources: [namespaces, namespaces/status, namespaces/finalize, persistentvolumes, apiservices]
  validations:
    - expression: >-
        request.resource.resource != 'namespaces' || !has(object.metadata.labels) ||
        object.metadata.labels[?'pod-security.kubernetes.io/enforce'].orValue('restricted') == 'restricted' &&
        object.metadata.labels[?'pod-security.kubernetes.io/enforce-version'].orValue('latest') == 'latest'
      message: >-
        the node engine enforces PodSecurity restricted:latest in every namespace;
        remove the enforce labels, or use --engine k3d or kind
    # PodSecurity allows any claim, even one that is bound to a host path.
    - expression: >-
        request.resource.resource != 'persistentvolumes' ||
        has(object.spec.local) && !has(object.spec.mountOptions) &&
        object.spec.local.path == '/var/lib/volumes/' + object.metadata.name
      message: >-
        the node engine allows only volumes from its own provisioner;
        use a claim with the default storage class, or use --engine k3d or kind
    # A pod that serves the core API could send the kubelets pods that were never admitted.
    - expression: >-
        request.resource.resource != 'apiservices' || object.metadata.name != 'v1.' ||
        !has(object.spec.service)
      message: the node engine does not allow a Service to replace the core API
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata: {name: protect-host}
spec:
  policyName: protect-host
  validationActions: [Deny]
