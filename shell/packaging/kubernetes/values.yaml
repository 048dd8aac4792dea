# The chart's values for the manifests in cluster/. Run ./render after a change of them or of the chart.
plainManifests: true
bundles:
  gates: { pods: 3, drainSeconds: 5 }
  datacenters:
    dc-a:
      managers: { pods: 3, drainSeconds: 5 }
      workers: { drainSeconds: 5 }
# Volumes of existing clusters may be bound to one host.
spread: ScheduleAnyway
# These nodes use the names of pods, which can have the old address for 30 s.
settleSeconds: 45
gates:
  volumeMounts:
    - { name: tls, mountPath: /etc/hyperscale/tls }
    - { name: tokens, mountPath: /etc/hyperscale/tokens }
  pod:
    volumes:
      - { name: nodes, configMap: { name: gates } }
      - name: tls
        secret:
          secretName: tls
          defaultMode: 0400
          items:
            - { key: ca.crt, path: ca.crt }
            - { key: gate-0.crt, path: gate-0.crt }
            - { key: gate-0.key, path: gate-0.key }
            - { key: gate-1.crt, path: gate-1.crt }
            - { key: gate-1.key, path: gate-1.key }
            - { key: gate-2.crt, path: gate-2.crt }
            - { key: gate-2.key, path: gate-2.key }
      - { name: tokens, secret: { secretName: tokens, defaultMode: 0400 } }
managers:
  volumeMounts:
    - { name: tls, mountPath: /etc/hyperscale/tls }
    - { name: tokens, mountPath: /etc/hyperscale/tokens }
  pod:
    volumes:
      - { name: nodes, configMap: { name: managers } }
      - name: tls
        secret:
          secretName: tls
          defaultMode: 0400
          items:
            - { key: ca.crt, path: ca.crt }
            - { key: manager-0.crt, path: manager-0.crt }
            - { key: manager-0.key, path: manager-0.key }
            - { key: manager-1.crt, path: manager-1.crt }
            - { key: manager-1.key, path: manager-1.key }
            - { key: manager-2.crt, path: manager-2.crt }
            - { key: manager-2.key, path: manager-2.key }
      - { name: tokens, secret: { secretName: tokens, defaultMode: 0400 } }
workers:
  privileged: true
  resources:
    requests: { memory: 2Gi }
  volumeMounts:
    - { name: nodes, mountPath: /etc/hyperscale/nodes }
    - { name: tls, mountPath: /etc/hyperscale/tls }
    - { name: tokens, mountPath: /etc/hyperscale/tokens }
  pod:
    volumes:
      - { name: nodes, configMap: { name: workers } }
      - { name: tls, secret: { secretName: tls-workers, defaultMode: 0400 } }
      - { name: tokens, secret: { secretName: tokens, defaultMode: 0400 } }
