{{/* Truncated to leave room for suffixes such as "-255-external" and the revision hash. */}}
{{- define "flotilla.name" -}}
{{- contains "flotilla" .Release.Name | ternary .Release.Name (printf "%s-flotilla" .Release.Name) | trunc 45 | trimSuffix "-" -}}
{{- end }}

{{/* Each broker's host name is POD.DOMAIN. */}}
{{- define "flotilla.domain" -}}
{{ include "flotilla.name" . }}-brokers.{{ .Release.Namespace }}.svc.{{ .Values.clusterDomain }}
{{- end }}

{{- define "flotilla.labels" -}}
app.kubernetes.io/name: flotilla
app.kubernetes.io/instance: {{ .Release.Name | quote }}
{{- end }}

{{- define "flotilla.brokerLabels" -}}
{{ include "flotilla.labels" . }}
app.kubernetes.io/component: broker
{{- end }}

{{/* The part of a pod spec that the brokers and the Jobs share. It satisfies the "restricted" policy. */}}
{{- define "flotilla.pod" -}}
automountServiceAccountToken: false
# Service links would define variables that start with FLOTILLA_.
enableServiceLinks: false
securityContext:
  runAsNonRoot: true
  runAsUser: 1000
  runAsGroup: 1000
  fsGroup: 1000
  fsGroupChangePolicy: OnRootMismatch
  seccompProfile:
    type: RuntimeDefault
{{- with .Values.image.pullSecrets }}
imagePullSecrets:
  {{- range . }}
  - name: {{ . | quote }}
  {{- end }}
{{- end }}
{{- with .Values.nodeSelector }}
nodeSelector: {{- toYaml . | nindent 2 }}
{{- end }}
{{- with .Values.tolerations }}
tolerations: {{- toYaml . | nindent 2 }}
{{- end }}
{{- end }}

{{- define "flotilla.container" -}}
image: {{ printf "%s:%s" .Values.image.repository .Values.image.tag | quote }}
imagePullPolicy: {{ .Values.image.pullPolicy }}
securityContext:
  allowPrivilegeEscalation: false
  readOnlyRootFilesystem: true
  capabilities:
    drop: [ALL]
{{- end }}

{{/* The variables with which the CLI reaches the broker on a host. Takes (list $ HOST). */}}
{{- define "flotilla.cliEnv" -}}
{{- $values := (first .).Values -}}
- name: FLOTILLA_BROKERS
  value: {{ $values.tls.secret | empty | ternary "ws" "wss" }}://{{ last . }}:{{ $values.auth.usersSecret | empty | ternary 8080 8082 }}
{{- if $values.tls.secret }}
- name: FLOTILLA_CA
  value: /etc/flotilla-tls/ca.crt
{{- end }}
{{- if $values.auth.usersSecret }}
- name: FLOTILLA_CERT
  value: /etc/flotilla-tls/tls.crt
- name: FLOTILLA_KEY
  value: /etc/flotilla-tls/tls.key
{{- end }}
{{- end }}

{{/* Empty for the namespace's default account. */}}
{{- define "flotilla.serviceAccount" -}}
{{- with .Values.serviceAccount }}
  {{- if .name }}{{ .name }}{{ else if .create }}{{ include "flotilla.name" $ }}{{ end }}
{{- end }}
{{- end }}

{{- define "flotilla.seeds" -}}
{{- $seeds := list }}
{{- range until (int .Values.replicas) }}
  {{- $seeds = append $seeds (printf "%s-%d.%s:9090" (include "flotilla.name" $) . (include "flotilla.domain" $)) }}
{{- end }}
{{- join "," $seeds }}
{{- end }}

{{- define "flotilla.envFrom" -}}
{{- /* After "helm upgrade --reuse-values" from an older chart, there is no "backup". */}}
{{- with (.Values.backup).secret }}
envFrom:
  - secretRef: { name: {{ quote . }} }
{{- end }}
{{- end }}

{{/* The variables of a broker, which the check Job needs too. POD_NAME must come before them. */}}
{{- define "flotilla.brokerEnv" -}}
{{- $host := printf "$(POD_NAME).%s" (include "flotilla.domain" .) -}}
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
{{- else if dig "requests" "memory" "" (.Values.resources | default dict) }}
- name: MEMORY_REQUEST_MIB
  valueFrom: { resourceFieldRef: { resource: requests.memory, divisor: 1Mi } }
{{- end }}
{{- with .Values.clusterId }}
- name: FLOTILLA_CLUSTER_ID
  value: {{ . | quote }}
{{- end }}
{{- include "flotilla.cliEnv" (list . $host) | nindent 0 }}
{{- with .Values.extraEnv }}
{{- toYaml . | nindent 0 }}
{{- end }}
{{- end }}

{{- define "flotilla.mounts" -}}
- { name: data, mountPath: /var/lib/flotilla }
- { name: config, mountPath: /etc/flotilla, readOnly: true }
{{- if .Values.tls.secret }}
- { name: tls, mountPath: /etc/flotilla-tls, readOnly: true }
{{- end }}
{{- with .Values.extraVolumeMounts }}
{{- toYaml . | nindent 0 }}
{{- end }}
{{- end }}

{{/* The volumes other than "data" and "config". */}}
{{- define "flotilla.volumes" -}}
{{- with .Values.tls.secret }}
- name: tls
  secret: { secretName: {{ . | quote }}, defaultMode: 288 }
{{- end }}
{{- with .Values.extraVolumes }}
{{- toYaml . | nindent 0 }}
{{- end }}
{{- end }}

