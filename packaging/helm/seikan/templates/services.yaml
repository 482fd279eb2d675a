apiVersion: v1
kind: Service
metadata:
  name: {{ .Release.Name }}-nodes
  labels: {{ include "seikan.labels" . }}
spec:
  clusterIP: None
  # Nodes must find each other before they can become ready.
  publishNotReadyAddresses: true
  selector: {{ include "seikan.labels" . }}
  ports:
    - {name: node, port: 5801}
---
apiVersion: v1
kind: Service
metadata:
  name: {{ .Release.Name }}
  labels: {{ include "seikan.labels" . }}
spec:
  selector: {{ include "seikan.labels" . }}
  ports:
    - {name: http, port: 8080}
