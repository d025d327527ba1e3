apiVersion: v1
kind: Pod
metadata:
  name: '<masked>'
  annotations:
    config.alpha.linkerd.io/proxy-enable-native-sidecar: 'true'
    example.com/owner: orders
    example.com/scrape: 'true'
    helm.sh/hook: test
    helm.sh/hook-delete-policy: before-hook-creation
    sidecar.istio.io/nativeSidecar: 'true'
  labels:
    app.kubernetes.io/component: test
    app.kubernetes.io/instance: release-name
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: messaging
    app.kubernetes.io/part-of: rabbitmq-workers
    app.kubernetes.io/version: '<appVersion>'
    helm.sh/chart: rabbitmq-workers-0.0.0
    team: orders
    tier: work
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
        - name: NODE_NAME
          valueFrom:
            fieldRef:
              fieldPath: spec.nodeName
        - name: MQ_CH
          value: ''
        - name: MQ_CONNECT_TIMEOUT
          value: '7.5'
        - name: MQ_COUNT
          value: '1'
        - name: MQ_HANDLER
          value: ''
        - name: MQ_HEARTBEAT
          value: '30'
        - name: MQ_INSPECT_QUEUE
          value: 'false'
        - name: MQ_QUEUE
          value: orders.new.helm-test
        - name: MQ_QUEUES
          value: ''
        - name: MQ_REFUSAL_GRACE
          value: '120'
        - name: MQ_SECRETS_DIR
          value: /run/secrets/rabbitmq
        - name: MQ_SOURCE
          value: ''
        - name: PYTHONPATH
          value: /src:/app
      envFrom:
        - configMapRef:
            name: orders-environment
            optional: true
      image: registry.example.com/example/producer:1.2.4@sha256:0123456789abcdef0123456789abcdef0123456789abcdef0123456789abcdef
      imagePullPolicy: Never
      resources:
        limits:
          cpu: '1'
          memory: 512Mi
        requests:
          cpu: 100m
          memory: 128Mi
      securityContext:
        allowPrivilegeEscalation: false
        capabilities:
          drop:
            - ALL
        readOnlyRootFilesystem: true
      volumeMounts:
        - name: login
          mountPath: /run/secrets/rabbitmq
        - name: code-files
          mountPath: /src
        - name: temporary
          mountPath: /tmp
        - name: scratch
          mountPath: /scratch
      workingDir: /src
  enableServiceLinks: false
  imagePullSecrets:
    - name: shared-registry
    - name: registry
  initContainers:
    - name: prepare
      command:
        - tail
      image: ghcr.io/example/prepare:1
      resources:
        limits:
          memory: 16Mi
        requests:
          cpu: 10m
      securityContext:
        allowPrivilegeEscalation: false
        capabilities:
          drop:
            - ALL
        readOnlyRootFilesystem: true
        runAsNonRoot: true
        seccompProfile:
          type: RuntimeDefault
    - name: tail
      command:
        - tail
      image: ghcr.io/example/tail:1
      resources:
        limits:
          memory: 16Mi
        requests:
          cpu: 10m
      restartPolicy: Always
      securityContext:
        allowPrivilegeEscalation: false
        capabilities:
          drop:
            - ALL
        readOnlyRootFilesystem: true
        runAsNonRoot: true
        seccompProfile:
          type: RuntimeDefault
    - name: wait-for-broker
      command:
        - workers
        - wait
      env:
        - name: NODE_NAME
          valueFrom:
            fieldRef:
              fieldPath: spec.nodeName
        - name: MQ_CH
          value: ''
        - name: MQ_CONNECT_TIMEOUT
          value: '7.5'
        - name: MQ_COUNT
          value: '1'
        - name: MQ_HANDLER
          value: ''
        - name: MQ_HEARTBEAT
          value: '30'
        - name: MQ_INSPECT_QUEUE
          value: 'false'
        - name: MQ_QUEUE
          value: orders.new.helm-test
        - name: MQ_QUEUES
          value: ''
        - name: MQ_REFUSAL_GRACE
          value: '120'
        - name: MQ_SECRETS_DIR
          value: /run/secrets/rabbitmq
        - name: MQ_SOURCE
          value: ''
        - name: PYTHONPATH
          value: /src:/app
      envFrom:
        - configMapRef:
            name: orders-environment
            optional: true
      image: registry.example.com/example/producer:1.2.4@sha256:0123456789abcdef0123456789abcdef0123456789abcdef0123456789abcdef
      imagePullPolicy: Never
      resources:
        limits:
          cpu: '1'
          memory: 512Mi
        requests:
          cpu: 100m
          memory: 128Mi
      securityContext:
        allowPrivilegeEscalation: false
        capabilities:
          drop:
            - ALL
        readOnlyRootFilesystem: true
      volumeMounts:
        - name: login
          mountPath: /run/secrets/rabbitmq
        - name: code-files
          mountPath: /src
        - name: temporary
          mountPath: /tmp
        - name: scratch
          mountPath: /scratch
      workingDir: /src
    - name: publish
      command:
        - workers
        - produce
      env:
        - name: NODE_NAME
          valueFrom:
            fieldRef:
              fieldPath: spec.nodeName
        - name: MQ_CH
          value: ''
        - name: MQ_CONNECT_TIMEOUT
          value: '7.5'
        - name: MQ_COUNT
          value: '1'
        - name: MQ_HANDLER
          value: ''
        - name: MQ_HEARTBEAT
          value: '30'
        - name: MQ_INSPECT_QUEUE
          value: 'false'
        - name: MQ_QUEUE
          value: orders.new.helm-test
        - name: MQ_QUEUES
          value: ''
        - name: MQ_REFUSAL_GRACE
          value: '120'
        - name: MQ_SECRETS_DIR
          value: /run/secrets/rabbitmq
        - name: MQ_SOURCE
          value: ''
        - name: PYTHONPATH
          value: /src:/app
      envFrom:
        - configMapRef:
            name: orders-environment
            optional: true
      image: registry.example.com/example/producer:1.2.4@sha256:0123456789abcdef0123456789abcdef0123456789abcdef0123456789abcdef
      imagePullPolicy: Never
      resources:
        limits:
          cpu: '1'
          memory: 512Mi
        requests:
          cpu: 100m
          memory: 128Mi
      securityContext:
        allowPrivilegeEscalation: false
        capabilities:
          drop:
            - ALL
        readOnlyRootFilesystem: true
      volumeMounts:
        - name: login
          mountPath: /run/secrets/rabbitmq
        - name: code-files
          mountPath: /src
        - name: temporary
          mountPath: /tmp
        - name: scratch
          mountPath: /scratch
      workingDir: /src
  nodeSelector:
    disk: any
  priorityClassName: messaging
  restartPolicy: Never
  securityContext:
    runAsGroup: 10001
    runAsNonRoot: true
    runAsUser: 20001
    seccompProfile:
      type: RuntimeDefault
  serviceAccountName: workers
  terminationGracePeriodSeconds: 10
  tolerations:
    - key: spot
      operator: Exists
  volumes:
    - name: login
      projected:
        sources:
          - secret:
              name: orders-producer
              items:
                - key: MQ_URL
                  path: MQ_URL
          - secret:
              name: orders-broker
              items:
                - key: worker-username
                  path: MQ_USERNAME
              optional: true
          - secret:
              name: orders-broker
              items:
                - key: worker-password
                  path: MQ_PASSWORD
    - name: code-files
      secret:
        items:
          - key: fb38d0df-orders.py
            path: orders.py
        secretName: orders-worker-code-0395f4f4
    - name: temporary
      emptyDir: {}
    - name: scratch
      emptyDir: {}
