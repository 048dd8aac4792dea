{{/* Gates and managers. Each template takes the chart's context with 'role' and its 'bundle' added. */}}

{{/* The bundle of the managers and workers of this release, as JSON. */}}
{{- define "hyperscale.datacenter" -}}
{{- $all := .Values.bundles.datacenters | default dict }}
{{- if gt (len $all) 1 }}
{{- fail (print "a release has one datacenter; install " (keys $all | sortAlpha | join " and ") " in different namespaces") }}
{{- end }}
{{- values $all | first | default dict | toJson }}
{{- end }}

{{- define "hyperscale.port" }}{{ eq .role "gate" | ternary 7101 7201 }}{{ end }}

{{/* Helm adds these marks itself, but the hook must not remove them. */}}
{{- define "hyperscale.marks" -}}
labels:
  hyperscale: {{ .role }}
{{- if not .Values.plainManifests }}
  app.kubernetes.io/managed-by: {{ .Release.Service }}
annotations:
  meta.helm.sh/release-name: {{ .Release.Name | quote }}
  meta.helm.sh/release-namespace: {{ .Release.Namespace | quote }}
{{- end }}
{{- end }}

{{- define "hyperscale.files" -}}
apiVersion: v1
kind: Secret
metadata:
  name: {{ .role }}s
  {{- include "hyperscale.marks" . | nindent 2 }}
data:
  {{- range $path, $text := .bundle.files }}
  {{ replace "/" "_" $path }}: {{ b64enc $text }}
  {{- end }}
{{- end }}

{{- define "hyperscale.diskPod" -}}
securityContext: { fsGroup: 1654 }
{{- with .bundle.files }}
volumes:
  - name: nodes
    secret:
      secretName: {{ $.role }}s
      defaultMode: 0400
      items:
        {{- range $path, $_ := . }}
        - { key: {{ replace "/" "_" $path }}, path: {{ $path }} }
        {{- end }}
{{- end }}
{{- end }}

{{- define "hyperscale.spread" -}}
{{- range $key, $rule := dict "kubernetes.io/hostname" .Values.spread "topology.kubernetes.io/zone" "ScheduleAnyway" }}
- topologyKey: {{ $key }}
  maxSkew: 1
  whenUnsatisfiable: {{ $rule }}
  nodeTaintsPolicy: Honor
  labelSelector: { matchLabels: { hyperscale: {{ $.role }} } }
{{- end }}
{{- end }}

{{- define "hyperscale.statefulSet" -}}
{{- $own := get .Values (print .role "s") }}
{{- $spec := include "hyperscale.diskPod" . | fromYaml }}
{{- $_ := set $spec "topologySpreadConstraints" (include "hyperscale.spread" . | fromYamlArray) }}
{{- $_ = set $spec "terminationGracePeriodSeconds" (add .bundle.drainSeconds 25) -}}
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: {{ .role }}
  {{- include "hyperscale.marks" . | nindent 2 }}
spec:
  serviceName: {{ .role }}s
  replicas: {{ .bundle.pods }}
  selector: { matchLabels: { hyperscale: {{ .role }} } }
  # No pod is ready without a quorum, so none may wait for another.
  podManagementPolicy: Parallel
  template:
    metadata:
      labels: {{ include "hyperscale.podLabels" . }}
      annotations: {{ merge (pick .bundle "configuration") $own.podAnnotations | toJson }}
    spec:
      {{- include "hyperscale.pod" (dict "Values" .Values "spec" $spec "pod" $own.pod) | nindent 6 }}
      containers:
        - name: {{ .role }}
          image: {{ include "hyperscale.image" . }}
          imagePullPolicy: {{ .Values.image.pullPolicy }}
          args: [{{ .role }}, --config, /etc/hyperscale/nodes/$(POD).json]
          env:
            {{- include "hyperscale.env" . | nindent 12 }}
            - { name: HYPERSCALE_WAIT_FOR_DATA, value: "true" }
          ports:
            - { name: nodes, containerPort: {{ include "hyperscale.port" . }} }
            - { name: api, containerPort: 8400 }
          {{- include "hyperscale.probes" . | nindent 10 }}
          resources: {{- toYaml $own.resources | nindent 12 }}
          securityContext: {{- include "hyperscale.restricted" . | nindent 12 }}
          volumeMounts:
            - { name: data, mountPath: /var/lib/hyperscale }
            - { name: nodes, mountPath: /etc/hyperscale/nodes }
            {{- include "hyperscale.mounts" . | nindent 12 }}
  volumeClaimTemplates:
    - metadata: { name: data }
      spec:
        accessModes: [ReadWriteOnce]
        {{- with $own.storageClass }}
        storageClassName: {{ . | quote }}
        {{- end }}
        resources: { requests: { storage: {{ $own.storage }} } }
{{- end }}

