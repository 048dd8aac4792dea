# Made from the Helm chart by ../render.
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata: { name: gates, labels: { hyperscale: gate } }
spec:
  maxUnavailable: 1
  selector: { matchLabels: { hyperscale: gate } }
---
apiVersion: v1
kind: Service
metadata: { name: gates, labels: { hyperscale: gate } }
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: { hyperscale: gate }
  ports:
    - { name: nodes, port: 7101, protocol: TCP }
    - { name: nodes-udp, port: 7101, protocol: UDP }
---
apiVersion: v1
kind: Service
metadata:
  name: api
  labels: { hyperscale: gate }
  annotations: {}
spec:
  type: ClusterIP
  selector: { hyperscale: gate }
  ports:
    - { name: api, port: 8400 }
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: gate
  labels:
    hyperscale: gate
spec:
  serviceName: gates
  replicas: 3
  selector: { matchLabels: { hyperscale: gate } }
  # No pod is ready without a quorum, so none may wait for another.
  podManagementPolicy: Parallel
  template:
    metadata:
      labels: { hyperscale: gate }
      annotations: {}
    spec:
      automountServiceAccountToken: false
      enableServiceLinks: false
      securityContext:
        fsGroup: 1654
      terminationGracePeriodSeconds: 30
      topologySpreadConstraints:
      - labelSelector:
          matchLabels:
            hyperscale: gate
        maxSkew: 1
        nodeTaintsPolicy: Honor
        topologyKey: kubernetes.io/hostname
        whenUnsatisfiable: ScheduleAnyway
      - labelSelector:
          matchLabels:
            hyperscale: gate
        maxSkew: 1
        nodeTaintsPolicy: Honor
        topologyKey: topology.kubernetes.io/zone
        whenUnsatisfiable: ScheduleAnyway
      volumes:
      - configMap:
          name: gates
        name: nodes
      - name: tls
        secret:
          defaultMode: 256
          items:
          - key: ca.crt
            path: ca.crt
          - key: gate-0.crt
            path: gate-0.crt
          - key: gate-0.key
            path: gate-0.key
          - key: gate-1.crt
            path: gate-1.crt
          - key: gate-1.key
            path: gate-1.key
          - key: gate-2.crt
            path: gate-2.crt
          - key: gate-2.key
            path: gate-2.key
          secretName: tls
      - name: tokens
        secret:
          defaultMode: 256
          secretName: tokens
      - emptyDir: {}
        name: tmp
      containers:
        - name: gate
          image: hyperscale
          imagePullPolicy: IfNotPresent
          args: [gate, --config, /etc/hyperscale/nodes/$(POD).json]
          env:
            - { name: POD, valueFrom: { fieldRef: { fieldPath: metadata.name } } }
            - { name: HYPERSCALE_LOG_FORMAT, value: text }
            - { name: HYPERSCALE_WAIT_FOR_DATA, value: "true" }
          ports:
            - { name: nodes, containerPort: 7101 }
            - { name: api, containerPort: 8400 }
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
            # The pause between two pods of an upgrade. Some versions of Kubernetes ignore minReadySeconds.
            initialDelaySeconds: 45
          resources:
            limits:
              memory: 2Gi
            requests:
              cpu: 500m
              memory: 512Mi
          securityContext:
            runAsNonRoot: true
            runAsUser: 1654
            runAsGroup: 1654
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: { drop: [ALL] }
            seccompProfile: { type: RuntimeDefault }
          volumeMounts:
            - { name: data, mountPath: /var/lib/hyperscale }
            - { name: nodes, mountPath: /etc/hyperscale/nodes }
            - { name: tmp, mountPath: /tmp }
            - mountPath: /etc/hyperscale/tls
              name: tls
            - mountPath: /etc/hyperscale/tokens
              name: tokens
  volumeClaimTemplates:
    - metadata: { name: data }
      spec:
        accessModes: [ReadWriteOnce]
        resources: { requests: { storage: 8Gi } }
