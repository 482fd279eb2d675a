{{- if .Values.checkpoints.enabled }}
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  name: {{ .Release.Name }}-checkpoints
  labels: {{ include "seikan.labels" . }}
  annotations: {helm.sh/resource-policy: keep}
spec:
  accessModes: [ReadWriteMany]
  {{- include "seikan.storage" .Values.checkpoints | nindent 2 }}
{{- else if and (gt (int .Values.replicas) 1) (not (dig "seatunnel" "engine" "checkpoint" "storage" "" .Values.settings)) }}
{{- fail "the nodes need shared checkpoint storage: set checkpoints.enabled, or seatunnel.engine.checkpoint.storage in settings" }}
{{- end }}
