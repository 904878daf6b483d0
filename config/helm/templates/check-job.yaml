{{- if not .Values.maintenance }}
{{- $name := include "flotilla.name" . }}
{{- $checksHealth := not .Values.skipHealthCheck }}
{{- with lookup "apps/v1" "StatefulSet" .Release.Namespace $name }}
  {{- /* Pods in maintenance mode have no probes, and no broker to ask. */}}
  {{- $checksHealth = and $checksHealth (first .spec.template.spec.containers).readinessProbe }}
{{- end }}
# Rejects an upgrade if the new settings are invalid or the cluster is unhealthy. Kubernetes would
# restart a broker even while another one is down, because rollouts ignore the disruption budget.
apiVersion: batch/v1
kind: Job
metadata:
  name: {{ $name }}-check
  labels: {{- include "flotilla.labels" . | nindent 4 }}
  annotations:
    helm.sh/hook: pre-upgrade
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
spec:
  backoffLimit: 0
  activeDeadlineSeconds: 600
  template:
    metadata:
      labels: {{- include "flotilla.labels" . | nindent 8 }}
      annotations:
        flotilla/seeds: {{ include "flotilla.seeds" . | quote }}
        {{- include "flotilla.files" . | nindent 8 }}
    spec:
      {{- include "flotilla.pod" . | nindent 6 }}
      restartPolicy: Never
      containers:
        - name: check
          {{- include "flotilla.container" . | nindent 10 }}
          command:
            - sh
            - -euc
            - |
              sh /etc/flotilla/start.sh check-config
              {{- if $checksHealth }}
              # A partition counts as under-replicated for a moment after its leader has moved.
              is_healthy() {
                for pause in 0 1 3; do
                  sleep "$pause"
                  report=$(flotilla cluster health 2>&1) && code=0 && break
                  code=1
                done
                printf '%s\n' "$report"
                return "$code"
              }
              # Argo CD also runs this hook before the first installation.
              if ! getent hosts {{ include "flotilla.domain" . }} > /dev/null; then
                echo 'There are no brokers to check.'
              elif ! is_healthy; then
                echo 'To upgrade an unhealthy cluster, set skipHealthCheck=true.'
                exit 1
              fi
              {{- end }}
          {{- include "flotilla.envFrom" . | nindent 10 }}
          env:
            - name: POD_NAME
              value: {{ $name }}-0
            {{- include "flotilla.brokerEnv" . | nindent 12 }}
          resources:
            requests: { cpu: 100m, memory: 128Mi }
          volumeMounts: {{- include "flotilla.mounts" . | nindent 12 }}
      volumes:
        - name: data
          emptyDir: {}
        - name: config
          projected:
            sources:
              - {{- include "flotilla.annotationFiles" (list "broker.yaml" "start.sh" "seeds") | nindent 16 }}
        {{- include "flotilla.volumes" . | nindent 8 }}
{{- end }}
