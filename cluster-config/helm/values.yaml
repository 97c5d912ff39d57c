# docs/deploy/kubernetes.md has the commands and the rules.

# An image of cluster-config/image/Dockerfile, or one that is built on it. Nodes keep an image, so give each build a new tag.
image: ""
# Such as [{name: registry}].
imagePullSecrets: []

# The script's text, by --set-file script=train.py; or its absolute path in the image, whose folder each pod copies.
# A script that is given as text is called train.py in the pods.
script: ""
# The script's own modules, by --set-file modules.model=model.py.
modules: {}
# The script's arguments, by --set 'arguments={--lr,0.01}'. In a file, put numbers in quotes.
arguments: []
# Further options of laconic join, such as [--set, seed=2].
options: []

# The pods that train. This is the only value that helm upgrade may change.
machines: 3
# An elastic run trains with minMachines to maxMachines, or more if it begins with more. It needs pace="own".
elastic: true
minMachines: 2
maxMachines: 8

# A paper's method, such as mcm, in place of the automatic settings. Such a run is not elastic, and needs its leader's pod.
method: ""
# A graph such as ring, to train without a server. Such a run is not elastic.
gossip: ""
# Faults to inject, by --set-file faults=faults.conf.
faults: ""

# For each machine. The memory includes /dev/shm. Processors and disk are requests; GKE Autopilot also makes them limits.
cpu: 500m
memory: 4Gi
# With Adam a machine needs 32 bytes a parameter, and room for its downloads.
disk: 10Gi
# With several GPUs the script runs once for each, as under torchrun. The option --processes-per-worker gives another number.
gpus: 0
gpuResource: nvidia.com/gpu
runtimeClassName: ""
nodeSelector: {}
tolerations: []
# As in a pod, for example for your data. All machines mount the same volumes.
env: []
volumes: []
volumeMounts: []
# The machines' account, as for a cloud's identity. It must exist.
serviceAccountName: ""

# For all pods of the run.
podLabels: {}
podAnnotations: {}
# The number of the pods' user and group. With "cluster" the chart gives none, and the cluster must choose. "auto" is that on
# OpenShift, and 10001 elsewhere.
user: auto
# A Secret with the key LACONIC_SECRET, in place of one that the chart makes. Give it a new value for each installation.
existingSecret: ""

# The time from SIGTERM until a machine is killed. Give what your cloud really allows: 15 on GKE's spot nodes.
noticeSeconds: 60
# A pod is replaced so long after Kubernetes has found its node unreachable.
deadNodeSeconds: 10

# The keeper has the run's only volume, with the checkpoint and the result. It needs 40 bytes a parameter, and room for the script's files.
keeper:
  storage: 20Gi
  # Empty for the cluster's default. Take a class whose volumes can move to another node.
  storageClassName: ""
  # These two place the supervisor, too.
  nodeSelector: {}
  tolerations: []

prometheus:
  # Whether the pods have the annotations prometheus.io/scrape and prometheus.io/port.
  annotations: true
  # For the Prometheus Operator: a PodMonitor, the rules of --set-file prometheus.rules=dashboards/alerts.yml, and the labels of both.
  podMonitor: false
  rules: ""
  labels: {}

clusterDomain: cluster.local
