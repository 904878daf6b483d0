{{- /* The rules that values.schema.json cannot express with a helpful message. */}}
{{- if not (or .Values.auth.usersSecret .Values.auth.none) }}
  {{- fail "Without users, every pod could read and delete everything. Set auth.usersSecret, or auth.none=true." }}
{{- end }}
{{- if and .Values.auth.usersSecret (not .Values.tls.secret) }}
  {{- fail "auth.usersSecret requires tls.secret, because passwords must not be sent in plaintext." }}
{{- end }}
{{- if and (.Values.serviceAccount).annotations (not .Values.serviceAccount.create) }}
  {{- fail "serviceAccount.annotations requires serviceAccount.create=true. Annotate an existing account yourself." }}
{{- end }}
{{- with .Values.external }}
  {{- if and .enabled (not $.Values.auth.usersSecret) (not .allowUnauthenticated) }}
    {{- fail "external.enabled would expose the brokers without authentication. Set auth.usersSecret, or external.allowUnauthenticated=true." }}
  {{- end }}
  {{- if and .enabled (eq .type "LoadBalancer") (not .domain) }}
    {{- fail "Load balancers require external.domain, because each broker advertises POD.DOMAIN to its clients." }}
  {{- end }}
{{- end }}
{{- $replicas := int .Values.replicas }}
{{- with lookup "apps/v1" "StatefulSet" .Release.Namespace (include "flotilla.name" .) }}
  {{- if and (lt $replicas (int .spec.replicas)) (ne $replicas (int $.Values.shrinkTo)) }}
    {{- fail (printf "Lowering replicas from %d to %d would stop brokers that may hold data. First run \"flotilla broker remove ID\" for the brokers of the last pods, then add --set shrinkTo=%d." (int .spec.replicas) $replicas $replicas) }}
  {{- end }}
{{- end }}
{{- /* The message suggests 0, because with --reuse-values Helm still renders a value that is set to null. */}}
{{- if and .Values.shrinkTo (ne $replicas (int .Values.shrinkTo)) }}
  {{- fail "shrinkTo must equal replicas. If it is left over from an earlier upgrade, add --set shrinkTo=0." }}
{{- end }}
