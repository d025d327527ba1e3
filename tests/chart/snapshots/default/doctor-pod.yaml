apiVersion: v1
kind: Pod
metadata:
  name: '<masked>'
  annotations:
    config.alpha.linkerd.io/proxy-enable-native-sidecar: 'true'
    helm.sh/hook: test
    helm.sh/hook-delete-policy: before-hook-creation
    helm.sh/hook-weight: '-1'
    sidecar.istio.io/nativeSidecar: 'true'
  labels:
    app.kubernetes.io/component: doctor
    app.kubernetes.io/instance: release-name
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: rabbitmq-workers
    app.kubernetes.io/part-of: rabbitmq-workers
    app.kubernetes.io/version: '<appVersion>'
    helm.sh/chart: rabbitmq-workers-0.0.0
  namespace: default
spec:
  activeDeadlineSeconds: 270
  automountServiceAccountToken: false
  containers:
    - name: doctor
      command:
        - python3
        - -m
        - admin
        - doctor
        - --timeout
        - '120'
      env:
        - name: DEFAULT_ADMINISTRATOR
          value: admin
        - name: MANAGEMENT_URL
          value: http://release-name-rabbitmq-workers-broker:15672
        - name: PYTHONPATH
          value: /code
        - name: RECONCILER_URL
          value: http://release-name-rabbitmq-workers-reconciler:8080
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
  serviceAccountName: release-name-rabbitmq-workers-broker
  terminationGracePeriodSeconds: 5
  volumes:
    - name: code
      projected:
        sources:
          - configMap:
              name: release-name-rabbitmq-workers-reconciler
              items: '<masked>'
          - configMap:
              name: release-name-rabbitmq-workers-reconciler-topology
              items: '<masked>'
    - name: secrets
      projected:
        sources:
          - configMap:
              name: release-name-rabbitmq-workers-reconciler-state
              items:
                - key: release.json
                  path: release.json
          - secret:
              name: release-name-rabbitmq-workers-broker
              items:
                - key: username
                  path: users/administrator/username
                - key: password
                  path: users/administrator/password
              optional: true
