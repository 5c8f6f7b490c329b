# shellcheck shell=bash
# Steps of KubernetesIT. Sourced on the node of scripts/one-node-kubernetes, in the checkout.
set -Eeuo pipefail

CHART=packaging/helm/distfs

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
  [[ $1 != install ]] || values=("--set="{image.repository=localhost/distfs,servers.onePerNode=false,servers.config.capacity=4GiB}
    "--set="controller.sidecars.{provisioner,resizer}=)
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
