apiVersion: apps/v1
kind: Deployment
metadata:
  name: release-name-rabbitmq-workers-consumer
  labels:
    app.kubernetes.io/component: consumer
    app.kubernetes.io/instance: release-name
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: rabbitmq-workers
    app.kubernetes.io/part-of: rabbitmq-workers
    app.kubernetes.io/version: '<appVersion>'
    helm.sh/chart: rabbitmq-workers-0.0.0
  namespace: default
spec:
  replicas: 1
  selector:
    matchLabels:
      app.kubernetes.io/component: consumer
      app.kubernetes.io/instance: release-name
      app.kubernetes.io/name: rabbitmq-workers
  strategy:
    rollingUpdate:
      maxSurge: 25%
      maxUnavailable: 25%
    type: RollingUpdate
  template:
    metadata:
      annotations:
        checksum/address: '<masked>'
        checksum/configmap: '<masked>'
        config.alpha.linkerd.io/proxy-enable-native-sidecar: 'true'
        sidecar.istio.io/nativeSidecar: 'true'
      labels:
        app.kubernetes.io/component: consumer
        app.kubernetes.io/instance: release-name
        app.kubernetes.io/name: rabbitmq-workers
    spec:
      automountServiceAccountToken: false
      containers:
        - name: consumer
          command:
            - workers
            - run
          env:
            - name: MQ_HANDLER
              value: sample_workers.consumer:handle
            - name: MQ_QUEUE
              value: test
            - name: MQ_QUEUES
              value: '{"test":{"MQ_HINT_DEAD_LETTERS":"policy","MQ_INSPECT_QUEUE":false}}'
            - name: MQ_TLS_CA
              value: /run/secrets/broker-tls/ca.crt
            - name: MQ_TLS_CERT
              value: /run/secrets/broker-tls/tls.crt
            - name: MQ_TLS_KEY
              value: /run/secrets/broker-tls/tls.key
            - name: MQ_TLS_SERVER_NAME
              value: rabbitmq.example.com
          envFrom:
            - configMapRef:
                name: release-name-rabbitmq-workers-consumer
          image: example/orders:1.2.3
          imagePullPolicy: IfNotPresent
          livenessProbe:
            httpGet:
              path: /livez
              port: metrics
            periodSeconds: 10
            timeoutSeconds: 5
          ports:
            - name: metrics
              containerPort: 8080
          readinessProbe:
            httpGet:
              path: /readyz
              port: metrics
            periodSeconds: 5
            timeoutSeconds: 2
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
          startupProbe:
            failureThreshold: 300
            httpGet:
              path: /livez
              port: metrics
            periodSeconds: 1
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
            - name: MQ_HANDLER
              value: sample_workers.consumer:handle
            - name: MQ_QUEUE
              value: test
            - name: MQ_QUEUES
              value: '{"test":{"MQ_HINT_DEAD_LETTERS":"policy","MQ_INSPECT_QUEUE":false}}'
            - name: MQ_TLS_CA
              value: /run/secrets/broker-tls/ca.crt
            - name: MQ_TLS_CERT
              value: /run/secrets/broker-tls/tls.crt
            - name: MQ_TLS_KEY
              value: /run/secrets/broker-tls/tls.key
            - name: MQ_TLS_SERVER_NAME
              value: rabbitmq.example.com
          envFrom:
            - configMapRef:
                name: release-name-rabbitmq-workers-consumer
          image: example/orders:1.2.3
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
      securityContext:
        runAsGroup: 10001
        runAsNonRoot: true
        runAsUser: 10001
        seccompProfile:
          type: RuntimeDefault
      serviceAccountName: release-name-rabbitmq-workers-consumer
      terminationGracePeriodSeconds: 30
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
        - name: broker-tls
          projected:
            sources:
              - secret:
                  name: release-name-rabbitmq-workers-broker-tls
                  items:
                    - key: ca.crt
                      path: ca.crt
              - secret:
                  name: release-name-rabbitmq-workers-broker-client-tls
                  items:
                    - key: tls.crt
                      path: tls.crt
                    - key: tls.key
                      path: tls.key
        - name: temporary
          emptyDir: {}
