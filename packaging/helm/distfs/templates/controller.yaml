{{- if not .Values.servers.maintenance }}
apiVersion: apps/v1
kind: Deployment
metadata:
  {{- include "distfs.metadata" (list . "controller") | nindent 2 }}
spec:
  replicas: 1
  strategy: {type: Recreate}
  selector:
    matchLabels: {{ include "distfs.labels" (list . "controller") }}
  template:
    metadata:
      labels: {{ include "distfs.labels" (list . "controller") }}
    spec:
      {{- include "distfs.pod" (list . .Values.controller) | nindent 6 }}
      serviceAccountName: {{ .Release.Name }}-controller
      priorityClassName: {{ .Values.controller.priorityClassName | default "" | quote }}
      securityContext: {runAsUser: 0}
      containers:
        - name: controller
          {{- include "distfs.image" . | nindent 10 }}
          command: [bash, -ec, 'install -m 600 /keys/* /etc/distfs/; exec "$@"', --]
          env:
            {{- include "distfs.clientEnv" (list . "cluster") | nindent 12 }}
          args:
            - distfs-csi
            - controller
            - --endpoint=unix:///csi/csi.sock
            - --servers=$(SERVERS)
            - --key=/etc/distfs/key.p12
            - --root={{ .Values.root }}
            - --ready-file=/tmp/ready
          {{- include "distfs.readyFile" . | nindent 10 }}
          securityContext: &unprivileged
            allowPrivilegeEscalation: false
            capabilities: {drop: [ALL]}
          resources: {{ toJson .Values.controller.resources }}
          volumeMounts:
            - {name: socket, mountPath: /csi}
            - {name: keys, mountPath: /keys}
        {{- /* The driver expands volumes in use, so the resizer need not watch all pods. */}}
        {{- $own := dict "provisioner" (list "--extra-create-metadata") "resizer" (list "--handle-volume-inuse-error=false") }}
        {{- range $name, $image := .Values.controller.sidecars }}
        {{- if and $image (or (ne $name "snapshotter") $.Values.controller.snapshots $.Values.snapshotClass.create) }}
        - name: {{ $name }}
          image: {{ $image | quote }}
          {{- /* A clone goes on after the timeout, and only a retry finds it complete. */}}
          {{- $common := list "--csi-address=/csi/csi.sock" "--timeout=60s" "--retry-interval-max=30s" "--leader-election" }}
          args: {{ concat $common (dig $name list $own) (dig $name list ($.Values.controller.sidecarArgs | default dict)) | toJson }}
          resources: {{ toJson $.Values.controller.sidecarResources }}
          securityContext: *unprivileged
          volumeMounts:
            - {name: socket, mountPath: /csi}
        {{- end }}
        {{- end }}
      volumes:
        - {name: socket, emptyDir: {}}
        {{- include "distfs.keys" (list . "cluster") | nindent 8 }}
{{- end }}
