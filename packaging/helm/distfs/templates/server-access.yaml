{{- if not .Values.external.servers }}
{{- range list "cluster" "nodes" }}
# The servers fill it. It outlives the release, as their claims do.
apiVersion: v1
kind: Secret
metadata:
  {{- include "distfs.metadata" (list $ .) | nindent 2 }}
  annotations: {helm.sh/resource-policy: keep}
---
{{- end }}
{{- if not .Values.servers.httpTokenSecret }}
apiVersion: v1
kind: Secret
metadata:
  {{- include "distfs.metadata" (list . "http") | nindent 2 }}
data:
  {{- $present := lookup "v1" "Secret" .Release.Namespace (printf "%s-http" .Release.Name) }}
  token: {{ dig "data" "token" (randAlphaNum 32 | b64enc) $present }}
---
{{- end }}
apiVersion: v1
kind: ServiceAccount
metadata:
  {{- include "distfs.metadata" (list . "server") | nindent 2 }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  {{- include "distfs.metadata" (list . "server") | nindent 2 }}
rules:
  - {apiGroups: [""], resources: [secrets], resourceNames: [{{ .Release.Name }}-cluster, {{ .Release.Name }}-nodes], verbs: [get, update]}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  {{- include "distfs.metadata" (list . "server") | nindent 2 }}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: {{ .Release.Name }}-server}
subjects:
  - {kind: ServiceAccount, name: {{ .Release.Name }}-server, namespace: {{ .Release.Namespace | quote }}}
{{- if .Values.servers.zoneLabel }}
---
# A server reads the zone of its node.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: {{ .Release.Name }}-server
rules:
  - {apiGroups: [""], resources: [nodes], verbs: [get]}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: {{ .Release.Name }}-server
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: {{ .Release.Name }}-server}
subjects:
  - {kind: ServiceAccount, name: {{ .Release.Name }}-server, namespace: {{ .Release.Namespace | quote }}}
{{- end }}
{{- end }}
