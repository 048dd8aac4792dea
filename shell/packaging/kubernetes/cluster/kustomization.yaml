# A cluster with one datacenter: three gates, three managers and two workers.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
namespace: hyperscale
resources:
  - namespace.yaml
  - gates.yaml
  - managers.yaml
  - workers.yaml
images:
  - name: hyperscale
    newTag: 0.12.0
# One map for each role, so that a change restarts only that role.
configMapGenerator:
  - name: gates
    options: { labels: { hyperscale: gate } }
    files:
      - nodes/gate-0.json
      - nodes/gate-1.json
      - nodes/gate-2.json
  - name: managers
    options: { labels: { hyperscale: manager } }
    files:
      - nodes/manager-0.json
      - nodes/manager-1.json
      - nodes/manager-2.json
  - name: workers
    options: { labels: { hyperscale: worker } }
    files:
      - nodes/worker-0.json
      - nodes/worker-1.json
