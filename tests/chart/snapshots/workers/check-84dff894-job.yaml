apiVersion: batch/v1
kind: Job
metadata:
  name: release-name-rabbitmq-workers-check-84dff894
  annotations:
    helm.sh/hook: pre-install,pre-upgrade
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
    helm.sh/hook-output-log-policy: hook-failed
  labels:
    app.kubernetes.io/component: code-check
    app.kubernetes.io/instance: release-name
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: rabbitmq-workers
    app.kubernetes.io/part-of: rabbitmq-workers
    app.kubernetes.io/version: '<appVersion>'
    helm.sh/chart: rabbitmq-workers-0.0.0
spec:
  activeDeadlineSeconds: 1800
  backoffLimit: 0
  template:
    metadata:
      annotations:
        linkerd.io/inject: disabled
      labels:
        app.kubernetes.io/component: code-check
        app.kubernetes.io/instance: release-name
        app.kubernetes.io/name: rabbitmq-workers
        sidecar.istio.io/inject: 'false'
    spec:
      automountServiceAccountToken: false
      containers:
        - name: invoices
          command:
            - python3
            - '-I'
            - -c
            - |
              """Reports the syntax errors of the Python files in a folder. The code check runs it with -c."""

              import sys
              from pathlib import Path

              folder = Path(sys.argv[1])
              # Kubernetes keeps a volume's files in ..data, and links to them.
              if (folder / "..data").exists():
                  folder = (folder / "..data").resolve()
              errors = []
              for file in sorted(folder.rglob("*.py")):
                  path = file.relative_to(folder)
                  try:
                      compile(file.read_bytes(), path, "exec")
                  except SyntaxError as error:
                      errors.append(f"{path}:{error.lineno or 1}: {type(error).__name__}: {error.msg}")
                  except ValueError as error:
                      errors.append(f"{path}: {error}")
              if errors:
                  sys.exit("\n".join([*errors, "correct the code, or set worker.checkCode to false"]))
            - /code
          env:
            - name: PYTHONPATH
              value: /code:/app
          image: docker.io/library/python:3.13-slim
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
            - name: code
              mountPath: /code
      enableServiceLinks: false
      restartPolicy: Never
      securityContext:
        runAsGroup: 10001
        runAsNonRoot: true
        runAsUser: 10001
        seccompProfile:
          type: RuntimeDefault
      serviceAccountName: default
      terminationGracePeriodSeconds: 5
      volumes:
        - name: code
          configMap:
            name: release-name-rabbitmq-workers-check-84dff894
            items:
              - key: 74a11579-invoices.py
                path: invoices.py
  ttlSecondsAfterFinished: 3600
