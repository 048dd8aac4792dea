{{- if (.Values.monitoring).enabled }}
{{- $own := .Values.monitoring }}
{{- /* No certificate has the address of a pod, so each role is checked by a name that all its pods have. */}}
{{- $names := dict "gate" "localhost" "manager" "node.hyperscale.invalid" "worker" "joined.hyperscale.invalid" }}
{{- range $role, $name := $names }}
---
apiVersion: monitoring.coreos.com/v1
kind: PodMonitor
metadata: { name: {{ $role }}s, labels: {{ toJson $own.labels }} }
spec:
  selector: { matchLabels: { hyperscale: {{ $role }} } }
  podMetricsEndpoints:
    - port: api
      scheme: https
      interval: 15s
      honorLabels: true
      tlsConfig:
        serverName: {{ $name }}
        ca: { secret: { name: {{ quote $own.secret }}, key: {{ eq $role "worker" | ternary "workers.crt" "ca.crt" }} } }
      {{- if ne $role "worker" }}
      authorization: { credentials: { name: {{ quote $own.secret }}, key: token } }
      {{- end }}
{{- end }}
{{- if .Values.bundles.gates }}
---
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata: { name: hyperscale, labels: {{ toJson $own.labels }} }
spec: {{- .Files.Get "alerts.yml" | fromYaml | toYaml | nindent 2 }}
{{- end }}
{{- end }}
