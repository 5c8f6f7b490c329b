image:
  # Required. No image is published: build one with ./package --image.
  repository: ""
  # Default: the chart's appVersion.
  tag: ""
  pullPolicy: IfNotPresent
  # Such as [{name: registry-login}].
  pullSecrets: []

# The directory of the filesystem that holds the volumes. It cannot change while nodes have it mounted.
root: /kubernetes

# File has kubelet give all files of a volume to a pod's fsGroup, at each start of such a pod.
fsGroupPolicy: None

# Set both to use an existing cluster; the chart then runs no servers.
external:
  # HOST:PORT,...
  servers: ""
  # A Secret with the files key.p12 and key-servers.json of an authorized client.
  keySecret: ""
  # Optional: the same for the nodes, with a key that is scoped to root. It cannot change while they have it mounted.
  nodeKeySecret: ""

servers:
  # 1, or 3 to 32. Drain and remove a server before you lower this.
  replicas: 3
  # Of each server's claim, which must be ext4 or XFS. Default: the cluster's default class.
  storageClass: ""
  size: 100Gi
  # dns, or podIP where there is no cluster DNS. With podIP, never restart a majority at once.
  address: dns
  clusterDomain: cluster.local
  # false lets servers share a node, whose loss may then take all replicas of a block.
  onePerNode: true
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
  # Holds the mount point and rescued data.
  stateDirectory: /var/lib/distfs-csi
  priorityClassName: system-node-critical
  nodeSelector: {kubernetes.io/os: linux}
  tolerations: [{operator: Exists}]

mount:
  # Further keys of mount.yaml.
  config: {}
  # A node runs two mount pods during an upgrade.
  # The key `memory` defaults to the request or a quarter of the limit, whichever is more, and at least 1Gi.
  resources:
    requests: {cpu: 100m, memory: 512Mi}

controller:
  nodeSelector: {}
  tolerations: []
  # Images; an empty one leaves that sidecar out.
  sidecars:
    provisioner: registry.k8s.io/sig-storage/csi-provisioner:v5.3.0
    resizer: registry.k8s.io/sig-storage/csi-resizer:v1.14.0
    snapshotter: registry.k8s.io/sig-storage/csi-snapshotter:v8.3.0

storageClass:
  create: true
  name: distfs
  reclaimPolicy: Delete
  # Quote the values, such as mode: "0770". To change them, delete the class first; its volumes stay.
  parameters: {}

# Needs the VolumeSnapshot CRDs and the snapshot controller in the cluster.
snapshotClass:
  create: false
  name: distfs
  deletionPolicy: Delete
