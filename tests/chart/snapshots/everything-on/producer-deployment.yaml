apiVersion: apps/v1
kind: Deployment
metadata:
  name: orders-producer
  annotations:
    example.com/owner: orders
    example.com/reload: 'true'
  labels:
    app.kubernetes.io/component: producer
    app.kubernetes.io/instance: release-name
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: messaging
    app.kubernetes.io/part-of: rabbitmq-workers
    app.kubernetes.io/version: '<appVersion>'
    helm.sh/chart: rabbitmq-workers-0.0.0
    team: orders
  namespace: default
spec:
  selector:
    matchLabels:
      app.kubernetes.io/component: producer
      app.kubernetes.io/instance: release-name
      app.kubernetes.io/name: messaging
  strategy:
    rollingUpdate:
      maxSurge: 100%
      maxUnavailable: 0
  template:
    metadata:
      annotations:
        checksum/address: '<masked>'
        checksum/configmap: '<masked>'
        config.alpha.linkerd.io/proxy-enable-native-sidecar: 'true'
        example.com/owner: orders
        example.com/scrape: 'true'
        sidecar.istio.io/nativeSidecar: 'true'
      labels:
        app.kubernetes.io/component: producer
        app.kubernetes.io/instance: release-name
        app.kubernetes.io/name: messaging
        team: orders
        tier: work
    spec:
      affinity:
        podAntiAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
            - labelSelector:
                matchLabels:
                  app.kubernetes.io/name: messaging
              topologyKey: topology.kubernetes.io/zone
      automountServiceAccountToken: false
      containers:
        - name: producer
          command:
            - workers
            - produce
          env:
            - name: NODE_NAME
              valueFrom:
                fieldRef:
                  fieldPath: spec.nodeName
            - name: MQ_HINT_KIND
              value: Deployment
            - name: MQ_QUEUE
              value: orders.urgent
            - name: MQ_SOURCE
              value: orders:read
            - name: PYTHONPATH
              value: /src:/app
          envFrom:
            - configMapRef:
                name: orders-producer
            - configMapRef:
                name: orders-environment
                optional: true
          image: registry.example.com/example/producer:1.2.4@sha256:0123456789abcdef0123456789abcdef0123456789abcdef0123456789abcdef
          imagePullPolicy: Never
          livenessProbe:
            exec:
              command:
                - cat
                - /dev/null
            timeoutSeconds: 5
          ports:
            - name: metrics
              containerPort: 8080
          readinessProbe:
            httpGet:
              path: /readyz
              port: metrics
            periodSeconds: 2
            timeoutSeconds: 2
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
          startupProbe:
            failureThreshold: 120
            httpGet:
              path: /livez
              port: metrics
            periodSeconds: 1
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
        - name: tail
          command:
            - tail
          image: ghcr.io/example/tail:1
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
        - name: wait-for-broker
          command:
            - workers
            - wait
          env:
            - name: NODE_NAME
              valueFrom:
                fieldRef:
                  fieldPath: spec.nodeName
            - name: MQ_HINT_KIND
              value: Deployment
            - name: MQ_QUEUE
              value: orders.urgent
            - name: MQ_SOURCE
              value: orders:read
            - name: PYTHONPATH
              value: /src:/app
          envFrom:
            - configMapRef:
                name: orders-producer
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
      topologySpreadConstraints:
        - labelSelector:
            matchLabels:
              app.kubernetes.io/component: producer
              app.kubernetes.io/instance: release-name
              app.kubernetes.io/name: messaging
          maxSkew: 1
          topologyKey: topology.kubernetes.io/zone
          whenUnsatisfiable: ScheduleAnyway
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
