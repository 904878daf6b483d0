{{- $name := include "flotilla.name" . }}
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ $name }}
  labels: {{- include "flotilla.labels" . | nindent 4 }}
data:
  # Every pod is a seed, so a cluster is founded only if all volumes are empty.
  seeds: {{ include "flotilla.seeds" . | quote }}
  # Only pods of an earlier chart read these two, until the rollout has replaced them.
  broker.yaml: |
    {{- include "flotilla.settings" . | nindent 4 }}
  start.sh: |
    {{- include "flotilla.start" . | nindent 4 }}
