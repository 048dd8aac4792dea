{{- with (include "hyperscale.datacenter" . | fromJson).managers -}}
{{ include "hyperscale.replicas" (merge (dict "role" "manager" "bundle" .) $) }}
{{- end }}
