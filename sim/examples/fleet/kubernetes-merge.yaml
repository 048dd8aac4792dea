# Apply this after the job sim-seeds has ended. It fails if a seed failed or is missing.
apiVersion: batch/v1
kind: Job
metadata:
  name: sim-merge
spec:
  backoffLimit: 0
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
            requests: {cpu: 100m, memory: 256Mi}
          command: [sh, -c]
          args:
            - dotnet /app/hyperscale-sim.dll merge "/results/$NIGHT"/*.json
