apiVersion: batch/v1
kind: Job
metadata:
  name: '<masked>'
  annotations:
    helm.sh/hook: pre-install,pre-upgrade
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
    helm.sh/hook-weight: '-4'
  labels:
    app.kubernetes.io/component: code-check
    app.kubernetes.io/instance: release-name
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: rabbitmq-workers
    app.kubernetes.io/part-of: rabbitmq-workers
    app.kubernetes.io/version: '<appVersion>'
    helm.sh/chart: rabbitmq-workers-0.0.0
  namespace: default
spec:
  activeDeadlineSeconds: 1800
  backoffLimit: 0
  podFailurePolicy:
    rules:
      - action: Ignore
        onPodConditions:
          - status: 'True'
            type: DisruptionTarget
  template:
    metadata:
      annotations:
        config.alpha.linkerd.io/proxy-enable-native-sidecar: 'true'
        sidecar.istio.io/nativeSidecar: 'true'
      labels:
        app.kubernetes.io/component: code-check
        app.kubernetes.io/instance: release-name
        app.kubernetes.io/name: rabbitmq-workers
    spec:
      automountServiceAccountToken: false
      containers:
        - name: check
          command:
            - python3
            - '-I'
            - -c
            - '<masked>'
          image: docker.io/library/python:3.15-slim
          imagePullPolicy: IfNotPresent
          resources:
            limits:
              memory: 256Mi
            requests:
              cpu: 10m
              memory: 64Mi
          securityContext:
            allowPrivilegeEscalation: false
            capabilities:
              drop:
                - ALL
            readOnlyRootFilesystem: true
      enableServiceLinks: false
      restartPolicy: Never
      securityContext:
        fsGroupChangePolicy: OnRootMismatch
        runAsNonRoot: true
        seccompProfile:
          type: RuntimeDefault
      serviceAccountName: default
      terminationGracePeriodSeconds: 5
  ttlSecondsAfterFinished: 3600
