# The nodes find each other by name, also before they are ready.
apiVersion: v1
kind: Service
metadata:
  name: gates
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector:
    hyperscale: gate
  ports:
    - { name: nodes, port: 7101, protocol: TCP }
    - { name: nodes-udp, port: 7101, protocol: UDP }
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: gate
spec:
  serviceName: gates
  replicas: 3
  selector:
    matchLabels:
      hyperscale: gate
  podManagementPolicy: Parallel
  # An upgrade replaces one pod at a time. Each hands over its work when it is asked to stop.
  minReadySeconds: 10
  template:
    metadata:
      labels:
        hyperscale: gate
    spec:
      enableServiceLinks: false
      automountServiceAccountToken: false
      securityContext:
        runAsNonRoot: true
        runAsUser: 1654
        runAsGroup: 1654
        fsGroup: 1654
        seccompProfile:
          type: RuntimeDefault
      containers:
        - name: gate
          image: hyperscale
          args: [gate, --config, /etc/hyperscale/nodes/$(POD).json]
          env:
            - name: POD
              valueFrom:
                fieldRef:
                  fieldPath: metadata.name
          ports:
            - { name: nodes, containerPort: 7101 }
            - { name: nodes-udp, containerPort: 7101, protocol: UDP }
            - { name: api, containerPort: 8400 }
          readinessProbe:
            httpGet: { path: /readyz, port: 8400, scheme: HTTPS }
            periodSeconds: 5
          resources:
            requests: { cpu: 500m, memory: 512Mi }
            limits: { memory: 2Gi }
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities:
              drop: [ALL]
          volumeMounts:
            - { name: data, mountPath: /var/lib/hyperscale }
            - { name: nodes, mountPath: /etc/hyperscale/nodes }
            - { name: tls, mountPath: /etc/hyperscale/tls }
            - { name: tokens, mountPath: /etc/hyperscale/tokens }
      volumes:
        - name: nodes
          configMap:
            name: nodes
        - name: tls
          secret:
            secretName: tls
        - name: tokens
          secret:
            secretName: tokens
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests:
            # For the log, FILES_STORE_MAX_MB and ENDED_JOBS_MAX_MB.
            storage: 8Gi
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: gates
spec:
  maxUnavailable: 1
  selector:
    matchLabels:
      hyperscale: gate
