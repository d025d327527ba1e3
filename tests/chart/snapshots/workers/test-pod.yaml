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
          value: test.helm-test
        - name: MQ_QUEUES
          value: ''
        - name: MQ_REFUSAL_GRACE
          value: '120'
        - name: MQ_SECRETS_DIR
          value: /run/secrets/rabbitmq
        - name: MQ_SOURCE
          value: ''
        - name: PYTHONPATH
          value: /src:/opt/packages/site-packages:/app
      image: example/backfill:1.0.0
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
        - name: code-files
          mountPath: /src
        - name: packages
          mountPath: /opt/packages
        - name: temporary
          mountPath: /tmp
  enableServiceLinks: false
  initContainers:
    - name: install
      command:
        - python3
        - '-I'
        - /installer/install.py
        - /opt/packages
        - --requirements=/src/requirements.txt
      env:
        - name: INDEX_PASSWORD
          valueFrom:
            secretKeyRef:
              name: package-index
              key: password
        - name: INDEX_USERNAME
          valueFrom:
            secretKeyRef:
              name: package-index
              key: username
        - name: PIP_INDEX_URL
          value: https://packages.example.com/simple
        - name: PYTHONPATH
          value: /src:/opt/packages/site-packages:/app
      image: example/backfill:1.0.0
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
      terminationMessagePolicy: FallbackToLogsOnError
      volumeMounts:
        - name: login
          mountPath: /run/secrets/rabbitmq
        - name: code-files
          mountPath: /src
        - name: packages
          mountPath: /opt/packages
        - name: installer
          mountPath: /installer
        - name: temporary
          mountPath: /tmp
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
          value: test.helm-test
        - name: MQ_QUEUES
          value: ''
        - name: MQ_REFUSAL_GRACE
          value: '120'
        - name: MQ_SECRETS_DIR
          value: /run/secrets/rabbitmq
        - name: MQ_SOURCE
          value: ''
        - name: PYTHONPATH
          value: /src:/opt/packages/site-packages:/app
      image: example/backfill:1.0.0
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
        - name: code-files
          mountPath: /src
        - name: packages
          mountPath: /opt/packages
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
          value: test.helm-test
        - name: MQ_QUEUES
          value: ''
        - name: MQ_REFUSAL_GRACE
          value: '120'
        - name: MQ_SECRETS_DIR
          value: /run/secrets/rabbitmq
        - name: MQ_SOURCE
          value: ''
        - name: PYTHONPATH
          value: /src:/opt/packages/site-packages:/app
      image: example/backfill:1.0.0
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
        - name: code-files
          mountPath: /src
        - name: packages
          mountPath: /opt/packages
        - name: temporary
          mountPath: /tmp
  restartPolicy: Never
  securityContext:
    runAsGroup: 10001
    runAsNonRoot: true
    runAsUser: 10001
    seccompProfile:
      type: RuntimeDefault
  serviceAccountName: default
  terminationGracePeriodSeconds: 10
  volumes:
    - name: login
      projected:
        sources:
          - secret:
              name: release-name-rabbitmq-workers-backfill
              items:
                - key: MQ_URL
                  path: MQ_URL
          - secret:
              name: release-name-rabbitmq-workers-broker
              items:
                - key: worker-username
                  path: MQ_USERNAME
              optional: true
          - secret:
              name: release-name-rabbitmq-workers-broker
              items:
                - key: worker-password
                  path: MQ_PASSWORD
    - name: code-files
      secret:
        items:
          - key: 74a11579-invoices.py
            path: invoices.py
          - key: ebdc0efe-models___init__.py
            path: models/__init__.py
          - key: 3e318cd8-models_orders.py
            path: models/orders.py
          - key: 4d7c51b1-requirements.txt
            path: requirements.txt
        secretName: release-name-rabbitmq-workers-worker-code-d5d9008b
    - name: installer
      configMap:
        name: release-name-rabbitmq-workers-worker-installer
    - name: packages
      emptyDir: {}
    - name: temporary
      emptyDir: {}
