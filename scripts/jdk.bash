# shellcheck shell=bash
# Fetching a JDK into the user's cache, where apt has none. Sourced by setup.bash. Layout of the cache:
#
#   jdk-25-ARCH          link to the JDK's home, made last; bin/lib/java.bash looks only at this
#   jdk-25-ARCH.files/   a conda environment, or Adoptium's archive unpacked
#   jdk-25-ARCH.work/    downloads, removed afterwards
#   lock                 held while any of these changes

readonly JDK_LOCK_SECONDS_MAX=1800
readonly JDK_CONNECT_SECONDS_MAX=30
readonly JDK_STALL_SECONDS_MAX=60

# A subshell, for its umask, lock and trap. Every step is checked, so it does not rely on `set -e`.
fetch_jdk() (
  local cache link conda home unsafe
  refuse_unsupported_machine
  umask 022 # root's JDK serves every user
  cache=$(readlink -m "$(own_jdk_cache)")
  mkdir -p "$cache" || jdk_failed "the directory $cache cannot be created"
  if ((EUID == 0)); then
    unsafe=$(writable_by_others "$cache")
    [[ -z $unsafe ]] || jdk_failed "other users can change $unsafe, so root must not run a JDK from $cache"
  fi
  lock_jdk_cache "$cache"
  ! find_fetched_jdk javac >/dev/null || return 0 # another run was first

  link=$(cached_jdk_link "$cache")
  local files=$link.files work=$link.work
  rm -rf "$link" "$files" "$work" || jdk_failed "an earlier attempt cannot be removed from $cache"
  trap 'rm -rf "$work"; [[ -L $link ]] || rm -rf "$files"' EXIT
  mkdir -m 700 "$work" || jdk_failed "the directory $work cannot be created"
  if conda=$(command -v micromamba || command -v conda); then
    install_conda_jdk "$conda" "$files" "$work"
    home=$files/lib/jvm
  else
    install_adoptium_jdk "$files" "$work"
    home=$files
  fi
  chmod -R go-w "$files" || jdk_failed "$files cannot be write-protected" # conda's are group-writable
  if ! "$home/bin/javac" -version >"$work/javac.log" 2>&1 || ! is_suitable_java "$home" javac; then
    cat "$work/javac.log" >&2
    jdk_failed "what was fetched is no JDK $DISTFS_JAVA_MIN that runs on this machine"
  fi
  sync -f "$files" || jdk_failed "$files cannot be written to disk"
  ln -s "${home#"$cache"/}" "$link" || jdk_failed "the link $link cannot be created" # the commit
  say "The JDK is ready. To run mvn yourself: export JAVA_HOME=${link@Q}"
)

# Both sources, like DistFS's native libraries, are built for glibc on two architectures.
refuse_unsupported_machine() {
  [[ $HOSTTYPE == x86_64 || $HOSTTYPE == aarch64 ]] ||
    die "no JDK is fetched for $HOSTTYPE: DistFS runs on x86_64 and aarch64"
  [[ $OSTYPE == linux || $OSTYPE == linux-gnu* ]] ||
    die "no JDK is fetched for $OSTYPE: DistFS needs Linux with glibc, such as Debian or Ubuntu"
}

# Takes descriptor 8. A download that outlives its killed script inherits it, and so keeps others out.
lock_jdk_cache() { # CACHE
  (umask 077 && : >>"$1/lock") || jdk_failed "the directory $1 cannot be written" # a reader could hold it
  exec 8>>"$1/lock"
  flock -n 8 && return 0
  say "Waiting for another run that is fetching a JDK into $1"
  flock -w "$JDK_LOCK_SECONDS_MAX" 8 || jdk_failed "another run has held $1/lock for $JDK_LOCK_SECONDS_MAX s"
}

# With a package cache of its own: the environment's files are hard links into it, and the user's may be
# shared with others.
install_conda_jdk() { # PROGRAM FILES WORK
  say "Fetching OpenJDK $DISTFS_JAVA_MIN (500 MiB on disk) from conda-forge with ${1##*/} into $2"
  CONDA_PKGS_DIRS=$3/packages "$1" create -y -q -p "$2" --override-channels -c conda-forge "openjdk=$DISTFS_JAVA_MIN" \
    </dev/null >"$3/conda.log" 2>&1 || {
    tail -n 20 "$3/conda.log" >&2
    jdk_failed "${1##*/} could not install openjdk=$DISTFS_JAVA_MIN from conda-forge"
  }
}

# Adoptium's API redirects to the newest archive, whose SHA-256 is published at its URL + .sha256.txt.
# See https://adoptium.net/installation/ci-scripts.
install_adoptium_jdk() { # FILES WORK
  local api=${DISTFS_ADOPTIUM_URL:-https://api.adoptium.net} archive=$2/jdk.tar.gz url wanted actual
  api=${api%/}/v3/binary/latest/$DISTFS_JAVA_MIN/ga/linux/${HOSTTYPE/x86_64/x64}/jdk/hotspot/normal/eclipse
  ensure_curl
  say "Fetching Eclipse Temurin $DISTFS_JAVA_MIN (300 MiB on disk) from $api into $1"
  url=$(download "$api" /dev/null --silent --write-out '%{redirect_url}') || jdk_failed "the request for $api failed"
  [[ $url == https://* || $url == "${api%%:*}"://* ]] ||
    jdk_failed "$api did not redirect to an archive over ${api%%:*}, but to '$url'"

  download "$url.sha256.txt" "$2/sha256.txt" --silent --location || jdk_failed "the download of $url.sha256.txt failed"
  read -r wanted _ <"$2/sha256.txt" || true # its line may have no end
  [[ $wanted =~ ^[0-9a-f]{64}$ ]] || jdk_failed "$url.sha256.txt holds no SHA-256"

  local progress=--silent
  [[ ! -t 2 ]] || progress=--progress-bar
  say "Downloading $url"
  download "$url" "$archive" "$progress" --location || jdk_failed "the download of $url failed"
  actual=$(sha256sum <"$archive")
  [[ ${actual%% *} == "$wanted" ]] || jdk_failed "$url has SHA-256 ${actual%% *}, but $wanted is published"

  if ! mkdir "$1" || ! tar -xzf "$archive" -C "$1" --strip-components=1 --no-same-owner --no-same-permissions; then
    jdk_failed "$url cannot be unpacked into $1"
  fi
}

# curl prints the cause of a failure. A redirect never leads from HTTPS to anything else.
download() { # URL FILE CURL_OPTION...
  curl --fail --show-error --connect-timeout "$JDK_CONNECT_SECONDS_MAX" \
    --speed-limit 1 --speed-time "$JDK_STALL_SECONDS_MAX" --proto-redir "=https,${1%%:*}" \
    --output "$2" "${@:3}" --url "$1"
}

jdk_failed() { # CAUSE
  die "no JDK was fetched: $1.
Try again, or install a JDK by hand:
  1. Download the JDK $DISTFS_JAVA_MIN archive for Linux on $HOSTTYPE from https://adoptium.net/temurin/releases
  2. Compare its sha256sum with the published one, and unpack it: tar -xzf ARCHIVE -C DIRECTORY
  3. Set JAVA_HOME to the unpacked directory, or as root move that into $system_jdks; then repeat this command."
}