{{/* Creates the data directory of the pod 'name'. It runs on that pod's host, which has the volume. */}}
{{- define "hyperscale.initJob" -}}
{{- $spec := include "hyperscale.diskPod" . | fromYaml }}
{{- $claim := dict "name" "data" "persistentVolumeClaim" (dict "claimName" (print "data-" .name)) }}
{{- $_ := set $spec "volumes" (append $spec.volumes $claim) }}
{{- $pod := pick (get .Values (print .role "s")).pod "tolerations" -}}
apiVersion: batch/v1
kind: Job
metadata: { name: init-{{ .name }} }
spec:
  ttlSecondsAfterFinished: 0
  template:
    spec:
      {{- include "hyperscale.pod" (dict "Values" .Values "spec" $spec "pod" $pod) | nindent 6 }}
      restartPolicy: OnFailure
      affinity:
        podAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
            - topologyKey: kubernetes.io/hostname
              labelSelector: { matchLabels: { statefulset.kubernetes.io/pod-name: {{ .name }} } }
      containers:
        - name: init
          image: {{ include "hyperscale.image" . }}
          imagePullPolicy: {{ .Values.image.pullPolicy }}
          args: [init, --config, /etc/hyperscale/nodes/{{ .name }}.json]
          resources: { requests: { cpu: 10m, memory: 32Mi }, limits: { memory: 256Mi } }
          securityContext: {{- include "hyperscale.restricted" . | nindent 12 }}
          volumeMounts:
            - { name: data, mountPath: /var/lib/hyperscale }
            - { name: nodes, mountPath: /etc/hyperscale/nodes }
{{- end }}

{{- define "hyperscale.replicas" -}}
{{- $port := include "hyperscale.port" . }}
{{- include "hyperscale.statefulSet" . }}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata: { name: {{ .role }}s, labels: { hyperscale: {{ .role }} } }
spec:
  maxUnavailable: 1
  selector: { matchLabels: { hyperscale: {{ .role }} } }
---
apiVersion: v1
kind: Service
metadata: { name: {{ .role }}s, labels: { hyperscale: {{ .role }} } }
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: { hyperscale: {{ .role }} }
  ports:
    - { name: nodes, port: {{ $port }}, protocol: TCP }
    - { name: nodes-udp, port: {{ $port }}, protocol: UDP }
{{- if not .Values.plainManifests }}
{{- if not (or (contains "." .bundle.domain) (eq .bundle.domain .Release.Namespace)) }}
{{- fail (printf "the cluster file has the %ss in the namespace '%s'; add --namespace %[2]s" .role .bundle.domain) }}
{{- end }}
---
{{ include "hyperscale.files" . }}
{{- $service := (get .Values (print .role "s")).service | default (dict "type" "ClusterIP" "annotations" dict) }}
{{- range until (int .bundle.pods) }}
{{- $name := print $.role "-" . }}
---
# Its address stays when the pod is replaced, so a cached name is never wrong.
apiVersion: v1
kind: Service
metadata:
  name: {{ $name }}
  labels: { hyperscale: {{ $.role }} }
  annotations: {{ toJson $service.annotations | replace "$(POD)" $name }}
spec:
  type: {{ $service.type }}
  publishNotReadyAddresses: true
  selector: { statefulset.kubernetes.io/pod-name: {{ $name }} }
  ports:
    - { name: nodes, port: {{ $port }} }
    - { name: api, port: 8400 }
{{- end }}
{{- end }}
{{- end }}