{{/*
A pod carries its settings as annotations, so they are part of its revision. With a shared ConfigMap,
a bad setting would also stop every old pod that restarts during the stuck rollout.
*/}}
{{- define "flotilla.files" -}}
flotilla/broker.yaml: |
  {{- include "flotilla.settings" . | nindent 2 }}
flotilla/start.sh: |
  {{- include "flotilla.start" . | nindent 2 }}
{{- end }}

{{/* Turns the annotation flotilla/NAME into the file NAME. Takes a list of names. */}}
{{- define "flotilla.annotationFiles" -}}
downwardAPI:
  items:
    {{- range . }}
    - { path: {{ . }}, fieldRef: { fieldPath: "metadata.annotations['flotilla/{{ . }}']" } }
    {{- end }}
{{- end }}

{{/* broker.yaml. It must not depend on replicas, or adding a broker would restart the others. */}}
{{- define "flotilla.settings" -}}
{{- $kafka := list "INTERNAL://:9092" }}
{{- $http := list "INTERNAL://:8080" }}
{{- $protocol := .Values.auth.usersSecret | empty | ternary "SSL" "SASL_SSL" }}
{{- $protocols := list (printf "INTERNAL:%s" $protocol) }}
{{- if .Values.external.enabled }}
  {{- $kafka = append $kafka "EXTERNAL://:9094" }}
  {{- $http = append $http "EXTERNAL://:8081" }}
  {{- $protocols = append $protocols (printf "EXTERNAL:%s" $protocol) }}
{{- end }}
{{- $settings := dict "peer.host" "0.0.0.0" "auto.balance" true }}
{{- $_ := set $settings "restart.command" (printf "kubectl describe pods --namespace %s --selector app.kubernetes.io/instance=%s" .Release.Namespace .Release.Name) }}
{{- if .Values.auth.usersSecret }}
  {{- $http = append $http "ADMIN://:8082" }}
  {{- $protocols = append $protocols "ADMIN:SSL" }}
  {{- $superUsers := list }}
  {{- range prepend .Values.auth.superUsers .Values.auth.certificateSubject }}
    {{- $superUsers = append $superUsers (printf "User:%s" .) }}
  {{- end }}
  {{- $_ = set $settings "super.users" $superUsers }}
  {{- $_ = set $settings "ssl.client.auth" "required" }}
  {{- /* Prometheus can only log in with HTTP basic authentication, which needs PLAIN. */}}
  {{- $_ = set $settings "sasl.enabled.mechanisms" (list "SCRAM-SHA-512" "SCRAM-SHA-256" "PLAIN") }}
{{- else }}
  {{- $_ = set $settings "allow.unauthenticated" true }}
{{- end }}
{{- if .Values.tls.secret }}
  {{- $_ = set $settings "ssl.certificate.location" "/etc/flotilla-tls/tls.crt" }}
  {{- $_ = set $settings "ssl.key.location" "/etc/flotilla-tls/tls.key" }}
  {{- $_ = set $settings "ssl.ca.location" "/etc/flotilla-tls/ca.crt" }}
  {{- $_ = set $settings "peer.ssl" "required" }}
  {{- $_ = set $settings "peer.ssl.names" (list (printf "*.%s" (include "flotilla.domain" .))) }}
  {{- $_ = set $settings "listener.security.protocol.map" $protocols }}
{{- end }}
{{- $_ = set $settings "listeners" $kafka }}
{{- $_ = set $settings "http.listeners" $http }}
{{- range $name, $value := .Values.config }}
  {{- $_ = set $settings $name $value }}
{{- end }}
{{- toYaml $settings }}
{{- end }}

{{/* start.sh, which sets what differs between the pods. */}}
{{- define "flotilla.start" -}}
set -eu
FLOTILLA_SEEDS=$(cat /etc/flotilla/seeds)
export FLOTILLA_SEEDS
if [ -n "${ZONE:-}" ] && ! grep -q '^broker.rack:' /etc/flotilla/broker.yaml; then
  export FLOTILLA_CONFIG_BROKER_RACK="$ZONE"
fi
{{- with .Values.external }}
{{- if .enabled }}
host={{ .domain | empty | ternary "$HOST_IP" (printf "$POD_NAME.%s" .domain) }}
{{- if eq .type "NodePort" }}
kafka_port=$(({{ int .firstNodePort }} + 2 * ${POD_NAME##*-}))
http_port=$((kafka_port + 1))
{{- else }}
kafka_port=9094
http_port=8081
{{- end }}
export FLOTILLA_CONFIG_ADVERTISED_LISTENERS="EXTERNAL://$host:$kafka_port"
export FLOTILLA_CONFIG_ADVERTISED_HTTP_LISTENERS="EXTERNAL://$host:$http_port"
{{- end }}
{{- end }}
{{- if dig "limits" "memory" "" (.Values.resources | default dict) }}
# The other half is for record buffers, which are outside the heap.
export NODE_OPTIONS="--max-old-space-size=$((MEMORY_LIMIT_MIB / 2)) ${NODE_OPTIONS:-}"
{{- else if not (hasKey (.Values.config | default dict) "memory.bytes") }}
# Without a limit, the broker would size itself from the node. It needs at least 512 MiB.
# The heap is not limited, so that stored state above the request still loads.
if [ -n "${MEMORY_REQUEST_MIB:-}" ]; then
  mib=$((MEMORY_REQUEST_MIB > 512 ? MEMORY_REQUEST_MIB : 512))
  export FLOTILLA_CONFIG_MEMORY_BYTES="${FLOTILLA_CONFIG_MEMORY_BYTES:-$((mib * 1048576))}"
fi
{{- end }}
exec flotilla broker "${1:-start}" --config /etc/flotilla/broker.yaml
{{- end }}
