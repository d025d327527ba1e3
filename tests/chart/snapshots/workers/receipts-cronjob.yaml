apiVersion: batch/v1
kind: CronJob
metadata:
  name: release-name-rabbitmq-workers-receipts
  labels:
    app.kubernetes.io/component: receipts
    app.kubernetes.io/instance: release-name
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: rabbitmq-workers
    app.kubernetes.io/part-of: rabbitmq-workers
    app.kubernetes.io/version: '<appVersion>'
    helm.sh/chart: rabbitmq-workers-0.0.0
  namespace: default
spec:
  concurrencyPolicy: Forbid
  jobTemplate:
    metadata:
      labels:
        app.kubernetes.io/component: receipts
        app.kubernetes.io/instance: release-name
        app.kubernetes.io/managed-by: Helm
        app.kubernetes.io/name: rabbitmq-workers
        app.kubernetes.io/part-of: rabbitmq-workers
        app.kubernetes.io/version: '4.3.9'
        helm.sh/chart: rabbitmq-workers-0.0.0
    spec:
      backoffLimit: 0
      completions: 1
      parallelism: 1
      template:
        metadata:
          annotations:
            checksum/address: c9554a1f7f2001350c0d5a3fafe919e47e73af1f99e13e0d8d70282fa004d73d
            checksum/configmap: a58426b980e8f37852d11ad45bfb1cf7e472ca56c0dff1f45b924071f3e6ada7
            checksum/installer: '<masked>'
            config.alpha.linkerd.io/proxy-enable-native-sidecar: 'true'
            sidecar.istio.io/nativeSidecar: 'true'
          labels:
            app.kubernetes.io/component: receipts
            app.kubernetes.io/instance: release-name
            app.kubernetes.io/name: rabbitmq-workers
        spec:
          automountServiceAccountToken: false
          containers:
            - name: receipts
              command:
                - python
                - manage.py
                - receipts
              env:
                - name: PATH
                  value: /opt/packages/bin:/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin
                - name: PYTHONPATH
                  value: /src:/app
                - name: PYTHONPYCACHEPREFIX
                  value: /opt/packages/bytecode
              envFrom:
                - configMapRef:
                    name: release-name-rabbitmq-workers-receipts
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
                  readOnly: true
                - name: packages
                  mountPath: /opt/packages
                - name: temporary
                  mountPath: /tmp
              workingDir: /src
          enableServiceLinks: false
          initContainers:
            - name: copy-code
              command:
                - python3
                - '-I'
                - -c
                - |
                  """Copies a Secret's volume into a folder. An init container runs this with `python3 -c`."""

                  import shutil
                  import sys
                  from pathlib import Path

                  # Kubernetes keeps a volume's files in ..data, and links to them.
                  entries = list(Path(sys.argv[1], "..data").iterdir())
                  if not entries:
                      sys.exit("An upgrade or a rollback has replaced the code of this run. Start a new run.")
                  for entry in entries:
                      copy = shutil.copytree if entry.is_dir() else shutil.copyfile
                      copy(entry, Path(sys.argv[2], entry.name))
                - /shipped
                - /src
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
                - name: shipped-code
                  mountPath: /shipped
                - name: code-files
                  mountPath: /src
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
                - name: PATH
                  value: /opt/packages/bin:/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin
                - name: PYTHONPATH
                  value: /src:/app
                - name: PYTHONPYCACHEPREFIX
                  value: /opt/packages/bytecode
              envFrom:
                - configMapRef:
                    name: release-name-rabbitmq-workers-receipts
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
                  readOnly: true
                - name: packages
                  mountPath: /opt/packages
                - name: temporary
                  mountPath: /tmp
              workingDir: /src
          restartPolicy: Never
          securityContext:
            runAsGroup: 10001
            runAsNonRoot: true
            runAsUser: 10001
            seccompProfile:
              type: RuntimeDefault
          serviceAccountName: release-name-rabbitmq-workers-receipts
          terminationGracePeriodSeconds: 30
          volumes:
            - name: login
              projected:
                sources:
                  - secret:
                      name: release-name-rabbitmq-workers-receipts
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
              emptyDir: {}
            - name: shipped-code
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
                optional: true
                secretName: release-name-rabbitmq-workers-worker-code-d5d9008b
            - name: installer
              configMap:
                name: release-name-rabbitmq-workers-worker-installer
                optional: true
            - name: packages
              emptyDir: {}
            - name: temporary
              emptyDir: {}
  schedule: '@yearly'
  startingDeadlineSeconds: 3600
  suspend: true
  timeZone: Etc/UTC
