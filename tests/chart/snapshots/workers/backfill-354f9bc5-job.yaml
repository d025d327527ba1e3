apiVersion: batch/v1
kind: Job
metadata:
  name: release-name-rabbitmq-workers-backfill-354f9bc5
  labels:
    app.kubernetes.io/component: backfill
    app.kubernetes.io/instance: release-name
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: rabbitmq-workers
    app.kubernetes.io/part-of: rabbitmq-workers
    app.kubernetes.io/version: '<appVersion>'
    helm.sh/chart: rabbitmq-workers-0.0.0
spec:
  completions: 1
  parallelism: 1
  template:
    metadata:
      annotations:
        checksum/address: d1e8a8b7e34d2948d672c0c3657c7378d5dc7e9a59e1ebb62ec4c2230762087c
        checksum/configmap: 20fae5bb31e319bb2d2102c3570476d41786b49148bd6eff0bbe1a788fc2e572
        checksum/source-code: e703081911bc5b64fa4450e04da950d6473e4e9b74495a6fea5693d7fcefbc12
      labels:
        app.kubernetes.io/component: backfill
        app.kubernetes.io/instance: release-name
        app.kubernetes.io/name: rabbitmq-workers
    spec:
      automountServiceAccountToken: false
      containers:
        - name: backfill
          command:
            - workers
            - produce
          env:
            - name: MQ_NAME
              valueFrom:
                fieldRef:
                  fieldPath: metadata.name
            - name: PYTHONPATH
              value: /code:/app
          envFrom:
            - configMapRef:
                name: release-name-rabbitmq-workers-backfill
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
            - name: code
              mountPath: /code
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
            - name: PYTHONPATH
              value: /code:/app
          envFrom:
            - configMapRef:
                name: release-name-rabbitmq-workers-backfill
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
            - name: code
              mountPath: /code
            - name: temporary
              mountPath: /tmp
      restartPolicy: OnFailure
      securityContext:
        runAsGroup: 10001
        runAsNonRoot: true
        runAsUser: 10001
        seccompProfile:
          type: RuntimeDefault
      serviceAccountName: release-name-rabbitmq-workers-backfill
      terminationGracePeriodSeconds: 30
      volumes:
        - name: login
          projected:
            sources:
              - secret:
                  name: release-name-rabbitmq-workers-backfill
                  items:
                    - key: MQ_URL
                      path: MQ_URL
        - name: code
          configMap:
            name: release-name-rabbitmq-workers-backfill-source-code
        - name: temporary
          emptyDir: {}
