apiVersion: apps/v1
kind: Deployment
metadata:
  name: release-name-rabbitmq-workers-producer
  labels:
    app.kubernetes.io/component: producer
    app.kubernetes.io/instance: release-name
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: rabbitmq-workers
    app.kubernetes.io/part-of: rabbitmq-workers
    app.kubernetes.io/version: '<appVersion>'
    helm.sh/chart: rabbitmq-workers-0.0.0
spec:
  replicas: 1
  selector:
    matchLabels:
      app.kubernetes.io/component: producer
      app.kubernetes.io/instance: release-name
      app.kubernetes.io/name: rabbitmq-workers
  template:
    metadata:
      annotations:
        checksum/address: e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855
        checksum/configmap: c343d7f910609bd88249bd4fae8a1f920115e56593257f1ae50482e2de63f42b
      labels:
        app.kubernetes.io/component: producer
        app.kubernetes.io/instance: release-name
        app.kubernetes.io/name: rabbitmq-workers
    spec:
      automountServiceAccountToken: false
      containers:
        - name: producer
          command:
            - workers
            - produce
          env:
            - name: MQ_NAME
              valueFrom:
                fieldRef:
                  fieldPath: metadata.name
          envFrom:
            - configMapRef:
                name: release-name-rabbitmq-workers-producer
          image: rabbitmq-workers:0.0.0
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
            - name: temporary
              mountPath: /tmp
      enableServiceLinks: false
      initContainers:
        - name: wait-for-broker
          command:
            - workers
            - wait
          env:
            - name: MQ_NAME
              valueFrom:
                fieldRef:
                  fieldPath: metadata.name
          envFrom:
            - configMapRef:
                name: release-name-rabbitmq-workers-producer
          image: rabbitmq-workers:0.0.0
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
                  name: rabbitmq
                  items:
                    - key: MQ_URL
                      path: MQ_URL
        - name: temporary
          emptyDir: {}
