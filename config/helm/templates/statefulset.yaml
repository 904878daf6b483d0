{{- $name := include "flotilla.name" . }}
{{- $host := printf "$(POD_NAME).%s" (include "flotilla.domain" .) }}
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
      labels: {{- include "flotilla.brokerLabels" . | nindent 8 }}
      annotations:
        checksum/config: {{ print (include "flotilla.settings" .) (include "flotilla.start" .) | sha256sum }}
        {{- with .Values.podAnnotations }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
    spec:
      {{- include "flotilla.pod" . | nindent 6 }}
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
          {{- /* After "helm upgrade --reuse-values" from an older chart, there is no "backup". */}}
          {{- with (.Values.backup).secret }}
          envFrom:
            - secretRef: { name: {{ quote . }} }
          {{- end }}
          env:
            - name: POD_NAME
              valueFrom: { fieldRef: { fieldPath: metadata.name } }
            - name: HOST_IP
              valueFrom: { fieldRef: { fieldPath: status.hostIP } }
            # Kubernetes 1.35 and later copy this label from the node. Without it, the broker has no rack.
            - name: ZONE
              valueFrom: { fieldRef: { fieldPath: "metadata.labels['topology.kubernetes.io/zone']" } }
            - name: FLOTILLA_CONFIG_ADVERTISED_HOST
              value: {{ $host }}
            # The broker creates this subdirectory for its own user only. The root of a volume is often world-readable.
            - name: FLOTILLA_CONFIG_DATA_DIR
              value: /var/lib/flotilla/data
            {{- if dig "limits" "memory" "" (.Values.resources | default dict) }}
            - name: MEMORY_LIMIT_MIB
              valueFrom: { resourceFieldRef: { resource: limits.memory, divisor: 1Mi } }
            {{- end }}
            {{- with .Values.clusterId }}
            - name: FLOTILLA_CLUSTER_ID
              value: {{ . | quote }}
            {{- end }}
            {{- include "flotilla.cliEnv" (list . $host) | nindent 12 }}
            {{- with .Values.extraEnv }}
            {{- toYaml . | nindent 12 }}
            {{- end }}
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
          volumeMounts:
            - { name: data, mountPath: /var/lib/flotilla }
            - { name: config, mountPath: /etc/flotilla, readOnly: true }
            {{- if .Values.tls.secret }}
            - { name: tls, mountPath: /etc/flotilla-tls, readOnly: true }
            {{- end }}
            {{- with .Values.extraVolumeMounts }}
            {{- toYaml . | nindent 12 }}
            {{- end }}
      volumes:
        - name: config
          configMap: { name: {{ $name }} }
        {{- with .Values.tls.secret }}
        - name: tls
          secret: { secretName: {{ . | quote }}, defaultMode: 288 }
        {{- end }}
        {{- with .Values.extraVolumes }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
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
