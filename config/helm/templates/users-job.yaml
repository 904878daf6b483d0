{{- if and .Values.auth.usersSecret (not .Values.maintenance) }}
{{- $name := include "flotilla.name" . }}
# Creates the users of the Secret, or sets their passwords, after each install and upgrade. It removes no users.
apiVersion: batch/v1
kind: Job
metadata:
  name: {{ $name }}-users
  labels: {{- include "flotilla.labels" . | nindent 4 }}
  annotations:
    helm.sh/hook: post-install,post-upgrade
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
spec:
  activeDeadlineSeconds: 900
  template:
    metadata:
      labels: {{- include "flotilla.labels" . | nindent 8 }}
    spec:
      {{- include "flotilla.pod" . | nindent 6 }}
      restartPolicy: Never
      containers:
        - name: users
          {{- include "flotilla.container" . | nindent 10 }}
          command:
            - sh
            - -euc
            - |
              # The brokers may be starting or restarting.
              retry() { until "$@"; do sleep 3; done; }
              for file in /etc/flotilla-users/*; do
                retry flotilla user add --yes --new-password-file "$file" -- "${file##*/}"
              done
              {{- if .Values.monitoring.podMonitor }}
              retry flotilla acl add {{ squote .Values.monitoring.user }} describe cluster
              {{- end }}
          env:
            {{- include "flotilla.cliEnv" (list . (printf "%s-0.%s" $name (include "flotilla.domain" .))) | nindent 12 }}
          resources:
            requests: { cpu: 100m, memory: 128Mi }
          volumeMounts:
            - { name: tls, mountPath: /etc/flotilla-tls, readOnly: true }
            - { name: users, mountPath: /etc/flotilla-users, readOnly: true }
      volumes:
        - name: tls
          secret: { secretName: {{ quote .Values.tls.secret }}, defaultMode: 288 }
        - name: users
          secret: { secretName: {{ quote .Values.auth.usersSecret }}, defaultMode: 288 }
{{- end }}
