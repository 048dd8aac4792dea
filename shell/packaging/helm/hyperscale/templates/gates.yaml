{{- with .Values.bundles.gates -}}
{{ include "hyperscale.replicas" (merge (dict "role" "gate" "bundle" .) $) }}
---
apiVersion: v1
kind: Service
metadata:
  name: api
  labels: { hyperscale: gate }
  annotations: {{ toJson $.Values.api.annotations }}
spec:
  type: {{ $.Values.api.type }}
  selector: { hyperscale: gate }
  ports:
    - { name: api, port: 8400 }
{{- end }}
