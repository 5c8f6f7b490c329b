{{- if ne (empty .Values.external.servers) (empty .Values.external.keySecret) }}
{{- fail "set both external.servers and external.keySecret, or neither" }}
{{- end }}
{{- if and .Values.external.nodeKeySecret (not .Values.external.servers) }}
{{- fail "external.nodeKeySecret needs external.servers" }}
{{- end }}
{{- if eq (int .Values.servers.replicas) 2 }}
{{- fail "servers.replicas cannot be 2, since both servers would be needed for quorum; use 1, or 3 or more" }}
{{- end }}
{{- if eq .Values.servers.storageClass .Values.storageClass.name }}
{{- fail "servers.storageClass cannot be the class that these servers provide" }}
{{- end }}
{{- /* Other paths would put the blocks into the container, which a restart empties. */}}
{{- range keys (pick .Values.servers.config "data" "disks" "listen" "address" "http" "http-plain" "http-token-file") }}
{{- fail (printf "servers.config.%s cannot be set: the chart decides it" .) }}
{{- end }}
{{- range keys (pick .Values.mount.config "servers" "key" "subdir" "keeper" "rescue-directory" "adapter" "unshared") }}
{{- fail (printf "mount.config.%s cannot be set: the chart decides it" .) }}
{{- end }}
