# shellcheck shell=bash
# Steps of KubernetesIT. Sourced on the node of scripts/one-node-kubernetes, in the checkout.
set -Eeuo pipefail

: "${CHART:?}"

diagnose() {
  echo "failed: $1"
  kubectl get pods -o wide
  kubectl events --types=Warning | tail -n 8
  kubectl logs -l app.kubernetes.io/name=distfs --prefix --tail=8 --ignore-errors
}
trap '((BASH_SUBSHELL)) || diagnose "$BASH_COMMAND"' ERR

await() {
  local end=$((SECONDS + 300))
  until "$@" &>/dev/null; do
    ((SECONDS < end)) || { echo "timed out: $*" && return 1; }
    sleep 1
  done
}

pod() { kubectl get pods -l "app.kubernetes.io/component=$1" -o "jsonpath={.items[*].metadata.$2}"; }
logs() { kubectl logs -l "app.kubernetes.io/component=$1" --tail=-1; }
image() { kubectl get ds/distfs-mount -o 'jsonpath={..containers[0].image}'; }

make_disks() {
  local disk
  for disk in disk{1..3}; do
    kubectl apply -f - <<END
{apiVersion: v1, kind: PersistentVolume, metadata: {name: $disk}, spec: {
  capacity: {storage: 100Gi}, accessModes: [ReadWriteOnce], hostPath: {path: /var/lib/disks/$disk, type: DirectoryOrCreate}}}
END
  done
}

# Without the sidecars, whose images cannot be pulled.
release() { # install|upgrade OPTION...
  local -a values=(--reset-then-reuse-values)
  # The node is a PID namespace, where a mount does not write behind by default.
  [[ $1 != install ]] || values=("--set="{image.repository=localhost/distfs,servers.onePerNode=false,servers.config.capacity=4GiB}
    "--set="controller.sidecars.{provisioner,resizer}= "--set=mount.config.write-behind=true")
  helm "$1" distfs "$CHART" "${values[@]}" --wait --timeout 10m "${@:2}"
}

uninstall() {
  kubectl delete pod example --grace-period=1 --ignore-not-found
  helm uninstall distfs
  await eval '! kubectl get pods | grep distfs-'
}

empty_disk() { # ORDINAL
  local disk
  disk=$(kubectl get pvc "data-distfs-server-$1" -o 'jsonpath={.spec.volumeName}')
  rm -r "/var/lib/disks/${disk:?}"/*
}

healthy() {
  await eval 'kubectl exec distfs-server-0 -- distfs status --wait | grep "3 alive of 3"'
  kubectl exec distfs-server-0 -- distfs status --wait
}

scale_servers() {
  kubectl scale statefulset/distfs-server "--replicas=$1"
  await eval "((\$(pod server name | wc -w) == $1))"
}

# What the provisioner makes of the controller's response.
persistent_volume() { # ID BYTES
  kubectl apply -f - <<END
{apiVersion: v1, kind: PersistentVolume, metadata: {name: $1}, spec: {
  capacity: {storage: $2}, accessModes: [ReadWriteMany], storageClassName: distfs,
  csi: {driver: csi.distfs.io, volumeHandle: $1, volumeAttributes: {storage.kubernetes.io/csiProvisionerIdentity: test}}}}
END
}

# The claim and the pod of the manual.
start_pod() { # NAME
  # shellcheck disable=SC2016 # Markdown's fences
  sed -n '/^```yaml/,/^```$/p' docs/guide/kubernetes.md |
    sed "1d; \$d; s|busybox|localhost/busybox:local|; s|name: example|name: $1|" | kubectl apply -f -
  kubectl wait --for=condition=Ready "pod/$1" --timeout=5m
}

# SeaweedFS on the node, with the bucket "backups". It ends with the cluster.
start_bucket() { # PROGRAMS
  mkdir /var/lib/bucket
  echo '{"identities": [{"name": "test", "actions": ["Admin", "Read", "Write", "List"],
    "credentials": [{"accessKey": "access", "secretKey": "secret"}]}]}' >/var/lib/bucket/s3.json
  # Its sockets go into /tmp, which the node shares with the host.
  # shellcheck disable=SC2016 # for the inner shell
  env -C /var/lib/bucket setsid -f unshare -m sh -c 'mount -t tmpfs tmpfs /tmp && exec "$@"' - "$1/weed" server -dir=. \
    -ip=10.99.0.1 -ip.bind=10.99.0.1 -master.telemetry=false -master.peers=none -master.volumeSizeLimitMB=256 \
    -volume.port=9340 -volume.max=16 -volume.minFreeSpace=0 -s3 -s3.config=s3.json -s3.port.iceberg=0 \
    </dev/null &>/var/log/weed.log
  await curl -fm 5 --noproxy '*' -X POST http://10.99.0.1:8888/buckets/backups/
}

add_store() { # OPTION...
  printf 'access-key: access\nsecret-key: secret\n' | kubectl exec -i distfs-server-0 -- tee /tmp/s3.yaml >/dev/null
  await kubectl exec distfs-server-0 -- distfs stores add vault --endpoint http://10.99.0.1:8333 --region us-east-1 \
    --bucket backups --credentials-file /tmp/s3.yaml "$@"
}

# The loop of the manual.
restore_volumes() { # ID
  eval "id=$1; $(sed -n '/^ *for volume in/,/^ *done$/p' docs/guide/kubernetes.md)"
}

# Of the mount pod that runs now.
has_mode() { await eval "logs mount | grep 'write-behind is $1'"; }

intact() { timeout 300 kubectl exec "$1" -- sh -c 'seq 500000 | cmp - /data/kept'; }

restart() { # COMPONENT
  kubectl delete pod "$(pod "$1" name)"
  await kubectl wait --for=condition=Ready pod -l "app.kubernetes.io/component=$1" --timeout=5s
  [[ $1 != keeper ]] || await eval 'logs keeper | grep holding'
}

# One dd keeps the file open, and reports any error of a write, the fsync or the close.
start_writer() {
  start_pod writer
  # shellcheck disable=SC2016 # for the pod's shell
  kubectl exec writer -- sh -c '
    exec >/tmp/errors 2>&1
    rm -f /data/lines
    { i=0; until [ -e /tmp/stop ]; do echo $((i += 1)); sleep 0.05; done; echo $i >/tmp/count; } |
      { dd of=/data/lines bs=64 conv=fsync; echo $? >/tmp/status; } &'
  await kubectl exec example -- test -s /data/lines
}

# The other pod sees new lines.
advances() {
  # shellcheck disable=SC2016 # for the pod's shell
  timeout 300 kubectl exec example -- sh -ec 'n=$(wc -l </data/lines); until [ $(wc -l </data/lines) -gt $n ]; do sleep 1; done'
}

finish_writer() {
  kubectl exec writer -- touch /tmp/stop
  await kubectl exec writer -- test -s /tmp/status
  kubectl exec writer -- sh -c 'cat /tmp/errors; grep -x 0 /tmp/status'
  kubectl exec example -- sh -c "seq $(kubectl exec writer -- cat /tmp/count) | cmp - /data/lines"
  echo "all lines are present"
  kubectl delete pod writer --grace-period=1 --timeout=2m
}
