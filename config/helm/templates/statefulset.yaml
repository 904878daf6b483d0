{{- $name := include "flotilla.name" . }}
{{- $scheme := .Values.tls.secret | empty | ternary "HTTP" "HTTPS" }}
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: {{ $name }}
  labels: {{- include "flotilla.labels" . | nindent 4 }}
spec:
  serviceName: {{ $name }}-brokers
  replicas: {{ int .Values.replicas }}
  # No broker becomes ready without the others, so they must start together.
  podManagementPolicy: Parallel
  selector:
    matchLabels: {{- include "flotilla.brokerLabels" . | nindent 6 }}
  template:
    metadata:
      {{- /* The chart's own labels win, because the selectors depend on them. */}}
      labels: {{- merge (include "flotilla.brokerLabels" . | fromYaml) (.Values.podLabels | default dict) | toYaml | nindent 8 }}
      annotations:
        {{- include "flotilla.files" . | nindent 8 }}
        {{- with .Values.podAnnotations }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
    spec:
      {{- include "flotilla.pod" . | nindent 6 }}
      {{- with include "flotilla.serviceAccount" . }}
      serviceAccountName: {{ quote . }}
      {{- end }}
      terminationGracePeriodSeconds: 30
      {{- with .Values.priorityClassName }}
      priorityClassName: {{ . | quote }}
      {{- end }}
      topologySpreadConstraints:
        {{- range $key, $policy := dict "topology.kubernetes.io/zone" .Values.spread.zones "kubernetes.io/hostname" .Values.spread.nodes }}
        - topologyKey: {{ $key }}
          maxSkew: 1
          whenUnsatisfiable: {{ $policy }}
          labelSelector:
            matchLabels: {{- include "flotilla.brokerLabels" $ | nindent 14 }}
        {{- end }}
      containers:
        - name: broker
          {{- include "flotilla.container" . | nindent 10 }}
          {{- if .Values.maintenance }}
          # Process 1 ignores SIGTERM unless it has a handler.
          command: [sh, -c, 'trap "exit 0" TERM; while :; do sleep 3600 & wait; done']
          {{- else }}
          command: [sh, /etc/flotilla/start.sh]
          {{- end }}
          {{- include "flotilla.envFrom" . | nindent 10 }}
          env:
            - name: POD_NAME
              valueFrom: { fieldRef: { fieldPath: metadata.name } }
            {{- include "flotilla.brokerEnv" . | nindent 12 }}
          ports:
            - { name: peer, containerPort: 9090 }
            - { name: kafka, containerPort: 9092 }
            - { name: http, containerPort: 8080 }
            {{- if .Values.external.enabled }}
            - { name: kafka-external, containerPort: 9094 }
            - { name: http-external, containerPort: 8081 }
            {{- end }}
          {{- if not .Values.maintenance }}
          # Recovery after a crash may take long on a large volume.
          startupProbe:
            httpGet: { path: /livez, port: http, scheme: {{ $scheme }} }
            periodSeconds: 2
            timeoutSeconds: 5
            failureThreshold: 900
          livenessProbe:
            httpGet: { path: /livez, port: http, scheme: {{ $scheme }} }
            periodSeconds: 10
            timeoutSeconds: 5
            failureThreshold: 6
          readinessProbe:
            httpGet: { path: /readyz/broker, port: http, scheme: {{ $scheme }} }
            periodSeconds: 2
            timeoutSeconds: 5
          {{- end }}
          resources: {{- toYaml .Values.resources | nindent 12 }}
          volumeMounts: {{- include "flotilla.mounts" . | nindent 12 }}
      volumes:
        - name: config
          projected:
            sources:
              - {{- include "flotilla.annotationFiles" (list "broker.yaml" "start.sh") | nindent 16 }}
              - configMap: { name: {{ $name }}, items: [{ key: seeds, path: seeds }] }
        {{- include "flotilla.volumes" . | nindent 8 }}
  volumeClaimTemplates:
    - apiVersion: v1
      kind: PersistentVolumeClaim
      metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        {{- with .Values.storage.className }}
        storageClassName: {{ . | quote }}
        {{- end }}
        resources:
          requests:
            storage: {{ .Values.storage.size }}
