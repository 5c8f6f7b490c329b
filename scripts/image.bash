# shellcheck shell=bash
# The container image. Sourced by ./package, which sets root, work and architecture.

# Prints the argument of --base as Jib takes it.
image_base() { # FILE.tar|REFERENCE
  if [[ -e $1 || $1 == *.tar ]]; then
    [[ -f $1 ]] || die "--base $1: no such file"
    tar -tf - manifest.json <"$1" &>/dev/null || die "--base $1 is not an uncompressed archive of 'docker save'"
    printf 'tar://%s\n' "$(readlink -f "$1")"
  else
    printf 'registry://%s\n' "$1"
  fi
}

# A minimal system of this machine's release, against which the Java runtime may be linked. It is wrapped
# as an archive of 'docker save', the only local form that Jib reads.
make_base() ( # DIRECTORY
  cd "$1" || exit
  # shellcheck source=/dev/null
  source /etc/os-release
  # shellcheck disable=SC2016 # mmdebstrap passes the new root to the hook
  mmdebstrap --variant=minbase --include=mount \
    --dpkgopt='path-exclude=/usr/share/'{man,locale,info}'/*' \
    --customize-hook='rm -f "$1/etc/hostname" "$1/etc/resolv.conf"' \
    "$VERSION_CODENAME" layer.tar </dev/null || exit
  printf '{"os": "linux", "architecture": "%s", "rootfs": {"type": "layers", "diff_ids": ["sha256:%s"]}}\n' \
    "$architecture" "$(sha256sum layer.tar | cut -d ' ' -f 1)" >config.json
  echo '[{"Config": "config.json", "Layers": ["layer.tar"]}]' >manifest.json
  tar --remove-files -cf base.tar manifest.json config.json layer.tar
)

make_image() { # TREE BASE ARCHIVE
  local base=$2 directory=$work/image
  local log=$directory/build.log
  local -a jars
  mkdir -p "$directory/classes" # Jib insists on it
  if [[ -z $base ]]; then
    install_packages mmdebstrap
    say "Making the base image"
    make_base "$directory" &>"$log" || image_failed mmdebstrap "$log"
    base=tar://$directory/base.tar
  fi
  say "Making the image"
  jars=("$1"/lib/*.jar)
  ensure_maven
  mvn -B -f "$root/packaging/image/pom.xml" jib:buildTar "-Dimage.work=$directory" "-Dimage.tree=$1" \
    "-Dimage.base=$base" "-Dimage.tag=$(product_version)" "-Dimage.architecture=$architecture" \
    "-Dimage.time=$(date -u -r "${jars[0]}" +%FT%TZ)" \
    -Djib.disableUpdateChecks=true -Djib.useOnlyProjectCache=true &>"$log" || image_failed Jib "$log"
  mv "$directory/jib-image.tar" "$3"
}

image_failed() { # PROGRAM LOG
  tail -n 20 "$2" >&2
  die "$1 failed; the whole output is in $2"
}
