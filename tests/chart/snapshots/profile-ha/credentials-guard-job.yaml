apiVersion: batch/v1
kind: Job
metadata:
  name: release-name-rabbitmq-workers-credentials-guard
  annotations:
    helm.sh/hook: pre-upgrade
    helm.sh/hook-delete-policy: before-hook-creation
    helm.sh/hook-weight: '-10'
  labels:
    app.kubernetes.io/component: credentials-guard
    app.kubernetes.io/instance: release-name
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: rabbitmq-workers
    app.kubernetes.io/part-of: rabbitmq-workers
    app.kubernetes.io/version: '<appVersion>'
    helm.sh/chart: rabbitmq-workers-0.0.0
  namespace: default
spec:
  activeDeadlineSeconds: 300
  backoffLimit: 0
  template:
    metadata:
      annotations:
        config.alpha.linkerd.io/proxy-enable-native-sidecar: 'true'
        sidecar.istio.io/nativeSidecar: 'true'
      labels:
        app.kubernetes.io/component: credentials-guard
        app.kubernetes.io/instance: release-name
        app.kubernetes.io/name: rabbitmq-workers
    spec:
      automountServiceAccountToken: false
      containers:
        - name: credentials-guard
          command:
            - python3
            - -c
            - |
              import os, sys
              print("Refused: the chart generates credentials at every render, and only Helm can keep the first ones.")
              print("If the values have lost an existingSecret, put it back. Otherwise run these commands:\n")
              print("kubectl --namespace default annotate --overwrite secret release-name-rabbitmq-workers-broker-ca \\\n  argocd.argoproj.io/sync-options=Prune=false,Delete=false argocd.argoproj.io/compare-options=IgnoreExtraneous\n" if "LIVE_0" in os.environ else "(set -e; cd \"$(mktemp -d)\"; trap 'rm -r \"$PWD\"' EXIT\n  openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -noenc -days 3650 -keyout tls.key -out tls.crt -subj /CN=release-name-rabbitmq-workers-broker-ca -addext keyUsage=critical,keyCertSign\n  kubectl --namespace default create secret tls release-name-rabbitmq-workers-broker-ca --cert=tls.crt --key=tls.key)\n", end="")
              print("kubectl --namespace default annotate --overwrite secret release-name-rabbitmq-workers-broker-tls \\\n  argocd.argoproj.io/sync-options=Prune=false,Delete=false argocd.argoproj.io/compare-options=IgnoreExtraneous\n" if "LIVE_1" in os.environ else "(set -e; cd \"$(mktemp -d)\"; trap 'rm -r \"$PWD\"' EXIT\n  for part in crt key; do kubectl --namespace default get secret release-name-rabbitmq-workers-broker-ca -o \"jsonpath={.data.tls\\.$part}\" | base64 -d \u003e ca.$part; done\n  openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -noenc -days 3650 -keyout tls.key -out tls.crt -subj /CN=release-name-rabbitmq-workers-broker -CA ca.crt -CAkey ca.key \\\n    -addext basicConstraints=critical,CA:FALSE -addext extendedKeyUsage=serverAuth,clientAuth -addext 'subjectAltName=DNS:release-name-rabbitmq-workers-broker,DNS:release-name-rabbitmq-workers-broker.default,DNS:release-name-rabbitmq-workers-broker.default.svc,DNS:release-name-rabbitmq-workers-broker.default.svc.cluster.local,DNS:*.release-name-rabbitmq-workers-broker-nodes.default.svc.cluster.local'\n  kubectl --namespace default create secret generic release-name-rabbitmq-workers-broker-tls --from-file=tls.crt --from-file=tls.key --from-file=ca.crt)\n", end="")
              print("\nThen add these values:\n\n" + "broker:\n  tls:\n    existingSecret: release-name-rabbitmq-workers-broker-tls\n    source: existingSecret")
              print("\nSee docs/chart/gitops.md#credentials")
              sys.exit(1)
          env:
            - name: LIVE_0
              valueFrom:
                secretKeyRef:
                  name: release-name-rabbitmq-workers-broker-ca
                  key: tls.crt
                  optional: true
            - name: LIVE_1
              valueFrom:
                secretKeyRef:
                  name: release-name-rabbitmq-workers-broker-tls
                  key: tls.crt
                  optional: true
          image: docker.io/library/python:3.13-slim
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
      enableServiceLinks: false
      restartPolicy: Never
      securityContext:
        fsGroup: 999
        fsGroupChangePolicy: OnRootMismatch
        runAsGroup: 999
        runAsNonRoot: true
        runAsUser: 999
        seccompProfile:
          type: RuntimeDefault
      serviceAccountName: default
      terminationGracePeriodSeconds: 5
  ttlSecondsAfterFinished: 86400
