apiVersion: apps/v1
kind: DaemonSet
metadata:
  {{- include "distfs.metadata" (list . "keeper") | nindent 2 }}
spec:
  # The keeper and the mount must not restart together, so an upgrade leaves this one running.
  updateStrategy: {type: OnDelete}
  selector:
    matchLabels: {{ include "distfs.labels" (list . "keeper") }}
  template:
    metadata:
      labels: {{ include "distfs.labels" (list . "keeper") }}
    spec:
      {{- include "distfs.nodePod" . | nindent 6 }}
      containers:
        - name: keeper
          {{- $image := include "distfs.image" . | fromYaml }}
          {{- $present := lookup "apps/v1" "DaemonSet" .Release.Namespace (printf "%s-keeper" .Release.Name) }}
          {{- if dig "status" "numberReady" 0 $present }}
          {{- /* It keeps its image, or "helm upgrade --wait" would wait for pods that are not replaced. */}}
          {{- $_ := set $image "image" (first $present.spec.template.spec.containers).image }}
          {{- end }}
          {{- toYaml $image | nindent 10 }}
          command: [distfs-csi, keeper, --socket=/run/distfs/csi-keeper]
          # A security module may otherwise refuse it the descriptor of /dev/fuse.
          securityContext: {privileged: true}
          resources: {{ toJson .Values.nodes.keeperResources }}
          volumeMounts:
            - {name: run, mountPath: /run/distfs}
      volumes:
        - name: run
          hostPath: {path: /run/distfs, type: DirectoryOrCreate}
