{{- $old := lookup "v1" "Secret" .Release.Namespace "kept" }}
apiVersion: v1
kind: Secret
metadata:
  name: kept
stringData:
  password: {{ dig "data" "password" "new" $old }}
