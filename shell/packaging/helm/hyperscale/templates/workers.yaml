{{- with (include "hyperscale.datacenter" . | fromJson).workers }}
{{- $own := $.Values.workers }}
{{- $role := merge (dict "role" "worker" "repository" $own.repository) $ }}
{{- $spec := dict "terminationGracePeriodSeconds" (add .drainSeconds 25) -}}
apiVersion: apps/v1
kind: {{ $.Values.plainManifests | ternary "StatefulSet" "Deployment" }}
metadata: { name: worker, labels: { hyperscale: worker } }
spec:
  {{- if not (kindIs "invalid" $own.replicas) }}
  replicas: {{ $own.replicas }}
  {{- end }}
  selector: { matchLabels: { hyperscale: worker } }
  {{- if $.Values.plainManifests }}
  serviceName: workers
  podManagementPolicy: Parallel
  {{- else }}
  # New workers come first, so a worker that stops can hand its load to one that stays.
  strategy: { rollingUpdate: { maxSurge: 100%, maxUnavailable: 0 } }
  {{- end }}
  minReadySeconds: 5
  template:
    metadata:
      labels: {{ include "hyperscale.podLabels" $role }}
      annotations: {{ merge (pick . "configuration") $own.podAnnotations | toJson }}
    spec:
      {{- include "hyperscale.pod" (dict "Values" $.Values "spec" $spec "pod" $own.pod) | nindent 6 }}
      containers:
        - name: worker
          image: {{ include "hyperscale.image" $role }}
          imagePullPolicy: {{ $.Values.image.pullPolicy }}
          {{- if $.Values.plainManifests }}
          args: [worker, --config, /etc/hyperscale/nodes/$(POD).json]
          {{- else }}
          args:
            - worker
            - --cores={{ $own.cores }}
            - --http=0.0.0.0:8400
            {{- range .gates }}
            - --join={{ . }}
            {{- end }}
          {{- end }}
          env:
            {{- include "hyperscale.env" $role | nindent 12 }}
            {{- if .token }}
            # Commands of jobs could read a file, but the worker hides its variables from them.
            - { name: HYPERSCALE_JOIN_TOKEN, valueFrom: { secretKeyRef: { name: workers, key: token } } }
            {{- end }}
            {{- if and .token ($.Values.monitoring).enabled }}
            # Their metrics need no token, because whoever can join could steal it from Prometheus.
            - { name: HYPERSCALE_SECURITY, value: open }
            {{- end }}
            {{- if $own.privileged }}
            - { name: HYPERSCALE_COMMANDS_USER, value: app }
            {{- end }}
          ports:
            - { name: api, containerPort: 8400 }
          {{- include "hyperscale.probes" $role | nindent 10 }}
          {{- $cpus := dict "requests" (dict "cpu" (toString $own.cores)) }}
          resources: {{- mergeOverwrite $cpus $own.resources | toYaml | nindent 12 }}
          {{- if $own.privileged }}
          securityContext: { privileged: true, runAsUser: 0 }
          {{- else }}
          securityContext: {{- include "hyperscale.restricted" . | nindent 12 }}
          {{- end }}
          volumeMounts:
            {{- include "hyperscale.mounts" $role | nindent 12 }}
---
apiVersion: v1
kind: Service
metadata: { name: workers, labels: { hyperscale: worker } }
spec:
  clusterIP: None
  selector: { hyperscale: worker }
{{- with .token }}
---
apiVersion: v1
kind: Secret
metadata: { name: workers, labels: { hyperscale: worker } }
data: { token: {{ b64enc . }} }
{{- end }}
{{- end }}
