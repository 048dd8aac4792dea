# Made from the Helm chart by ../render.
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata: { name: managers, labels: { hyperscale: manager } }
spec:
  maxUnavailable: 1
  selector: { matchLabels: { hyperscale: manager } }
---
apiVersion: v1
kind: Service
metadata: { name: managers, labels: { hyperscale: manager } }
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: { hyperscale: manager }
  ports:
    - { name: nodes, port: 7201, protocol: TCP }
    - { name: nodes-udp, port: 7201, protocol: UDP }
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: manager
  labels:
    hyperscale: manager
spec:
  serviceName: managers
  replicas: 3
  selector: { matchLabels: { hyperscale: manager } }
  # No pod is ready without a quorum, so none may wait for another.
  podManagementPolicy: Parallel
  template:
    metadata:
      labels: { hyperscale: manager }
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
            hyperscale: manager
        maxSkew: 1
        nodeTaintsPolicy: Honor
        topologyKey: kubernetes.io/hostname
        whenUnsatisfiable: ScheduleAnyway
      - labelSelector:
          matchLabels:
            hyperscale: manager
        maxSkew: 1
        nodeTaintsPolicy: Honor
        topologyKey: topology.kubernetes.io/zone
        whenUnsatisfiable: ScheduleAnyway
      volumes:
      - configMap:
          name: managers
        name: nodes
      - name: tls
        secret:
          defaultMode: 256
          items:
          - key: ca.crt
            path: ca.crt
          - key: manager-0.crt
            path: manager-0.crt
          - key: manager-0.key
            path: manager-0.key
          - key: manager-1.crt
            path: manager-1.crt
          - key: manager-1.key
            path: manager-1.key
          - key: manager-2.crt
            path: manager-2.crt
          - key: manager-2.key
            path: manager-2.key
          secretName: tls
      - name: tokens
        secret:
          defaultMode: 256
          secretName: tokens
      - emptyDir: {}
        name: tmp
      containers:
        - name: manager
          image: hyperscale
          imagePullPolicy: IfNotPresent
          args: [manager, --config, /etc/hyperscale/nodes/$(POD).json]
          env:
            - { name: POD, valueFrom: { fieldRef: { fieldPath: metadata.name } } }
            - { name: HYPERSCALE_LOG_FORMAT, value: text }
            - { name: HYPERSCALE_WAIT_FOR_DATA, value: "true" }
          ports:
            - { name: nodes, containerPort: 7201 }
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
        resources: { requests: { storage: 2Gi } }
