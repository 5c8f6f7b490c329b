{{- if not .Values.servers.maintenance }}
{{- $state := .Values.nodes.stateDirectory }}
{{- $fixed := dict "subdir" .Values.root "keeper" "/run/distfs/csi-keeper" "rescue-directory" (printf "%s/rescue" $state) }}
apiVersion: apps/v1
kind: DaemonSet
metadata:
  {{- include "distfs.metadata" (list . "mount") | nindent 2 }}
spec:
  # The new pod takes the mount over from the old one, which serves on if that fails.
  updateStrategy:
    rollingUpdate: {maxSurge: 1, maxUnavailable: 0}
  selector:
    matchLabels: {{ include "distfs.labels" (list . "mount") }}
  template:
    metadata:
      labels: {{ include "distfs.labels" (list . "mount") }}
      annotations:
        # Not a ConfigMap: a pod that restarts must not get the settings of a failed upgrade.
        distfs.io/config: {{ merge $fixed .Values.mount.config | toYaml | quote }}
    spec:
      {{- include "distfs.nodePod" . | nindent 6 }}
      # The kernel names callers by process ID, and a successor must see its predecessor.
      hostPID: true
      hostNetwork: true
      dnsPolicy: ClusterFirstWithHostNet
      terminationGracePeriodSeconds: 120
      containers:
        - name: mount
          {{- include "distfs.client" . | nindent 10 }}
          args:
            - distfs-mount
            - --foreground
            - --take-over
            - --config=/config/mount.yaml
            - --servers=$(SERVERS)
            - --pid-file=/tmp/serving
            - {{ $state }}/root
          securityContext: {privileged: true}
          readinessProbe:
            exec:
              command: [test, -s, /tmp/serving]
            periodSeconds: 5
            timeoutSeconds: 5
          resources: {{ toJson .Values.mount.resources }}
          volumeMounts:
            - {name: state, mountPath: {{ $state }}, mountPropagation: Bidirectional}
            - {name: run, mountPath: /run/distfs}
            - {name: config, mountPath: /config}
            - {name: keys, mountPath: /keys}
      volumes:
        - name: state
          hostPath: {path: {{ $state }}, type: DirectoryOrCreate}
        - name: run
          hostPath: {path: /run/distfs, type: DirectoryOrCreate}
        - name: config
          downwardAPI:
            items:
              - path: mount.yaml
                fieldRef: {fieldPath: "metadata.annotations['distfs.io/config']"}
        {{- include "distfs.keys" . | nindent 8 }}
{{- end }}
