apiVersion: v1
kind: Pod
metadata:
  name: release-name-rabbitmq-workers-test
  annotations:
    helm.sh/hook: test
    helm.sh/hook-delete-policy: before-hook-creation
  labels:
    app.kubernetes.io/component: test
    app.kubernetes.io/instance: release-name
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: rabbitmq-workers
    app.kubernetes.io/part-of: rabbitmq-workers
    app.kubernetes.io/version: '4.3.6'
    helm.sh/chart: rabbitmq-workers-0.2.0
spec:
  activeDeadlineSeconds: 270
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
          value: test.helm-test
        - name: MQ_SECRETS_DIR
          value: /run/secrets/rabbitmq
        - name: MQ_TLS_SERVER_NAME
          value: rabbitmq.example.com
      image: rabbitmq-workers:0.2.0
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
        - name: temporary
          mountPath: /tmp
  enableServiceLinks: false
  initContainers:
    - name: verify
      command:
        - workers
        - verify
        - --may-not-declare
        - --timeout
        - '120'
        - --management
        - https://release-name-rabbitmq-workers-broker:15671
        - --credentials-dir
        - /run/secrets/administrator
        - --username
        - admin
        - --queues
        - '%2F/test=quorum'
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
          value: test.helm-test
        - name: MQ_SECRETS_DIR
          value: /run/secrets/rabbitmq
        - name: MQ_TLS_SERVER_NAME
          value: rabbitmq.example.com
      image: rabbitmq-workers:0.2.0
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
        - name: temporary
          mountPath: /tmp
        - name: administrator
          mountPath: /run/secrets/administrator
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
          value: test.helm-test
        - name: MQ_SECRETS_DIR
          value: /run/secrets/rabbitmq
        - name: MQ_TLS_SERVER_NAME
          value: rabbitmq.example.com
      image: rabbitmq-workers:0.2.0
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
        - name: temporary
          mountPath: /tmp
  restartPolicy: Never
  securityContext:
    runAsGroup: 10001
    runAsNonRoot: true
    runAsUser: 10001
    seccompProfile:
      type: RuntimeDefault
  serviceAccountName: release-name-rabbitmq-workers-producer
  terminationGracePeriodSeconds: 30
  volumes:
    - name: login
      projected:
        sources:
          - secret:
              name: release-name-rabbitmq-workers-producer
              items:
                - key: MQ_URL
                  path: MQ_URL
          - secret:
              name: broker-credentials
              items:
                - key: worker-username
                  path: MQ_USERNAME
              optional: true
          - secret:
              name: broker-credentials
              items:
                - key: worker-password
                  path: MQ_PASSWORD
    - name: temporary
      emptyDir: {}
    - name: administrator
      secret:
        items:
          - key: username
            path: username
          - key: password
            path: password
        optional: true
        secretName: broker-credentials
