apiVersion: v2
name: distfs
description: DistFS servers and the CSI driver for ReadWriteMany volumes
version: 0.5.0
appVersion: 0.5.0
# For minReadySeconds of a StatefulSet, maxSurge of a DaemonSet, and the snapshotter.
kubeVersion: ">=1.25.0-0"
