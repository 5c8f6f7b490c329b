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
          securityContext: &unprivileged
            allowPrivilegeEscalation: false
            capabilities: {drop: [ALL]}
          resources:
            requests: {cpu: 10m, memory: 192Mi}
          volumeMounts:
            - {name: socket, mountPath: /csi}
            - {name: keys, mountPath: /keys}
        {{- range $name, $image := .Values.controller.sidecars }}
        {{- if and $image (or (ne $name "snapshotter") $.Values.snapshotClass.create) }}
        - name: {{ $name }}
          image: {{ $image | quote }}
          args: [--csi-address=/csi/csi.sock, --timeout=60s, --leader-election]
          securityContext: *unprivileged
          volumeMounts:
            - {name: socket, mountPath: /csi}
        {{- end }}
        {{- end }}
      volumes:
        - {name: socket, emptyDir: {}}
        {{- include "distfs.keys" (list . "cluster") | nindent 8 }}
{{- end }}
