image:
  # No image is published. ./package --image builds one, and an archive of this chart that names it.
  repository: ""
  # Default: the chart's appVersion, which in the archive from ./package is the tag of that build.
  tag: ""
  # amd64 or arm64 keeps all pods of a new release on such nodes. The archive from ./package sets it.
  architecture: ""
  pullPolicy: IfNotPresent
  # Such as [{name: registry-login}].
  pullSecrets: []

# The directory of the filesystem that holds the volumes. It cannot change while nodes have it mounted.
root: /kubernetes

# File has kubelet give all files of a volume to a pod's fsGroup, at each start of such a pod
# unless it has fsGroupChangePolicy: OnRootMismatch.
fsGroupPolicy: None

# Set both to use an existing cluster; the chart then runs no servers.
external:
  # HOST:PORT,...
  servers: ""
  # A Secret with the files key.p12 and key-servers.json of a client that 'distfs token mount --admin' has authorized.
  keySecret: ""
  # Optional: the same for the nodes, with a key that is scoped to root. It cannot change while they have it mounted.
  nodeKeySecret: ""
  # Only if a server runs on a node: the path of its file local-secret, such as /var/lib/distfs/server/local-secret.
  localSecret: ""

servers:
  # 1, or 3 to 32. Drain and remove a server before you lower this.
  replicas: 3
  # Of each server's claim, which must be ext4 or XFS. Default: the cluster's default class.
  storageClass: ""
  # The manual says how to raise it.
  size: 100Gi
  # dns, or podIP where there is no cluster DNS. With podIP, never restart a majority at once.
  address: dns
  clusterDomain: cluster.local
  # false lets servers share a node, whose loss may then take all replicas of a block.
  onePerNode: true
  # The servers are spread over the values of this label of nodes, and a new server takes its failure domain from it.
  zoneLabel: topology.kubernetes.io/zone
  # DoNotSchedule leaves a pod pending rather than put it into a zone that has more servers than another.
  zoneSpread: ScheduleAnyway
  # An existing Secret whose entry "token" protects port 8400. Set it for helm template, which cannot keep a random one.
  httpTokenSecret: ""
  # Added to DISTFS_JAVA_OPTS.
  javaOptions: ""
  # true starts the pods without a server in them, for distfs-server recover and restore.
  maintenance: false
  priorityClassName: system-cluster-critical
  # Further keys of server.yaml.
  config: {}
  # The key `memory` defaults to the request or a quarter of the limit, whichever is more, and at least 1Gi.
  resources:
    requests: {cpu: 100m, memory: 1Gi}
  nodeSelector: {}
  tolerations: []

# Where the plugin, the mount and the keeper run: on every node whose pods use volumes.
nodes:
  kubeletDirectory: /var/lib/kubelet
  # Holds the mount point and rescued data. Only root may be able to change it, or rescued data stays in the pod.
  stateDirectory: /var/lib/distfs-csi
  priorityClassName: system-node-critical
  nodeSelector: {kubernetes.io/os: linux}
  tolerations: [{operator: Exists}]
  pluginResources:
    requests: {cpu: 10m, memory: 128Mi}
  keeperResources:
    requests: {cpu: 10m, memory: 96Mi}

mount:
  # Further keys of mount.yaml.
  config: {}
  # Added to DISTFS_JAVA_OPTS.
  javaOptions: ""
  # A node runs two mount pods during an upgrade. With full caches, each uses about twice this request.
  # The key `memory` defaults to the request or a quarter of the limit, whichever is more, and at least 1Gi.
  resources:
    requests: {cpu: 100m, memory: 512Mi}

controller:
  nodeSelector: {}
  tolerations: []
  # Such as system-cluster-critical.
  priorityClassName: ""
  resources:
    requests: {cpu: 10m, memory: 192Mi}
  # true runs the snapshotter for a VolumeSnapshotClass of your own. snapshotClass.create implies it.
  snapshots: false
  # Images; an empty one leaves that sidecar out.
  sidecars:
    provisioner: registry.k8s.io/sig-storage/csi-provisioner:v6.3.0
    resizer: registry.k8s.io/sig-storage/csi-resizer:v2.2.1
    snapshotter: registry.k8s.io/sig-storage/csi-snapshotter:v8.6.0
  # Further arguments by sidecar, such as {provisioner: [--worker-threads=10]}.
  sidecarArgs: {}
  # Of each sidecar.
  sidecarResources:
    requests: {cpu: 10m, memory: 32Mi}

storageClass:
  create: true
  name: distfs
  reclaimPolicy: Delete
  # Quote the values, such as mode: "0770". To change them, delete the class first; its volumes stay.
  parameters: {}
  labels: {}
  # Such as {storageclass.kubernetes.io/is-default-class: "true"}.
  annotations: {}

# Needs the VolumeSnapshot CRDs and the snapshot controller in the cluster.
snapshotClass:
  create: false
  name: distfs
  deletionPolicy: Delete
  labels: {}
  annotations: {}
