apiVersion: batch/v1
kind: Job
metadata:
  name: '<masked>'
  annotations:
    helm.sh/hook: pre-rollback
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
    helm.sh/hook-weight: '1'
  labels:
    app.kubernetes.io/component: guard
    app.kubernetes.io/instance: release-name
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: rabbitmq-workers
    app.kubernetes.io/part-of: rabbitmq-workers
    app.kubernetes.io/version: '<appVersion>'
    helm.sh/chart: rabbitmq-workers-0.0.0
  namespace: default
spec:
  activeDeadlineSeconds: 300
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
        app.kubernetes.io/component: guard
        app.kubernetes.io/instance: release-name
        app.kubernetes.io/name: rabbitmq-workers
    spec:
      automountServiceAccountToken: false
      containers:
        - name: guard
          command:
            - python3
            - -m
            - admin
            - rollback
          env:
            - name: FILES_CHECKSUM
              value: '<masked>'
            - name: PYTHONPATH
              value: /code
          image: docker.io/library/python:3.15.3-slim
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
          volumeMounts:
            - name: code
              mountPath: /code/admin
            - name: secrets
              mountPath: /run/secrets/rabbitmq
      enableServiceLinks: false
      restartPolicy: Never
      securityContext:
        fsGroup: 999
        fsGroupChangePolicy: OnRootMismatch
        runAsGroup: 999
        runAsNonRoot: true
        runAsUser: 999
        seccompProfile:
          type: RuntimeDefault
      serviceAccountName: default
      terminationGracePeriodSeconds: 5
      volumes:
        - name: code
          projected:
            sources:
              - configMap:
                  name: release-name-rabbitmq-workers-guard
                  items: '<masked>'
              - configMap:
                  name: release-name-rabbitmq-workers-guard-topology
                  items: '<masked>'
        - name: secrets
          projected:
            sources:
              - configMap:
                  name: release-name-rabbitmq-workers-guard-state
              - configMap:
                  name: release-name-rabbitmq-workers-reconciler-state
                  items:
                    - key: desired.json
                      path: previous.json
                  optional: true
              - secret:
                  name: rabbitmq-management
                  items:
                    - key: password
                      path: management/password
                    - key: management_url
                      path: management/url
                    - key: username
                      path: management/username
                  optional: true
              - secret:
                  name: rabbitmq
                  items:
                    - key: MQ_URL
                      path: workers-url
                  optional: true
  ttlSecondsAfterFinished: 3600
