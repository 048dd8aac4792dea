{{- define "hyperscale.hook" -}}
metadata:
  name: rollout
  annotations:
    helm.sh/hook: pre-install,pre-upgrade,pre-rollback
    helm.sh/hook-weight: "{{ . }}"
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
{{- end }}

{{- $bundles := dict }}
{{- with .Values.bundles.gates }}{{ $_ := set $bundles "gate" . }}{{ end }}
{{- with (include "hyperscale.datacenter" . | fromJson).managers }}{{ $_ := set $bundles "manager" . }}{{ end }}
{{- if not $bundles }}
{{- fail "no gates and no datacenter: run 'hyperscale setup' on a cluster file with 'pods', and name the files in bundles/helm with --values" }}
{{- end }}
{{- range $role := list "gate" "manager" }}
{{- $owner := lookup "apps/v1" "StatefulSet" $.Release.Namespace $role | dig "metadata" "annotations" "meta.helm.sh/release-name" "" }}
{{- if and (eq $owner $.Release.Name) (not (hasKey $bundles $role)) }}
{{- fail (printf "this would remove the %ss: name their file in bundles/helm with --values, or first run 'kubectl delete statefulset %[1]s'" $role) }}
{{- end }}
{{- end }}
{{- $roles := keys $bundles | sortAlpha }}
{{- if not .Values.plainManifests -}}
apiVersion: v1
kind: ServiceAccount
{{ include "hyperscale.hook" 0 }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
{{ include "hyperscale.hook" 0 }}
rules:
  - { apiGroups: [apps], resources: [statefulsets], resourceNames: [gate, manager], verbs: [get, list, patch] }
  - { apiGroups: [""], resources: [secrets], resourceNames: [gates, managers], verbs: [patch] }
  - { apiGroups: [""], resources: [persistentvolumeclaims], verbs: [list] }
  - { apiGroups: [batch], resources: [jobs], verbs: [create, patch] }
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
{{ include "hyperscale.hook" 1 }}
roleRef: { apiGroup: rbac.authorization.k8s.io, kind: Role, name: rollout }
subjects:
  - { kind: ServiceAccount, name: rollout, namespace: {{ .Release.Namespace | quote }} }
---
apiVersion: v1
kind: Secret
{{ include "hyperscale.hook" 0 }}
data:
  hook.sh: {{ .Files.Get "hook.sh" | b64enc }}
  {{- range $role, $bundle := $bundles }}
  {{- $context := merge (dict "role" $role "bundle" $bundle) $ }}
  {{ $role }}: {{ include "hyperscale.statefulSet" $context | fromYaml | toJson | b64enc }}
  {{ $role }}-files: {{ include "hyperscale.files" $context | b64enc }}
  {{- range until (int $bundle.pods) }}
  {{- $name := print $role "-" . }}
  init-{{ $name }}: {{ include "hyperscale.initJob" (merge (dict "name" $name) $context) | b64enc }}
  {{- end }}
  {{- end }}
---
{{- $volume := dict "name" "hook" "secret" (dict "secretName" "rollout") }}
{{- $spec := dict "volumes" (list $volume) "serviceAccountName" "rollout" "automountServiceAccountToken" true }}
{{- $pod := pick (get .Values (print (first $roles) "s")).pod "nodeSelector" "tolerations" }}
apiVersion: batch/v1
kind: Job
{{ include "hyperscale.hook" 2 }}
    helm.sh/hook-output-log-policy: hook-failed
spec:
  backoffLimit: 0
  activeDeadlineSeconds: 3600
  template:
    spec:
      {{- include "hyperscale.pod" (dict "Values" .Values "spec" $spec "pod" $pod) | nindent 6 }}
      restartPolicy: Never
      terminationGracePeriodSeconds: 1
      containers:
        - name: rollout
          image: {{ include "hyperscale.image" . }}
          imagePullPolicy: {{ .Values.image.pullPolicy }}
          command: [bash, /hook/hook.sh, {{ join ", " $roles }}]
          resources: { requests: { cpu: 10m, memory: 32Mi }, limits: { memory: 256Mi } }
          securityContext: {{- include "hyperscale.restricted" . | nindent 12 }}
          volumeMounts:
            - { name: hook, mountPath: /hook }
            - { name: tmp, mountPath: /tmp }
{{- end }}
