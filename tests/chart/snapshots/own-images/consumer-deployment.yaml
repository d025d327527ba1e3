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
  replicas: 3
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
          envFrom:
            - configMapRef:
                name: release-name-rabbitmq-workers-consumer
            - secretRef:
                name: release-name-rabbitmq-workers-consumer
          image: my-consumer:1
          imagePullPolicy: IfNotPresent
          ports:
            - name: metrics
              containerPort: 9000
          readinessProbe:
            tcpSocket:
              port: 9000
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
            - name: temporary
              mountPath: /tmp
      enableServiceLinks: false
      initContainers:
        - name: wait-for-broker
          args:
            - '<masked>'
            - release-name-rabbitmq-workers-broker
            - '5672'
          command:
            - python3
            - '-I'
            - -c
          env:
            - name: CONFIGURE
              valueFrom:
                configMapKeyRef:
                  name: release-name-rabbitmq-workers-worker-queues
                  key: configure.consumer
                  optional: true
            - name: MQ_URL
              valueFrom:
                secretKeyRef:
                  name: release-name-rabbitmq-workers-consumer
                  key: MQ_URL
            - name: QUEUES
              valueFrom:
                configMapKeyRef:
                  name: release-name-rabbitmq-workers-worker-queues
                  key: queues
                  optional: true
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
      securityContext:
        runAsGroup: 10001
        runAsNonRoot: true
        runAsUser: 10001
        seccompProfile:
          type: RuntimeDefault
      serviceAccountName: release-name-rabbitmq-workers-consumer
      terminationGracePeriodSeconds: 30
      volumes:
        - name: temporary
          emptyDir: {}
