# For the first start only: creates the data directories. A node with an empty disk does not start without
# this, because an empty disk can also be a lost one.
#
# Every new pod runs the init container again, and would take a lost disk for a new one. So the gates accept no
# token here: the cluster gets no jobs until ../cluster is applied, which removes the init containers.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
  - ../cluster
configMapGenerator:
  - name: no-tokens
    namespace: hyperscale
    literals:
      # No token has this hash.
      - |-
        tokens.json={ "tokens": [ { "name": "nobody", "role": "read",
          "sha256": "0000000000000000000000000000000000000000000000000000000000000000" } ] }
patches:
  - target:
      kind: StatefulSet
      name: gate
    patch: |-
      - op: test
        path: /spec/template/spec/volumes/2/name
        value: tokens
      - op: replace
        path: /spec/template/spec/volumes/2
        value: { name: tokens, configMap: { name: no-tokens } }
  - target:
      kind: StatefulSet
      name: gate|manager
    patch: |-
      - op: add
        path: /spec/template/spec/initContainers
        value:
          - name: init
            image: hyperscale
            args: [init, --keep-existing, --config, /etc/hyperscale/nodes/$(POD).json]
            env:
              - name: POD
                valueFrom:
                  fieldRef:
                    fieldPath: metadata.name
            securityContext: { runAsUser: 1654, runAsGroup: 1654 }
            volumeMounts:
              - { name: data, mountPath: /var/lib/hyperscale }
              - { name: nodes, mountPath: /etc/hyperscale/nodes }
              - { name: tls, mountPath: /etc/hyperscale/tls }
replacements:
  - source:
      kind: StatefulSet
      name: gate
      fieldPath: spec.template.spec.containers.0.image
    targets:
      - select:
          kind: StatefulSet
        reject:
          - name: worker
        fieldPaths:
          - spec.template.spec.initContainers.0.image
