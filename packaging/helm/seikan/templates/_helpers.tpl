{{- define "seikan.labels" -}}
{app.kubernetes.io/name: seikan, app.kubernetes.io/instance: {{ .Release.Name | quote }}}
{{- end }}

{{/* Every pod is listed, so that a new cluster waits for all of them and cannot form twice. */}}
{{- define "seikan.members" -}}
{{- range $i := until (int .Values.replicas) -}}
{{ if $i }},{{ end }}{{ $.Release.Name }}-{{ $i }}.{{ $.Release.Name }}-nodes.{{ $.Release.Namespace }}.svc.{{ $.Values.clusterDomain }}
{{- end }}
{{- end }}

{{- define "seikan.storage" -}}
resources: {requests: {storage: {{ .size }}}}
{{- with .storageClass }}
storageClassName: {{ . | quote }}
{{- end }}
{{- end }}
