{{/* These two take (list $ COMPONENT). */}}
{{- define "distfs.labels" -}}
{{ dict "app.kubernetes.io/name" "distfs" "app.kubernetes.io/instance" (first .).Release.Name "app.kubernetes.io/component" (last .) | toJson }}
{{- end }}

{{- define "distfs.metadata" -}}
name: {{ (first .).Release.Name }}-{{ last . }}
namespace: {{ (first .).Release.Namespace | quote }}
labels: {{ include "distfs.labels" . }}
{{- end }}

{{- define "distfs.image" -}}
{{- $repository := required "set image.repository to where you pushed the image of ./package --image" .Values.image.repository -}}
image: {{ printf "%s:%v" $repository (.Values.image.tag | default .Chart.AppVersion) | quote }}
imagePullPolicy: {{ .Values.image.pullPolicy }}
terminationMessagePolicy: FallbackToLogsOnError
{{- end }}

{{/* An upgrade neither adds nor changes it: Kubernetes would delete the mount pods of all other nodes at once. */}}
{{- define "distfs.architecture" -}}
{{- $wanted := .Values.image.architecture | default "" }}
{{- $present := lookup "apps/v1" "DaemonSet" .Release.Namespace (printf "%s-node" .Release.Name) }}
{{- $selected := dig "spec" "template" "spec" "nodeSelector" "kubernetes.io/arch" "" $present }}
{{- if and $wanted $selected (ne $wanted $selected) }}
{{- fail (printf "this release runs on %s, but the image is for %s; build it on such a machine" $selected $wanted) }}
{{- end }}
{{- if or $selected (not $present) }}{{ $wanted }}{{ end }}
{{- end }}

{{/* Takes (list $ VALUES), the values with the pod's nodeSelector and tolerations. */}}
{{- define "distfs.pod" -}}
imagePullSecrets: {{ toJson (first .).Values.image.pullSecrets }}
{{- $selector := (last .).nodeSelector | default dict | deepCopy }}
{{- with include "distfs.architecture" (first .) }}
{{- $selector = merge $selector (dict "kubernetes.io/arch" .) }}
{{- end }}
nodeSelector: {{ toJson $selector }}
tolerations: {{ toJson (last .).tolerations }}
enableServiceLinks: false
{{- end }}

{{- define "distfs.nodePod" -}}
{{ include "distfs.pod" (list . .Values.nodes) }}
priorityClassName: {{ .Values.nodes.priorityClassName | quote }}
automountServiceAccountToken: false
{{- end }}

{{/* Takes the values of a class. */}}
{{- define "distfs.classMetadata" -}}
name: {{ .name | quote }}
{{- with .labels }}
labels: {{ toJson . }}
{{- end }}
{{- with .annotations }}
annotations: {{ toJson . }}
{{- end }}
{{- end }}

{{/* For a plugin with --ready-file=/tmp/ready. */}}
{{- define "distfs.readyFile" -}}
readinessProbe:
  exec:
    command: [test, -e, /tmp/ready]
  periodSeconds: 5
  timeoutSeconds: 5
{{- end }}

{{/* The Secret of a client, by (list . "cluster") or (list . "nodes"). */}}
{{- define "distfs.secret" -}}
{{- $external := (first .).Values.external }}
{{- $own := eq (last .) "nodes" | ternary (default "" $external.nodeKeySecret) "" }}
{{- coalesce $own $external.keySecret (printf "%s-%s" (first .).Release.Name (last .)) | quote }}
{{- end }}

{{/* The environment of a container that connects to the servers, by the same arguments. */}}
{{- define "distfs.clientEnv" -}}
- name: DISTFS_MEMORY_REQUEST
  valueFrom:
    resourceFieldRef: {resource: requests.memory}
- name: SERVERS
  {{- with (first .).Values.external.servers }}
  value: {{ quote . }}
  {{- else }}
  valueFrom:
    secretKeyRef: {name: {{ include "distfs.secret" . }}, key: servers}
  {{- end }}
{{- end }}

{{/* Only these two entries: the server token is not for clients. They copy them, because a client updates its list of servers. */}}
{{- define "distfs.keys" -}}
- name: keys
  secret:
    secretName: {{ include "distfs.secret" . }}
    defaultMode: 256
    items:
      - {key: key.p12, path: key.p12}
      - {key: key-servers.json, path: key-servers.json}
{{- end }}
