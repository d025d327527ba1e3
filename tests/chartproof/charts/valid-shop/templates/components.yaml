{{- range $component, $settings := .Values.components }}
{{- $about := dict "root" $ "component" $component }}
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: {{ include "shop.name" $about }}
  labels:
    helm.sh/chart: {{ $.Chart.Name }}-{{ $.Chart.Version }}
    {{- include "shop.labels" $about | nindent 4 }}
spec:
  selector:
    matchLabels:
      {{- include "shop.labels" $about | nindent 6 }}
  template:
    metadata:
      labels:
        {{- include "shop.labels" $about | nindent 8 }}
        helm.sh/chart: {{ $.Chart.Name }}-{{ $.Chart.Version }}
    spec:
      serviceAccountName: {{ $.Release.Name }}-runner
      imagePullSecrets:
        - name: {{ $.Release.Name }}-registry
      initContainers:
        - name: wait
          image: tools:1
          command: [sh, -c, "until nc -z {{ $.Release.Name }}-database 5432; do sleep 1; done"]
      containers:
        - name: {{ $component }}
          image: {{ $component }}:{{ $.Chart.AppVersion }}
          args:
            - --listen=0.0.0.0:{{ $settings.port }}
            - --cache
            - redis://{{ $.Release.Name }}-cache/0
          ports:
            - name: web
              containerPort: {{ $settings.port }}
            - name: telemetry
              containerPort: 9464
          envFrom:
            - prefix: SHOP_
              configMapRef:
                name: {{ $.Release.Name }}-settings
          env:
            - name: UPSTREAM
              value: {{ include "shop.name" (dict "root" $ "component" $settings.upstream) }}
            {{- include "shop.databaseEnv" $ | nindent 12 }}
          readinessProbe:
            httpGet:
              path: /ready
              port: web
          livenessProbe:
            grpc:
              port: {{ $settings.port }}
          volumeMounts:
            - name: settings
              mountPath: /etc/shop/proxy.conf
              subPath: proxy.conf
            - name: credentials
              mountPath: /run/credentials
      volumes:
        - name: settings
          configMap:
            name: {{ $.Release.Name }}-settings
        - name: credentials
          projected:
            sources:
              - serviceAccountToken:
                  path: token
              - secret:
                  name: {{ $.Release.Name }}-database
                  items:
                    - key: username
                      path: database/username
              - configMap:
                  name: kube-root-ca.crt
---
apiVersion: v1
kind: Service
metadata:
  name: {{ include "shop.name" $about }}
  labels:
    {{- include "shop.labels" $about | nindent 4 }}
spec:
  selector:
    {{- include "shop.labels" $about | nindent 4 }}
  ports:
    - name: http
      port: {{ $settings.port }}
      targetPort: web
    - name: telemetry
      port: 9464
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: {{ include "shop.name" $about }}
spec:
  maxUnavailable: 1
  selector:
    matchExpressions:
      - key: app.kubernetes.io/component
        operator: In
        values: [{{ $component }}]
{{- end }}
