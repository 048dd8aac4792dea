# Runs one night on eight pods. Set the image and NIGHT first.
apiVersion: v1
kind: ConfigMap
metadata:
  name: sim-night
data:
  # Another number gives other seeds.
  NIGHT: "1"
  # Seeds of each profile, in all shards together.
  SEEDS: "8000"
  # Must equal `completions` below.
  SHARDS: "8"
---
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  name: sim-results
spec:
  accessModes: [ReadWriteMany]
  resources:
    requests: {storage: 1Gi}
---
apiVersion: batch/v1
kind: Job
metadata:
  name: sim-seeds
spec:
  completionMode: Indexed
  completions: 8
  parallelism: 8
  backoffLimitPerIndex: 2
  activeDeadlineSeconds: 10800
  template:
    spec:
      restartPolicy: Never
      automountServiceAccountToken: false
      securityContext:
        runAsNonRoot: true
        runAsUser: 1654
        fsGroup: 1654
        seccompProfile: {type: RuntimeDefault}
      volumes:
        - name: results
          persistentVolumeClaim: {claimName: sim-results}
      containers:
        - name: sim
          image: registry.example/hyperscale-sim:1
          securityContext:
            allowPrivilegeEscalation: false
            capabilities: {drop: [ALL]}
          volumeMounts:
            - {name: results, mountPath: /results}
          envFrom:
            - configMapRef: {name: sim-night}
          resources:
            requests: {cpu: "2", memory: 2Gi}
            limits: {cpu: "2", memory: 2Gi}
          command: [sh, -c]
          # Exit code 1 means that a seed failed. It would fail again, so the merge reports it instead.
          args:
            - >-
              dotnet /app/hyperscale-sim.dll nightly --night "$NIGHT" --seeds "$SEEDS"
              --shard "$JOB_COMPLETION_INDEX" --shards "$SHARDS"
              --results "/results/$NIGHT/$JOB_COMPLETION_INDEX.json" || [ $? -eq 1 ]
