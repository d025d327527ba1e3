apiVersion: batch/v1
kind: Job
metadata:
  name: release-name-rabbitmq-workers-upgrade-guard
  annotations:
    helm.sh/hook: pre-upgrade
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
    helm.sh/hook-output-log-policy: hook-failed
  labels:
    app.kubernetes.io/component: upgrade-guard
    app.kubernetes.io/instance: release-name
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: rabbitmq-workers
    app.kubernetes.io/part-of: rabbitmq-workers
    app.kubernetes.io/version: '4.3.6'
    helm.sh/chart: rabbitmq-workers-0.2.0
spec:
  activeDeadlineSeconds: 300
  backoffLimit: 0
  template:
    metadata:
      labels:
        app.kubernetes.io/component: upgrade-guard
        app.kubernetes.io/instance: release-name
        app.kubernetes.io/name: rabbitmq-workers
    spec:
      automountServiceAccountToken: false
      containers:
        - name: guard
          command:
            - workers
            - check-upgrade
            - --management
            - http://release-name-rabbitmq-workers-broker:15672
            - --credentials-dir
            - /run/secrets/rabbitmq
            - --username
            - admin
            - --version
            - '4.3.6'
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
        - name: login
          secret:
            items:
              - key: username
                path: username
              - key: password
                path: password
            optional: true
            secretName: release-name-rabbitmq-workers-broker
