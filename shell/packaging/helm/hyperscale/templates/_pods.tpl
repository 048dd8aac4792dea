{{/* What the pods of all roles share. Each template takes the chart's context with 'role' added. */}}

{{- define "hyperscale.image" -}}
{{- $name := .repository | default .Values.image.repository }}
{{- if regexMatch "[:@][^/]*$" $name }}{{ fail (print "the repository " $name " has a tag; use image.tag for it") }}{{ end -}}
{{ $name }}:{{ .Values.image.tag | default .Chart.AppVersion }}
{{- end }}

{{- define "hyperscale.restricted" -}}
runAsNonRoot: true
runAsUser: 1654
runAsGroup: 1654
allowPrivilegeEscalation: false
readOnlyRootFilesystem: true
capabilities: { drop: [ALL] }
seccompProfile: { type: RuntimeDefault }
{{- end }}

{{/* The fields of a pod: 'spec' is ours, and 'pod' is the user's. */}}
{{- define "hyperscale.pod" -}}
{{- $spec := dict "enableServiceLinks" false "automountServiceAccountToken" false }}
{{- with .Values.image.pullSecrets }}{{ $_ := set $spec "imagePullSecrets" . }}{{ end }}
{{- $temporary := dict "name" "tmp" "emptyDir" dict }}
{{- $volumes := concat (.spec.volumes | default list) (.pod.volumes | default list) (list $temporary) }}
{{- mergeOverwrite $spec (deepCopy .spec) (deepCopy .pod) (dict "volumes" $volumes) | toYaml }}
{{- end }}

{{/* Services and the hook find pods by our label, so none of the user's replaces it. */}}
{{- define "hyperscale.podLabels" -}}
{{- $own := omit ((get .Values (print .role "s")).podLabels | default dict) "hyperscale" -}}
{ hyperscale: {{ .role }}{{ range $name, $value := $own }}, {{ quote $name }}: {{ quote $value }}{{ end }} }
{{- end }}

{{- define "hyperscale.env" -}}
- { name: POD, valueFrom: { fieldRef: { fieldPath: metadata.name } } }
- { name: HYPERSCALE_LOG_FORMAT, value: {{ .Values.logFormat }} }
{{- with (get .Values (print .role "s")).env }}
{{ toYaml . }}
{{- end }}
{{- end }}

{{- define "hyperscale.mounts" -}}
- { name: tmp, mountPath: /tmp }
{{- with (get .Values (print .role "s")).volumeMounts }}
{{ toYaml . }}
{{- end }}
{{- end }}

{{- define "hyperscale.probes" -}}
# A node may wait hours for the repair of its disk.
startupProbe:
  httpGet: { path: /livez, port: api, scheme: HTTPS }
  periodSeconds: 2
  timeoutSeconds: 5
  failureThreshold: 43200
livenessProbe:
  httpGet: { path: /livez, port: api, scheme: HTTPS }
  timeoutSeconds: 5
  failureThreshold: 6
readinessProbe:
  httpGet: { path: /readyz, port: api, scheme: HTTPS }
  periodSeconds: 2
  timeoutSeconds: 5
  {{- if ne .role "worker" }}
  # The pause between two pods of an upgrade. Some versions of Kubernetes ignore minReadySeconds.
  initialDelaySeconds: {{ .Values.settleSeconds }}
  {{- end }}
{{- end }}
