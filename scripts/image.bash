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
  mmdebstrap --variant=minbase --include=mount,ca-certificates \
    --dpkgopt='path-exclude=/usr/share/'{man,locale,info}'/*' \
    --customize-hook='rm -f "$1/etc/hostname" "$1/etc/resolv.conf"' \
    "$VERSION_CODENAME" layer.tar </dev/null || exit
  printf '{"os": "linux", "architecture": "%s", "rootfs": {"type": "layers", "diff_ids": ["sha256:%s"]}}\n' \
    "$architecture" "$(sha256sum layer.tar | cut -d ' ' -f 1)" >config.json
  echo '[{"Config": "config.json", "Layers": ["layer.tar"]}]' >manifest.json
  tar --remove-files -cf base.tar manifest.json config.json layer.tar
)

# The first part must be a host, or the image would go to Docker Hub.
is_reference() {
  [[ $1 =~ ^([a-zA-Z0-9.-]+(:[0-9]+)?)(/[a-z0-9][a-z0-9._-]*)+(:[a-zA-Z0-9_][a-zA-Z0-9._-]{0,127})?$ ]] &&
    [[ ${BASH_REMATCH[1]} == *[.:]* || ${BASH_REMATCH[1]} == localhost ]]
}

# Prints a tag that differs between builds of different sources. Nodes do not pull a tag that they have.
image_tag() ( # PACKAGE_VERSION
  cd "$root" || exit
  if [[ -e .git ]]; then
    git=(git --git-dir=.git --work-tree=.)
    changes=$("${git[@]}" diff --binary HEAD && "${git[@]}" ls-files -z --others --exclude-standard | xargs -0r sha256sum --)
  else
    changes=$(date +%s)
  fi
  printf '%s%s-%s\n' "${1/+/-}" "${changes:+-$(sha256sum <<<"$changes" | cut -c 1-8)}" "$architecture"
)

# Sets `jib` to the command that builds this image.
make_image() { # TREE BASE REFERENCE ARCHIVE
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
  say "Making the image $3"
  jars=("$1"/lib/*.jar)
  ensure_maven
  jib=(mvn -B -f "$root/packaging/image/pom.xml" "-Dimage.work=$directory" "-Dimage.tree=$1"
    "-Dimage.base=$base" "-Dimage.reference=$3" "-Dimage.architecture=$architecture"
    "-Dimage.time=$(date -u -r "${jars[0]}" +%FT%TZ)"
    -Djib.disableUpdateChecks=true -Djib.useOnlyProjectCache=true)
  # As Docker does, it lets a registry on this machine do without TLS.
  [[ ! $3 =~ ^(localhost|127\.0\.0\.1)[:/] || $base != tar://* ]] || jib+=(-Djib.allowInsecureRegistries=true)
  "${jib[@]}" jib:buildTar &>"$log" || image_failed Jib "$log"
  mv "$directory/jib-image.tar" "$4"
}

push_image() {
  local log=$work/image/push.log
  say "Pushing the image"
  "${jib[@]}" jib:build &>"$log" || image_failed "The push" "$log"
}

# The chart, with this build's image as its default.
make_chart() { # PACKAGE_VERSION REFERENCE ARCHIVE
  local chart=$work/chart/distfs
  mkdir -p "$work/chart"
  cp -r "$root/packaging/helm/distfs" "$chart"
  sed -i "s|^version: .*|version: $1|; s|^appVersion: .*|appVersion: \"${2##*:}\"|" "$chart/Chart.yaml"
  sed -i "s|^  repository: .*|  repository: ${2%:*}|; s|^  architecture: .*|  architecture: $architecture|" "$chart/values.yaml"
  tar -C "$work/chart" --owner=0 --group=0 --numeric-owner -czf "$3" distfs
}

image_failed() { # PROGRAM LOG
  tail -n 20 "$2" >&2
  die "$1 failed; the whole output is in $2"
}
