# The cluster file says which gates and managers there are, and their settings. 'hyperscale setup' writes them
# and their keys into the values 'bundles'. The values here say how Kubernetes runs them.
bundles: {}

image:
  # An image from the project's Dockerfile.
  repository: hyperscale
  # Empty means the chart's version.
  tag: ""
  pullPolicy: IfNotPresent
  pullSecrets: []

# text or json
logFormat: text

# Gates and managers go to different hosts. With ScheduleAnyway, they share one if the others are full.
spread: DoNotSchedule

# An upgrade waits so long after each gate or manager, so that all its peers have connected to it again.
settleSeconds: 10

# The Service 'api', which takes clients to any gate that is ready.
api:
  type: ClusterIP
  annotations: {}

# A PodMonitor for each role, and the alert rules. They need the Prometheus Operator.
# Workers then show their metrics to everybody who reaches them.
monitoring:
  enabled: false
  # A Secret of yours, with 'ca.crt', 'workers.crt', and a 'token' with the role read.
  secret: prometheus
  # The labels by which your Prometheus selects them.
  labels: {}

gates:
  # For the log, FILES_STORE_MAX_MB and ENDED_JOBS_MAX_MB.
  storage: 8Gi
  storageClass: ""
  # Each gate has a Service of its own. In annotations, $(POD) stands for the gate's name.
  service:
    type: ClusterIP
    annotations: {}
  resources:
    requests: { cpu: 500m, memory: 512Mi }
    limits: { memory: 2Gi }
  # Every role has these five. 'pod' takes more fields of the pod, such as nodeSelector and tolerations.
  env: []
  volumeMounts: []
  podLabels: {}
  podAnnotations: {}
  pod: {}

managers:
  storage: 2Gi
  storageClass: ""
  resources:
    requests: { cpu: 500m, memory: 512Mi }
    limits: { memory: 2Gi }
  env: []
  volumeMounts: []
  podLabels: {}
  podAnnotations: {}
  pod: {}

workers:
  # null leaves the number to 'kubectl scale' or an autoscaler.
  replicas: 2
  # Each worker offers so many cores, and requests as many CPUs unless 'resources' says otherwise.
  cores: 2
  # Another repository for the workers, such as that of the image with k6. The tag is the same.
  repository: ""
  # A privileged worker lets the kernel limit each workload, and runs commands as another user.
  # Other workers run commands only if the cluster file has 'commands'.
  privileged: false
  resources:
    requests: { memory: 4Gi }
    limits: { memory: 4Gi }
  env: []
  volumeMounts: []
  podLabels: {}
  podAnnotations: {}
  pod: {}

# Makes the manifests for kubectl: node files and keys come from volumes in 'pod', and no hook runs.
plainManifests: false
