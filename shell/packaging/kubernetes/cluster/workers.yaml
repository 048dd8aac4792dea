# Made from the Helm chart by ../render.
apiVersion: v1
kind: Service
metadata: { name: workers, labels: { hyperscale: worker } }
spec:
  clusterIP: None
  selector: { hyperscale: worker }
---
apiVersion: apps/v1
kind: StatefulSet
metadata: { name: worker, labels: { hyperscale: worker } }
spec:
  replicas: 2
  selector: { matchLabels: { hyperscale: worker } }
  serviceName: workers
  podManagementPolicy: Parallel
  minReadySeconds: 5
  template:
    metadata:
      labels: { hyperscale: worker }
      annotations: {}
    spec:
      automountServiceAccountToken: false
      enableServiceLinks: false
      terminationGracePeriodSeconds: 30
      volumes:
      - configMap:
          name: workers
        name: nodes
      - name: tls
        secret:
          defaultMode: 256
          secretName: tls-workers
      - name: tokens
        secret:
          defaultMode: 256
          secretName: tokens
      - emptyDir: {}
        name: tmp
      containers:
        - name: worker
          image: hyperscale
          imagePullPolicy: IfNotPresent
          args: [worker, --config, /etc/hyperscale/nodes/$(POD).json]
          env:
            - { name: POD, valueFrom: { fieldRef: { fieldPath: metadata.name } } }
            - { name: HYPERSCALE_LOG_FORMAT, value: text }
            - { name: HYPERSCALE_COMMANDS_USER, value: app }
          ports:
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
          resources:
            limits:
              memory: 4Gi
            requests:
              cpu: "2"
              memory: 2Gi
          securityContext: { privileged: true, runAsUser: 0 }
          volumeMounts:
            - { name: tmp, mountPath: /tmp }
            - mountPath: /etc/hyperscale/nodes
              name: nodes
            - mountPath: /etc/hyperscale/tls
              name: tls
            - mountPath: /etc/hyperscale/tokens
              name: tokens
