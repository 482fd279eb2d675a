apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: {{ .Release.Name }}
  labels: {{ include "seikan.labels" . }}
spec:
  serviceName: {{ .Release.Name }}-nodes
  replicas: {{ .Values.replicas }}
  # No pod becomes ready without a majority, so they must start together.
  podManagementPolicy: Parallel
  selector:
    matchLabels: {{ include "seikan.labels" . }}
  template:
    metadata:
      labels: {{ include "seikan.labels" . }}
    spec:
      automountServiceAccountToken: false
      enableServiceLinks: false
      terminationGracePeriodSeconds: 60
      imagePullSecrets: {{ toJson .Values.image.pullSecrets }}
      nodeSelector: {{ toJson .Values.nodeSelector }}
      tolerations: {{ toJson .Values.tolerations }}
      topologySpreadConstraints:
        - maxSkew: 1
          topologyKey: kubernetes.io/hostname
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels: {{ include "seikan.labels" . }}
      securityContext:
        runAsNonRoot: true
        fsGroup: 10001
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile: {type: RuntimeDefault}
      containers:
        - name: seikan
          image: {{ required "set image.repository to the repository that has your Seikan image" .Values.image.repository }}:{{ .Values.image.tag | default .Chart.AppVersion }}
          env:
            - {name: SEIKAN_MEMBERS, value: {{ include "seikan.members" . | quote }}}
            - {name: SEIKAN_CLUSTER_KEY_FILE, value: /etc/seikan/key}
            - {name: SEIKAN_SETTINGS, value: {{ toJson .Values.settings | quote }}}
            {{- range .Values.env }}
            - {{ toJson . }}
            {{- end }}
          envFrom: {{ toJson .Values.envFrom }}
          ports:
            - {name: node, containerPort: 5801}
            - {name: http, containerPort: 8080}
          startupProbe:
            httpGet: {path: /-/live, port: 8080}
            periodSeconds: 2
            failureThreshold: 300
          livenessProbe:
            httpGet: {path: /-/live, port: 8080}
            timeoutSeconds: 5
            failureThreshold: 6
          readinessProbe:
            # A drain survives a restart, and must not block a rolling update.
            httpGet: {path: "/-/ready?drained=ok", port: 8080}
            periodSeconds: 5
            timeoutSeconds: 5
          resources: {{ toJson .Values.resources }}
          securityContext:
            readOnlyRootFilesystem: true
            allowPrivilegeEscalation: false
            capabilities: {drop: [ALL]}
          volumeMounts:
            - {name: state, mountPath: /var/lib/seikan}
            - {name: key, mountPath: /etc/seikan, readOnly: true}
            - {name: tmp, mountPath: /tmp}
            {{- if .Values.checkpoints.enabled }}
            - {name: checkpoints, mountPath: /var/lib/seikan/checkpoint}
            {{- end }}
            {{- range .Values.volumeMounts }}
            - {{ toJson . }}
            {{- end }}
      volumes:
        - name: key
          secret: {secretName: {{ .Values.clusterKeySecret | default (printf "%s-key" .Release.Name) }}, defaultMode: 0440}
        - {name: tmp, emptyDir: {}}
        {{- if .Values.checkpoints.enabled }}
        - name: checkpoints
          persistentVolumeClaim: {claimName: {{ .Release.Name }}-checkpoints}
        {{- end }}
        {{- range .Values.volumes }}
        - {{ toJson . }}
        {{- end }}
  volumeClaimTemplates:
    - metadata: {name: state}
      spec:
        accessModes: [ReadWriteOnce]
        {{- include "seikan.storage" .Values.state | nindent 8 }}
