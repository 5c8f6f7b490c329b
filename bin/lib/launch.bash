# shellcheck shell=bash
# Starting a DistFS program on the JVM. Sourced by the launchers; works in a checkout (jars in
# target/distfs), in what ./package builds (jars in lib/ beside bin/) and in PREFIX/share/distfs.

launch_folder=$(dirname "$(readlink -f "${BASH_SOURCE[0]}")")
# shellcheck source=bin/lib/java.bash
source "$launch_folder/java.bash"
# shellcheck source=bin/lib/aot.bash
source "$launch_folder/aot.bash"

# Prints the folder that holds lib/ and native/; fails with what to do where there is none.
distribution_folder() {
  local checkout folder
  checkout=$(readlink -m "$launch_folder/../..")
  for folder in "${launch_folder%/*}" "$checkout" "$checkout/target/distfs"; do
    if compgen -G "$folder/lib/distfs-shared-*.jar" >/dev/null; then
      printf '%s\n' "$folder"
      return 0
    fi
  done
  echo "DistFS is not built: no jars in $checkout/target/distfs/lib. Run ./quickstart, or mvn package." >&2
  return 1
}

# Prints the folder for class archives of the distribution in $1, made if need be; fails where none can
# be written. An archive is trusted by the JVM like code: only its owner may write there.
archive_folder() {
  local folder
  if [[ $1 == */target/distfs ]]; then # a checkout: they go with it
    folder=${1%/distfs}/class-archives
  elif [[ -n ${CACHE_DIRECTORY-} ]]; then # systemd's CacheDirectory=
    folder=$CACHE_DIRECTORY
  elif ((EUID == 0)); then
    folder=/var/cache/distfs
  elif [[ -n ${HOME-} ]]; then
    folder=${XDG_CACHE_HOME:-$HOME/.cache}/distfs
  else
    return 1
  fi
  (umask 077 && mkdir -p "$folder") 2>/dev/null && [[ -O $folder && -w $folder ]] || return 1
  printf '%s\n' "$folder"
}

