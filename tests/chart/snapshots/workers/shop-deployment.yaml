apiVersion: apps/v1
kind: Deployment
metadata:
  name: release-name-rabbitmq-workers-shop
  labels:
    app.kubernetes.io/component: shop
    app.kubernetes.io/instance: release-name
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: rabbitmq-workers
    app.kubernetes.io/part-of: rabbitmq-workers
    app.kubernetes.io/version: '<appVersion>'
    helm.sh/chart: rabbitmq-workers-0.0.0
  namespace: default
spec:
  selector:
    matchLabels:
      app.kubernetes.io/component: shop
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
        checksum/installer: '<masked>'
        config.alpha.linkerd.io/proxy-enable-native-sidecar: 'true'
        sidecar.istio.io/nativeSidecar: 'true'
      labels:
        app.kubernetes.io/component: shop
        app.kubernetes.io/instance: release-name
        app.kubernetes.io/name: rabbitmq-workers
    spec:
      automountServiceAccountToken: false
      containers:
        - name: shop
          command:
            - workers
            - run
          env:
            - name: MQ_HANDLER
              value: shop:app
            - name: MQ_QUEUES
              value: '{"invoices.dead":{"MQ_HINT_DEAD_LETTERS":"provided","MQ_INSPECT_QUEUE":false,"MQ_RETRIES":-1},"ledger":{"MQ_HINT_DEAD_LETTERS":"policy","MQ_INSPECT_QUEUE":false,"MQ_SINGLE_ACTIVE_CONSUMER":true},"orders":{"MQ_BACKOFF":[1,30],"MQ_DEAD_LETTER_EXCHANGE":"amq.topic","MQ_DEAD_LETTER_ROUTING_KEY":"orders.failed","MQ_HINT_DEAD_LETTERS":"policy","MQ_INSPECT_QUEUE":false}}'
            - name: PATH
              value: /opt/packages/bin:/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin
            - name: PYTHONPATH
              value: /src:/app
            - name: PYTHONPYCACHEPREFIX
              value: /opt/packages/bytecode
          envFrom:
            - configMapRef:
                name: release-name-rabbitmq-workers-shop
          image: docker.io/library/python:3.15.3-slim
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
            - name: code-files
              mountPath: /src
            - name: packages
              mountPath: /opt/packages
            - name: temporary
              mountPath: /tmp
          workingDir: /src
      enableServiceLinks: false
      initContainers:
        - name: install
          command:
            - python3
            - '-I'
            - /installer/install.py
            - /opt/packages
            - --workers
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
            - name: PATH
              value: /opt/packages/bin:/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin
            - name: PIP_INDEX_URL
              value: https://packages.example.com/simple
            - name: PYTHONPATH
              value: /src:/app
            - name: PYTHONPYCACHEPREFIX
              value: /opt/packages/bytecode
          image: docker.io/library/python:3.15.3-slim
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
          workingDir: /src
        - name: wait-for-broker
          command:
            - workers
            - wait
          env:
            - name: MQ_HANDLER
              value: shop:app
            - name: MQ_QUEUES
              value: '{"invoices.dead":{"MQ_HINT_DEAD_LETTERS":"provided","MQ_INSPECT_QUEUE":false,"MQ_RETRIES":-1},"ledger":{"MQ_HINT_DEAD_LETTERS":"policy","MQ_INSPECT_QUEUE":false,"MQ_SINGLE_ACTIVE_CONSUMER":true},"orders":{"MQ_BACKOFF":[1,30],"MQ_DEAD_LETTER_EXCHANGE":"amq.topic","MQ_DEAD_LETTER_ROUTING_KEY":"orders.failed","MQ_HINT_DEAD_LETTERS":"policy","MQ_INSPECT_QUEUE":false}}'
            - name: PATH
              value: /opt/packages/bin:/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin
            - name: PYTHONPATH
              value: /src:/app
            - name: PYTHONPYCACHEPREFIX
              value: /opt/packages/bytecode
          envFrom:
            - configMapRef:
                name: release-name-rabbitmq-workers-shop
          image: docker.io/library/python:3.15.3-slim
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
          workingDir: /src
      securityContext:
        runAsGroup: 10001
        runAsNonRoot: true
        runAsUser: 10001
        seccompProfile:
          type: RuntimeDefault
      serviceAccountName: release-name-rabbitmq-workers-shop
      terminationGracePeriodSeconds: 30
      volumes:
        - name: login
          projected:
            sources:
              - secret:
                  name: release-name-rabbitmq-workers-shop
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
