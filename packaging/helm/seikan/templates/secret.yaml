{{- if not .Values.clusterKeySecret }}
{{- $existing := lookup "v1" "Secret" .Release.Namespace (printf "%s-key" .Release.Name) }}
apiVersion: v1
kind: Secret
metadata:
  name: {{ .Release.Name }}-key
  labels: {{ include "seikan.labels" . }}
  annotations: {helm.sh/resource-policy: keep}
data:
  key: {{ dig "data" "key" (randBytes 32 | sha256sum | b64enc) $existing }}
{{- end }}
