# shellcheck shell=bash
# Finding a Java. Sourced by the launchers, ./quickstart and ./run-tests.

# The oldest Java that DistFS runs on.
readonly DISTFS_JAVA_MIN=25

# Prints the feature release (25) of the Java in folder $1; nothing when there is none. The `release`
# file is read first because starting a JVM only to ask it costs a tenth of a second.
java_release_of() {
  local home=$1 version=
  [[ -x $home/bin/java ]] || return 0
  if [[ -r $home/release ]]; then
    version=$(sed -n 's/^JAVA_VERSION="\{0,1\}\([0-9][0-9]*\).*/\1/p' "$home/release")
  fi
  if [[ -z $version ]]; then
    version=$("$home/bin/java" -version 2>&1 | sed -n 's/.* version "\([0-9][0-9]*\).*/\1/p')
  fi
  printf '%s' "$version"
}

# The runtime that packages bring along, trimmed to what DistFS uses; a checkout has none.
bundled_runtime=$(readlink -m "$(dirname "$(readlink -f "${BASH_SOURCE[0]}")")/../../runtime")

# Where the system's packages put JDKs.
system_jdks=/usr/lib/jvm
# Where root's fetched JDK goes (scripts/jdk.bash). Not below HOME: mount(8) passes none, sudo may pass
# another user's, and the users of root's mount run bin/distfs too.
shared_jdk_cache=/var/cache/distfs-jdk

# Prints the directory that a JDK fetched by this user goes into.
own_jdk_cache() {
  if ((EUID == 0)); then
    printf '%s\n' "$shared_jdk_cache"
  else
    printf '%s\n' "${XDG_CACHE_HOME:-${HOME:-$(getent passwd "$EUID" | cut -d: -f6)}/.cache}/distfs-jdk"
  fi
}

# Prints the link to the complete JDK in cache $1. Machines of two architectures may share a home.
cached_jdk_link() { printf '%s\n' "$1/jdk-$DISTFS_JAVA_MIN-$HOSTTYPE"; }

# Prints the first of the resolved path $1 and its ancestors that a user other than root can change;
# nothing when there is none. In a sticky directory such as /tmp, others cannot replace root's entries.
writable_by_others() {
  local path=$1
  local -a paths=()
  while [[ $path == /?* ]]; do
    paths+=("$path")
    path=${path%/*}
  done
  find "${paths[@]}" / -maxdepth 0 \( ! -uid 0 -o -perm /022 \( ! -perm -1000 -o -samefile "$1" \) \) -print -quit ||
    printf '%s\n' "$1"
}

# Succeeds where the Java in directory $1 is new enough and has program $2.
is_suitable_java() {
  local release
  [[ -x $1/bin/$2 ]] || return 1
  release=$(java_release_of "$1")
  [[ -n $release ]] && ((release >= DISTFS_JAVA_MIN))
}

# Prints the home of a fetched JDK that has program $1: this user's, then root's. Root's must be beyond
# the reach of other users, since whoever can replace it runs code as everyone who uses it.
find_fetched_jdk() {
  local home
  if ((EUID != 0)) && home=$(readlink -e "$(cached_jdk_link "$(own_jdk_cache)")") &&
    is_suitable_java "$home" "$1"; then
    printf '%s\n' "$home"
    return 0
  fi
  home=$(readlink -e "$(cached_jdk_link "$shared_jdk_cache")") || return 1
  [[ -d $home/bin && -z $(writable_by_others "$home/bin")$(writable_by_others "$(readlink -e "$shared_jdk_cache")") ]] ||
    return 1
  is_suitable_java "$home" "$1" && printf '%s\n' "$home"
}

# Prints the home of the first Java new enough that has program $1 (java or javac): the package's own,
# JAVA_HOME, PATH, /usr/lib/jvm, then a fetched one. Fails when there is none.
find_java_home() {
  local program=$1 home
  local -a homes=("$bundled_runtime")
  [[ -z ${JAVA_HOME-} ]] || homes+=("$JAVA_HOME")
  home=$(command -v "$program") && home=$(readlink -f "$home") && homes+=("${home%/bin/*}")
  homes+=("$system_jdks"/*)
  for home in "${homes[@]}"; do
    if is_suitable_java "$home" "$program"; then
      printf '%s\n' "$home"
      return 0
    fi
  done
  find_fetched_jdk "$program"
}

# Says on standard error what to install where find_java_home found nothing for program $1.
explain_missing_java() {
  local what=runtime
  [[ $1 == java ]] || what=JDK
  cat >&2 <<EOF
No Java $what of release $DISTFS_JAVA_MIN or newer was found in JAVA_HOME (${JAVA_HOME:-not set}), in PATH, in $system_jdks
or in $(own_jdk_cache). In a checkout, ./quickstart fetches one. Otherwise install one (package
openjdk-$DISTFS_JAVA_MIN-jdk-headless where your distribution has it, or temurin-$DISTFS_JAVA_MIN-jdk from
https://adoptium.net/installation/linux) or set JAVA_HOME to where it is.
EOF
}
