{{- if not .Values.external.servers }}
{{- $servers := .Values.servers }}
{{- $fixed := dict "data" "/var/lib/distfs/server" "listen" "0.0.0.0:7400" "http" "0.0.0.0:8400" "http-plain" true "http-token-file" "/http/token" }}
apiVersion: v1
kind: Service
metadata:
  {{- include "distfs.metadata" (list . "server") | nindent 2 }}
spec:
  clusterIP: None
  # A server becomes ready only after it has reached the others.
  publishNotReadyAddresses: true
  selector: {{ include "distfs.labels" (list . "server") }}
  ports:
    - {name: distfs, port: 7400}
    - {name: http, port: 8400}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  {{- include "distfs.metadata" (list . "server") | nindent 2 }}
spec:
  maxUnavailable: 1
  selector:
    matchLabels: {{ include "distfs.labels" (list . "server") }}
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  {{- include "distfs.metadata" (list . "server") | nindent 2 }}
spec:
  replicas: {{ $servers.replicas }}
  serviceName: {{ .Release.Name }}-server
  # One server alone has no quorum, and would never be ready.
  podManagementPolicy: Parallel
  # DNS may give a pod's former address for 30 s. The next pod stops only after that.
  minReadySeconds: 40
  selector:
    matchLabels: {{ include "distfs.labels" (list . "server") }}
  template:
    metadata:
      labels: {{ include "distfs.labels" (list . "server") }}
    spec:
      {{- include "distfs.pod" (list . $servers) | nindent 6 }}
      serviceAccountName: {{ .Release.Name }}-server
      priorityClassName: {{ $servers.priorityClassName | quote }}
      terminationGracePeriodSeconds: 60
      {{- if $servers.onePerNode }}
      affinity:
        podAntiAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
            - topologyKey: kubernetes.io/hostname
              labelSelector:
                matchLabels: {{ include "distfs.labels" (list . "server") }}
      {{- end }}
      {{- with $servers.zoneLabel }}
      topologySpreadConstraints:
        - topologyKey: {{ quote . }}
          maxSkew: 1
          whenUnsatisfiable: {{ $servers.zoneSpread }}
          labelSelector:
            matchLabels: {{ include "distfs.labels" (list $ "server") }}
      {{- end }}
      containers:
        - name: server
          {{- include "distfs.image" . | nindent 10 }}
          command: [bash, -ec, 'printenv CONFIG >/etc/distfs/server.yaml; DISTFS_JAVA_OPTS="$DISTFS_JAVA_OPTS $JAVA_OPTIONS" exec "$@"', --]
          env:
            - name: POD
              valueFrom:
                fieldRef: {fieldPath: metadata.name}
            - name: NODE
              valueFrom:
                fieldRef: {fieldPath: spec.nodeName}
            - {name: JAVA_OPTIONS, value: {{ $servers.javaOptions | default "" | quote }}}
            - name: DISTFS_MEMORY_REQUEST
              valueFrom:
                resourceFieldRef: {resource: requests.memory}
            - name: CONFIG
              {{- if eq $servers.address "dns" }}
              {{- $_ := set $fixed "address" (printf "$(POD).%s-server.%s.svc.%s:7400" .Release.Name .Release.Namespace $servers.clusterDomain) }}
              {{- end }}
              value: {{ merge $fixed $servers.config | toYaml | quote }}
          ports:
            - {name: distfs, containerPort: 7400}
            - {name: http, containerPort: 8400}
          securityContext: {allowPrivilegeEscalation: false}
          {{- if $servers.maintenance }}
          args: [bash, -c, 'trap exit TERM; sleep infinity & wait']
          {{- else }}
          # At most 3, so that scaling restarts no pod.
          args:
            - distfs-csi
            - server
            - --secret={{ .Release.Name }}-cluster
            - --node-secret={{ .Release.Name }}-nodes
            - {{ printf "--root=%s" .Values.root | quote }}
            - --founders={{ min 3 $servers.replicas }}
            {{- if and $servers.zoneLabel (not (hasKey $servers.config "domain")) }}
            - {{ printf "--domain-label=%s" $servers.zoneLabel | quote }}
            {{- end }}
          # 15 minutes: a join waits up to 10 for the other servers.
          startupProbe:
            httpGet: {path: /healthz, port: http}
            periodSeconds: 3
            timeoutSeconds: 3
            failureThreshold: 300
          livenessProbe:
            httpGet: {path: /healthz, port: http}
            timeoutSeconds: 10
            failureThreshold: 6
          readinessProbe:
            httpGet: {path: /readyz, port: http}
            periodSeconds: 5
            timeoutSeconds: 5
          {{- end }}
          resources: {{ toJson $servers.resources }}
          volumeMounts:
            - {name: data, mountPath: /var/lib/distfs}
            # Holds the key of commands in this pod; else each restart would register another.
            - {name: data, mountPath: /etc/distfs, subPath: etc}
            - {name: http, mountPath: /http}
      volumes:
        - name: http
          secret: {secretName: {{ $servers.httpTokenSecret | default (printf "%s-http" .Release.Name) | quote }}, defaultMode: 256}
  volumeClaimTemplates:
    - metadata: {name: data}
      spec:
        accessModes: [ReadWriteOnce]
        {{- with $servers.storageClass }}
        storageClassName: {{ quote . }}
        {{- end }}
        resources:
          requests: {storage: {{ $servers.size | quote }}}
{{- end }}
