{{- $kubelet := .Values.nodes.kubeletDirectory }}
{{- $state := .Values.nodes.stateDirectory }}
apiVersion: apps/v1
kind: DaemonSet
metadata:
  {{- include "distfs.metadata" (list . "node") | nindent 2 }}
spec:
  selector:
    matchLabels: {{ include "distfs.labels" (list . "node") }}
  template:
    metadata:
      labels: {{ include "distfs.labels" (list . "node") }}
    spec:
      {{- include "distfs.nodePod" . | nindent 6 }}
      containers:
        - name: node
          {{- include "distfs.image" . | nindent 10 }}
          command:
            - distfs-csi
            - node
            - --endpoint=unix://{{ $kubelet }}/plugins/csi.distfs.io/csi.sock
            - --registration-dir={{ $kubelet }}/plugins_registry
            - --node-id=$(NODE)
            - --mount={{ $state }}/root
            - --ready-file=/tmp/ready
          env:
            - name: NODE
              valueFrom:
                fieldRef: {fieldPath: spec.nodeName}
          securityContext: {privileged: true}
          {{- include "distfs.readyFile" . | nindent 10 }}
          resources: {{ toJson .Values.nodes.pluginResources }}
          volumeMounts:
            - {name: pods, mountPath: {{ $kubelet }}/pods, mountPropagation: Bidirectional}
            - {name: socket, mountPath: {{ $kubelet }}/plugins/csi.distfs.io}
            - {name: registry, mountPath: {{ $kubelet }}/plugins_registry}
            - {name: state, mountPath: {{ $state }}, mountPropagation: HostToContainer}
      volumes:
        - name: pods
          hostPath: {path: {{ $kubelet }}/pods, type: Directory}
        - name: socket
          hostPath: {path: {{ $kubelet }}/plugins/csi.distfs.io, type: DirectoryOrCreate}
        - name: registry
          hostPath: {path: {{ $kubelet }}/plugins_registry, type: Directory}
        - name: state
          hostPath: {path: {{ $state }}, type: DirectoryOrCreate}
