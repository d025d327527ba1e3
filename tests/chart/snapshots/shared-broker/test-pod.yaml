apiVersion: v1
kind: Pod
metadata:
  name: '<masked>'
  annotations:
    config.alpha.linkerd.io/proxy-enable-native-sidecar: 'true'
    helm.sh/hook: test
    helm.sh/hook-delete-policy: before-hook-creation
    sidecar.istio.io/nativeSidecar: 'true'
  labels:
    app.kubernetes.io/component: test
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
    - name: consume
      command:
        - workers
        - run
      env:
        - name: MQ_CH
          value: ''
        - name: MQ_CONNECT_TIMEOUT
          value: '10'
        - name: MQ_COUNT
          value: '1'
        - name: MQ_HANDLER
          value: ''
        - name: MQ_HEARTBEAT
          value: '10'
        - name: MQ_INSPECT_QUEUE
          value: 'false'
        - name: MQ_QUEUE
          value: default.release-name-rabbitmq-workers.helm-test
        - name: MQ_QUEUES
          value: ''
        - name: MQ_REFUSAL_GRACE
          value: '120'
        - name: MQ_SECRETS_DIR
          value: /run/secrets/rabbitmq
        - name: MQ_SOURCE
          value: ''
        - name: MQ_TLS_CA
          value: /run/secrets/broker-tls/ca.crt
      image: ghcr.io/example/billing:1.2.3
      imagePullPolicy: IfNotPresent
      resources:
        limits:
          memory: 256Mi
        requests:
          cpu: 50m
          memory: 64Mi
      securityContext:
        allowPrivilegeEscalation: false
        capabilities:
          drop:
            - ALL
        readOnlyRootFilesystem: true
      volumeMounts:
        - name: login
          mountPath: /run/secrets/rabbitmq
        - name: broker-tls
          mountPath: /run/secrets/broker-tls
        - name: temporary
          mountPath: /tmp
  enableServiceLinks: false
  initContainers:
    - name: wait-for-broker
      command:
        - workers
        - wait
      env:
        - name: MQ_CH
          value: ''
        - name: MQ_CONNECT_TIMEOUT
          value: '10'
        - name: MQ_COUNT
          value: '1'
        - name: MQ_HANDLER
          value: ''
        - name: MQ_HEARTBEAT
          value: '10'
        - name: MQ_INSPECT_QUEUE
          value: 'false'
        - name: MQ_QUEUE
          value: default.release-name-rabbitmq-workers.helm-test
        - name: MQ_QUEUES
          value: ''
        - name: MQ_REFUSAL_GRACE
          value: '120'
        - name: MQ_SECRETS_DIR
          value: /run/secrets/rabbitmq
        - name: MQ_SOURCE
          value: ''
        - name: MQ_TLS_CA
          value: /run/secrets/broker-tls/ca.crt
      image: ghcr.io/example/billing:1.2.3
      imagePullPolicy: IfNotPresent
      resources:
        limits:
          memory: 256Mi
        requests:
          cpu: 50m
          memory: 64Mi
      securityContext:
        allowPrivilegeEscalation: false
        capabilities:
          drop:
            - ALL
        readOnlyRootFilesystem: true
      volumeMounts:
        - name: login
          mountPath: /run/secrets/rabbitmq
        - name: broker-tls
          mountPath: /run/secrets/broker-tls
        - name: temporary
          mountPath: /tmp
    - name: publish
      command:
        - workers
        - produce
      env:
        - name: MQ_CH
          value: ''
        - name: MQ_CONNECT_TIMEOUT
          value: '10'
        - name: MQ_COUNT
          value: '1'
        - name: MQ_HANDLER
          value: ''
        - name: MQ_HEARTBEAT
          value: '10'
        - name: MQ_INSPECT_QUEUE
          value: 'false'
        - name: MQ_QUEUE
          value: default.release-name-rabbitmq-workers.helm-test
        - name: MQ_QUEUES
          value: ''
        - name: MQ_REFUSAL_GRACE
          value: '120'
        - name: MQ_SECRETS_DIR
          value: /run/secrets/rabbitmq
        - name: MQ_SOURCE
          value: ''
        - name: MQ_TLS_CA
          value: /run/secrets/broker-tls/ca.crt
      image: ghcr.io/example/billing:1.2.3
      imagePullPolicy: IfNotPresent
      resources:
        limits:
          memory: 256Mi
        requests:
          cpu: 50m
          memory: 64Mi
      securityContext:
        allowPrivilegeEscalation: false
        capabilities:
          drop:
            - ALL
        readOnlyRootFilesystem: true
      volumeMounts:
        - name: login
          mountPath: /run/secrets/rabbitmq
        - name: broker-tls
          mountPath: /run/secrets/broker-tls
        - name: temporary
          mountPath: /tmp
  restartPolicy: Never
  securityContext:
    runAsGroup: 10001
    runAsNonRoot: true
    runAsUser: 10001
    seccompProfile:
      type: RuntimeDefault
  serviceAccountName: release-name-rabbitmq-workers-consumer
  terminationGracePeriodSeconds: 10
  volumes:
    - name: login
      projected:
        sources:
          - secret:
              name: release-name-rabbitmq-workers-consumer
              items:
                - key: MQ_URL
                  path: MQ_URL
          - secret:
              name: rabbitmq
              items:
                - key: username
                  path: MQ_USERNAME
              optional: true
          - secret:
              name: rabbitmq
              items:
                - key: password
                  path: MQ_PASSWORD
    - name: broker-tls
      projected:
        sources:
          - secret:
              name: rabbitmq
              items:
                - key: ca.crt
                  path: ca.crt
    - name: temporary
      emptyDir: {}
