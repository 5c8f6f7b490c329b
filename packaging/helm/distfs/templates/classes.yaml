apiVersion: storage.k8s.io/v1
kind: CSIDriver
metadata:
  name: csi.distfs.io
spec:
  attachRequired: false
  fsGroupPolicy: {{ .Values.fsGroupPolicy }}
  # Never Ephemeral: any pod could then name any path below the root.
  volumeLifecycleModes: [Persistent]
{{- if .Values.storageClass.create }}
---
apiVersion: storage.k8s.io/v1
kind: StorageClass
metadata:
  {{- include "distfs.classMetadata" .Values.storageClass | nindent 2 }}
provisioner: csi.distfs.io
allowVolumeExpansion: true
reclaimPolicy: {{ .Values.storageClass.reclaimPolicy }}
{{- /* An empty map would count as a change in each upgrade, and parameters cannot change. */}}
{{- with .Values.storageClass.parameters }}
parameters: {{ toJson . }}
{{- end }}
{{- end }}
{{- if .Values.snapshotClass.create }}
---
apiVersion: snapshot.storage.k8s.io/v1
kind: VolumeSnapshotClass
metadata:
  {{- include "distfs.classMetadata" .Values.snapshotClass | nindent 2 }}
driver: csi.distfs.io
deletionPolicy: {{ .Values.snapshotClass.deletionPolicy }}
{{- end }}
