apiVersion: batch/v1
kind: CronJob
metadata:
  name: release-name-rabbitmq-workers-daily-report
  labels:
    app.kubernetes.io/component: schedule
    app.kubernetes.io/instance: release-name
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: rabbitmq-workers
    app.kubernetes.io/part-of: rabbitmq-workers
    app.kubernetes.io/version: '<appVersion>'
    helm.sh/chart: rabbitmq-workers-0.0.0
  namespace: default
spec:
  concurrencyPolicy: Replace
  jobTemplate:
    spec:
      activeDeadlineSeconds: 86400
      backoffLimit: 1000
      template:
        metadata:
          annotations:
            config.alpha.linkerd.io/proxy-enable-native-sidecar: 'true'
            sidecar.istio.io/nativeSidecar: 'true'
          labels:
            app.kubernetes.io/component: schedule
            app.kubernetes.io/instance: release-name
            app.kubernetes.io/name: rabbitmq-workers
        spec:
          automountServiceAccountToken: false
          containers:
            - name: tick
              args:
                - --job=$(JOB_NAME)
                - '--schedule=0 6 * * 1-5'
                - --time-zone=Europe/Berlin
                - '--'
                - orders
                - daily_report
              command:
                - workers
                - tick
              env:
                - name: JOB_NAME
                  valueFrom:
                    fieldRef:
                      fieldPath: 'metadata.labels[''job-name'']'
                - name: MQ_APP_ID
                  value: release-name
                - name: MQ_CONNECT_TIMEOUT
                  value: '10'
                - name: MQ_SECRETS_DIR
                  value: /run/secrets/rabbitmq
                - name: PATH
                  value: /opt/packages/bin:/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin
                - name: PYTHONPATH
                  value: /app
                - name: PYTHONPYCACHEPREFIX
                  value: /opt/packages/bytecode
              image: docker.io/library/python:3.15.3-slim
              imagePullPolicy: IfNotPresent
              resources:
                limits:
                  memory: 256Mi
                requests:
                  cpu: 10m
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
                - --workers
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
                - name: MQ_APP_ID
                  value: release-name
                - name: MQ_CONNECT_TIMEOUT
                  value: '10'
                - name: MQ_SECRETS_DIR
                  value: /run/secrets/rabbitmq
                - name: PATH
                  value: /opt/packages/bin:/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin
                - name: PIP_INDEX_URL
                  value: https://packages.example.com/simple
                - name: PYTHONPATH
                  value: /app
                - name: PYTHONPYCACHEPREFIX
                  value: /opt/packages/bytecode
              image: docker.io/library/python:3.15.3-slim
              imagePullPolicy: IfNotPresent
              resources:
                limits:
                  memory: 256Mi
                requests:
                  cpu: 10m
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
                - name: packages
                  mountPath: /opt/packages
                - name: installer
                  mountPath: /installer
                - name: temporary
                  mountPath: /tmp
          restartPolicy: OnFailure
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
            - name: installer
              configMap:
                name: release-name-rabbitmq-workers-worker-installer
            - name: packages
              emptyDir: {}
            - name: temporary
              emptyDir: {}
  schedule: '0 6 * * 1-5'
  startingDeadlineSeconds: 3600
  successfulJobsHistoryLimit: 1
  timeZone: Europe/Berlin
