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
      {{- $pod := include "distfs.nodePod" . | fromYaml }}
      {{- $image := include "distfs.image" . | fromYaml }}
      {{- $present := lookup "apps/v1" "DaemonSet" .Release.Namespace (printf "%s-keeper" .Release.Name) }}
      {{- if dig "status" "numberReady" 0 $present }}
      {{- /* It keeps what the build decides, or "helm upgrade --wait" would wait for pods that are not replaced. */}}
      {{- $_ := set $image "image" (first $present.spec.template.spec.containers).image }}
      {{- $_ := unset $pod.nodeSelector "kubernetes.io/arch" }}
      {{- $_ := merge $pod.nodeSelector (pick (dig "spec" "template" "spec" "nodeSelector" dict $present) "kubernetes.io/arch") }}
      {{- end }}
      {{- toYaml $pod | nindent 6 }}
      containers:
        - name: keeper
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