# Prints the class archive for program $1 of the distribution in $2, called with the arguments that
# follow: one for each of the program's `subcommands`, because what `format` loads is little of what a
# server does, and one for a mount with a server inside. The name holds a sum over the jars: the JVM
# refuses an archive of other jars, and would never write it again. Those of earlier jars are removed, and
# drafts that were not kept. Fails where the run is too short to be worth an archive, or a mistake.
class_archive() {
  local program=$1 folder=$2 archives argument sum old
  shift 2
  (($#)) || return 1
  for argument in "$@"; do
    case $argument in
      -h | --help | -V | --version) return 1 ;;
      --embedded | --embedded=*) program+=-embedded ;;
      --upgrade) program+=-upgrade ;;
    esac
  done
  if [[ ${subcommands-} && $1 != -* ]]; then
    [[ " $subcommands " == *" $1 "* ]] || return 1
    program+=-$1
  fi
  archives=$(archive_folder "$folder") || return 1
  sum=$(stat -L -c '%n %s %Y' "$folder"/lib/*.jar | cksum)
  sum=${sum% *}
  for old in "$archives"/distfs*.jsa*; do
    [[ $old == *".$sum.jsa" || ($old == *".$sum.jsa."* && $old -ef ${old%.*}) ]] || rm -f "$old"
  done
  printf '%s\n' "$archives/$program.$sum.jsa"
}

# Prints words as lines of a file of arguments for the `java` command.
argument_lines() {
  local word
  for word in "$@"; do
    word=${word//\\/\\\\}
    word=${word//\"/\\\"}
    printf '"%s"\n' "${word//$'\n'/\\n}"
  done
}

# What server and mount have in common. Huge pages, where the kernel gives them to who asks: under a
# hypervisor each miss of the address cache costs twice (docs/internals/decisions/tuning.md). Regions so large
# that a command of 512 KiB is an ordinary object: each would start a marking of the heap.
# shellcheck disable=SC2034 # for the programs that read this file
staying=(-XX:+UseG1GC -XX:G1HeapRegionSize=4m -XX:+ExitOnOutOfMemoryError -XX:+UseTransparentHugePages)
# An idle process returns memory to the system: a collection shrinks the heap, and malloc is trimmed.
staying+=(-XX:G1PeriodicGCInterval=45000 -XX:TrimNativeHeapInterval=30000)

# Prepares the environment for a JVM, and sets the caller's `home`, `folder` and `class_path`. Exits where
# Java or the jars of program `name` are missing.
prepare_launch() {
  # Arguments and paths are decoded by the locale. The caller's may not be installed (that of another
  # machine, by ssh), or not be UTF-8: a name that is not ASCII is lost then. And what is printed has the
  # same decimal point everywhere.
  export LC_ALL=C.UTF-8
  # What a site gives all its Java programs, such as another collector or a port to debug by, can keep
  # this one from starting, and each start would tell of it.
  unset JAVA_TOOL_OPTIONS JDK_JAVA_OPTIONS _JAVA_OPTIONS

  # In a folder that was removed meanwhile the JVM would not start.
  pwd -P >/dev/null 2>&1 || cd /

  home=$(find_java_home java) || {
    explain_missing_java java
    exit 1
  }
  folder=$(distribution_folder) || exit 1
  if [[ ${more_jars-} && ! -d $folder/lib/$more_jars ]]; then
    echo "$name is not built: ./quickstart leaves it out. Run mvn -DskipLint -Dmaven.test.skip=true package." >&2
    exit 1
  fi

  # An AOT cache needs the order that it was trained with. The JVM would expand * in the directory's order.
  printf -v class_path '%s:' "$folder"/lib/*.jar ${more_jars:+"$folder/lib/$more_jars/*"}
  class_path=${class_path%:}
}

# launch NAME MAIN_CLASS JVM_OPTION... -- ARGUMENT...
# Becomes the JVM: the process id of the caller is the one to signal and to wait for. The variable
# `subcommands`, where set, has those with a class archive of their own, by blanks. Other runs use the
# archive of the program called with `usual_argument`. `more_jars` names a further directory in lib/.
# `is_trained` is set if the program may have an AOT cache, which replaces the archive.
launch() {
  local name=$1 main=$2 home release folder class_path archive
  local -a options=()
  shift 2
  while [[ $1 != -- ]]; do
    options+=("$1")
    shift
  done
  shift

  prepare_launch

  # jnr and Netty reach native memory; Java $DISTFS_JAVA_MIN would warn of each or refuse.
  options+=(--enable-native-access=ALL-UNNAMED --sun-misc-unsafe-memory-access=allow)
  # RocksDB's library is mapped from here instead of being unpacked into /tmp at each start, where
  # a kill -9 would leave it.
  options+=("-Djava.library.path=$folder/native")
  # Less inlining: a third of the time spent on compiling, which a young process takes from its work.
  options+=(-XX:FreqInlineSize=50 -XX:InlineSmallCode=500 -XX:MaxInlineLevel=6)
  # What the JVM's compiler is known to get wrong is left out:
  # - Java 25 to 27 now and then take an object made in a loop for null (JDK-8385993). On a busy database
  #   that failed a read with EIO, about once in an hour.
  # - Java 25 before 25.0.3 may lose bytes stored one by one in a short array (JDK-8370405).
  release=$(java_release_of "$home")
  if ((release < 28)); then options+=(-XX:+UnlockDiagnosticVMOptions -XX:-ReduceAllocationMerges); fi
  if ((release < 26)); then options+=(-XX:-MergeStores); fi
  # Netty's events for the flight recorder would load the recorder at each start.
  options+=(-Dio.netty.jfr.enabled=false)
  # Netty passes the TLS key through a key store in memory, whose 10,000 rounds of hashing protect nothing.
  options+=(-Dkeystore.pkcs12.keyPbeIterationCount=1)
  # Protobuf would warn at each start of JRaft's old generated code, which parses only what servers send.
  options+=(-Dcom.google.protobuf.use_unsafe_pre22_gencode=true)
  # Buffers that leak are for the tests to find, which look at each; here it would cost a stack trace
  # now and then.
  options+=(-Dio.netty.leakDetection.level=disabled)
  # All programs run from the same jars; each has a logging set-up of its own in them.
  options+=("-Dlogback.configurationFile=logback-$name.xml")
  # Start-up: loaded classes are kept between runs, in an archive that the JVM writes when it ends and
  # checks against its own version and the class path. DISTFS_CLASS_ARCHIVE=off goes without.
  if [[ ${DISTFS_JAVA_OPTS-} == *-XX:AOT* ]]; then
    : # the caller decides, and the JVM does not start with an archive as well
  elif [[ ${is_trained-} ]] && archive=$(usable_aot_cache "$name" "$folder" "$home"); then
    options+=("-XX:AOTCache=$archive" "${aot_options[@]}")
  elif [[ ${DISTFS_CLASS_ARCHIVE:-on} != off ]] &&
    archive=$(class_archive "$name" "$folder" "$@"); then
    if [[ ! -e $archive ]]; then # a draft, which the program keeps or not: see ClassArchive.java
      options+=("-Ddistfs.missingClassArchive=$archive")
      archive+=.$BASHPID
    fi
    options+=(-XX:+AutoCreateSharedArchive "-XX:SharedArchiveFile=$archive")
  elif [[ ${DISTFS_CLASS_ARCHIVE:-on} != off && ${usual_argument-} ]] &&
    archive=$(class_archive "$name" "$folder" "$usual_argument") && [[ -e $archive ]]; then
    options+=("-XX:SharedArchiveFile=$archive") # only read: it has most of what any run loads
  fi
  # The JVM otherwise checks only the header of a cache or archive, and crashes on damage further in.
  options+=(-XX:+VerifySharedSpaces)
  options+=(-Xlog:cds=off -Xlog:cds+dynamic=off -Xlog:aot=off)

  # JRaft takes the JVM's own signal for suspending threads (SIGUSR2) for itself and answers it with
  # files in the working folder: a profiler would fill that, and see nothing. Give the JVM another.
  export _JAVA_SR_SIGNUM=${_JAVA_SR_SIGNUM:-38}
  # Few malloc arenas: see Sizes.mallocArenas.
  # A value that an earlier launcher has exported is not the user's choice.
  if [[ -z ${MALLOC_ARENA_MAX-} || $MALLOC_ARENA_MAX == "${DISTFS_DERIVED_ARENAS-}" ]]; then
    export MALLOC_ARENA_MAX=${malloc_arenas:-2} DISTFS_DERIVED_ARENAS=${malloc_arenas:-2}
  fi
  # Huge pages for native memory too: the tables that RocksDB keeps.
  export GLIBC_TUNABLES=${GLIBC_TUNABLES:-glibc.malloc.hugetlb=1}

  local -a more=()
  read -ra more <<<"${DISTFS_JAVA_OPTS-}"
  # The options go through a pipe, as what bash makes of a text of up to 64 KiB: `ps` shows the
  # program's name and arguments, and nothing has to be written anywhere.
  local from
  exec {from}<<<"$(argument_lines "${options[@]}" "${more[@]}" -cp "$class_path" "$main")"
  exec -a "$name" "$home/bin/java" "@/proc/self/fd/$from" "$@"
}
