{{- if not .Values.servers.maintenance }}
{{- $state := .Values.nodes.stateDirectory }}
{{- $fixed := dict "subdir" .Values.root "keeper" "/run/distfs/csi-keeper" "rescue-directory" (printf "%s/rescue" $state) }}
apiVersion: apps/v1
kind: DaemonSet
metadata:
  {{- include "distfs.metadata" (list . "mount") | nindent 2 }}
spec:
  # The new pod takes the mount over from the old one, which keeps running if that fails.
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
          {{- include "distfs.image" . | nindent 10 }}
          # A scoped key's tree is the root of its mount.
          command:
            - bash
            - -ec
            - |
              [[ ${SCOPE:-$ROOT} == "$ROOT" ]] || { echo "waiting for a key that is scoped to $ROOT, not $SCOPE" >&2; exit 1; }
              install -m 600 /keys/* /etc/distfs/
              DISTFS_JAVA_OPTS="$DISTFS_JAVA_OPTS $JAVA_OPTIONS" exec "$@" ${SCOPE:+-osubdir=/}
            - --
          env:
            {{- include "distfs.clientEnv" (list . "nodes") | nindent 12 }}
            - {name: JAVA_OPTIONS, value: {{ .Values.mount.javaOptions | default "" | quote }}}
            - {name: ROOT, value: {{ quote .Values.root }}}
            {{- if .Values.external.nodeKeySecret }}
            - {name: SCOPE, value: {{ quote .Values.root }}}
            {{- else if not .Values.external.servers }}
            - name: SCOPE
              valueFrom:
                secretKeyRef: {name: {{ .Release.Name }}-nodes, key: scope}
            {{- end }}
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
            - {name: devices, mountPath: /dev}
            - {name: config, mountPath: /config}
            - {name: keys, mountPath: /keys}
            {{- with .Values.external.localSecret }}
            - {name: local-secret, mountPath: {{ quote (dir .) }}, readOnly: true}
            {{- end }}
      volumes:
        {{- with .Values.external.localSecret }}
        # Its directory: on other nodes an empty one is created, and the file may appear later.
        - name: local-secret
          hostPath: {path: {{ quote (dir .) }}, type: DirectoryOrCreate}
        {{- end }}
        - name: state
          hostPath: {path: {{ $state }}, type: DirectoryOrCreate}
        - name: run
          hostPath: {path: /run/distfs, type: DirectoryOrCreate}
        # The mount may need a loop device that is created after its container.
        - name: devices
          hostPath: {path: /dev, type: Directory}
        - name: config
          downwardAPI:
            items:
              - path: mount.yaml
                fieldRef: {fieldPath: "metadata.annotations['distfs.io/config']"}
        {{- include "distfs.keys" (list . "nodes") | nindent 8 }}
{{- end }}
