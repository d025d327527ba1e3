apiVersion: v1
kind: Pod
metadata:
  name: orders-test
  annotations:
    example.com/owner: orders
    helm.sh/hook: test
    helm.sh/hook-delete-policy: before-hook-creation
  labels:
    app.kubernetes.io/component: test
    app.kubernetes.io/instance: release-name
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: messaging
    app.kubernetes.io/part-of: rabbitmq-workers
    app.kubernetes.io/version: '4.3.6'
    helm.sh/chart: rabbitmq-workers-0.2.0
    team: orders
spec:
  activeDeadlineSeconds: 270
  affinity:
    podAntiAffinity:
      requiredDuringSchedulingIgnoredDuringExecution:
        - labelSelector:
            matchLabels:
              app.kubernetes.io/instance: release-name
          topologyKey: topology.kubernetes.io/zone
  automountServiceAccountToken: false
  containers:
    - name: consume
      command:
        - workers
        - consume
      env:
        - name: MQ_CH
          value: ''
        - name: MQ_COUNT
          value: '1'
        - name: MQ_NAME
          valueFrom:
            fieldRef:
              fieldPath: metadata.name
        - name: MQ_QUEUE
          value: orders.new.helm-test
        - name: MQ_SECRETS_DIR
          value: /run/secrets/rabbitmq
        - name: NODE_NAME
          valueFrom:
            fieldRef:
              fieldPath: spec.nodeName
        - name: PYTHONPATH
          value: /code:/app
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
        - name: code
          mountPath: /code
        - name: temporary
          mountPath: /tmp
        - name: scratch
          mountPath: /scratch
  enableServiceLinks: false
  imagePullSecrets:
    - name: shared-registry
    - name: registry
  initContainers:
    - name: verify
      command:
        - workers
        - verify
        - --may-not-declare
        - --timeout
        - '120'
        - --management
        - http://orders-broker:15672
        - --credentials-dir
        - /run/secrets/administrator
        - --username
        - root@orders
        - --queues
        - '%2F/orders.urgent=quorum'
        - --plugins
        - rabbitmq_shovel
        - rabbitmq_shovel_management
        - rabbitmq_mqtt
      env:
        - name: MQ_CH
          value: ''
        - name: MQ_COUNT
          value: '1'
        - name: MQ_NAME
          valueFrom:
            fieldRef:
              fieldPath: metadata.name
        - name: MQ_QUEUE
          value: orders.new.helm-test
        - name: MQ_SECRETS_DIR
          value: /run/secrets/rabbitmq
        - name: NODE_NAME
          valueFrom:
            fieldRef:
              fieldPath: spec.nodeName
        - name: PYTHONPATH
          value: /code:/app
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
        - name: code
          mountPath: /code
        - name: temporary
          mountPath: /tmp
        - name: administrator
          mountPath: /run/secrets/administrator
        - name: scratch
          mountPath: /scratch
    - name: publish
      command:
        - workers
        - produce
      env:
        - name: MQ_CH
          value: ''
        - name: MQ_COUNT
          value: '1'
        - name: MQ_NAME
          valueFrom:
            fieldRef:
              fieldPath: metadata.name
        - name: MQ_QUEUE
          value: orders.new.helm-test
        - name: MQ_SECRETS_DIR
          value: /run/secrets/rabbitmq
        - name: NODE_NAME
          valueFrom:
            fieldRef:
              fieldPath: spec.nodeName
        - name: PYTHONPATH
          value: /code:/app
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
        - name: code
          mountPath: /code
        - name: temporary
          mountPath: /tmp
        - name: scratch
          mountPath: /scratch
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
  terminationGracePeriodSeconds: 60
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
    - name: code
      configMap:
        name: orders-producer-source-code
    - name: temporary
      emptyDir: {}
    - name: scratch
      emptyDir: {}
    - name: administrator
      secret:
        items:
          - key: username
            path: username
          - key: password
            path: password
        optional: true
        secretName: orders-broker
