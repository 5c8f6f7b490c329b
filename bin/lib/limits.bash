# shellcheck shell=bash
# The memory limits of a server or mount. A JVM cannot raise them once it runs, so the launcher reads
# the few settings that they depend on. It ignores invalid ones, which the program then rejects.
# Sizes.java derives all other sizes. Sizes here are in MiB.

# Prints a size as ByteSize.java reads it, rounded up to MiB; fails for any other text.
mebibytes() {
  local LC_ALL=C steps=kmgtp base=1024 unit=1 i whole fraction
  [[ ${1,,} =~ ^\ *([0-9]{1,15})(\.([0-9]{1,3}))?\ *(([kmgtp])(b|ib?)?|b|bytes?)?\ *$ ]] || return 1
  whole=$((10#${BASH_REMATCH[1]})) fraction=${BASH_REMATCH[3]}000
  [[ ${BASH_REMATCH[6]} != b ]] || base=1000
  if [[ ${BASH_REMATCH[5]} ]]; then
    steps=${steps%"${BASH_REMATCH[5]}"*}
    for ((i = 0; i <= ${#steps}; i++)); do unit=$((unit * base)); done
  fi
  ((whole <= (1 << 50) / unit)) || return 1
  echo $(((whole * unit + 10#${fraction:0:3} * unit / 1000 + (1 << 20) - 1) >> 20))
}

# Prints the configuration file that a command line names, without comments, and then its -o options.
given_settings() { # ARGUMENT...
  local LC_ALL=C argument previous='' file='' base=. options='' text='' line
  for argument in "$@"; do
    case $previous in --config | -o | -fo) argument=$previous=$argument ;; esac
    case $argument in
      --config=*) file=${argument#*=} ;;
      --background-of=*) base=${argument#*=} ;;
      -o?* | -fo?*) line=${argument#*o} options+=,${line#=} ;;
    esac
    previous=$argument
  done
  # shellcheck disable=SC2016,SC2088 # as TypedPath.java expands them
  case $file in
    '~/'* | '$HOME/'* | '${HOME}/'*) file=${HOME-}/${file#*/} ;;
    [!/]*) file=$base/$file ;;
  esac
  if [[ -f $file && -r $file ]]; then # a pipe can be read only once
    # Without its zero bytes, which read skips, UTF-16 looks like ASCII.
    IFS= read -r -N 1048576 text <"$file" || true
    while IFS= read -r line; do
      line=${line%%#*}
      printf '%s\n' "${line//[^[:graph:]]/ }"
    done <<<"$text"
  fi
  printf '%s\n' "$options"
}

# If a keeper has passed the state of a dead daemon, sets `recorded_sizes` and DISTFS_JAVA_OPTS to what
# that daemon ran with; otherwise fails. The offsets are those of MountState.java and SettingsArea.java.
read_recorded_settings() {
  local names=:${LISTEN_FDNAMES-}: before state incarnation copy writer
  [[ ${LISTEN_PID-} == "$$" && $names == *:state:* ]] || return 1
  before=${names%%:state:*}
  before=${before//[^:]/}
  state=/proc/self/fd/$((3 + ${#before}))
  read -r incarnation < <(od -An -td8 -j16 -N8 "$state") || return 1
  read -r copy writer < <(od -An -td8 -j128 -N16 "$state") || return 1
  ((copy > 0 && writer >= incarnation)) || return 1
  export DISTFS_JAVA_OPTS
  # shellcheck disable=SC2034 # for distfs-mount
  { read -r recorded_sizes && read -r DISTFS_JAVA_OPTS; } \
    < <(dd "if=$state" bs=1M skip=$((1023 + copy)) count=1 2>/dev/null | head -n 2)
}

# Prints the last size that such settings give a key; fails if that is none.
size_setting() { # SETTINGS KEY
  local pattern=$'.*[\n,{] *["\']?'$2$'["\']? *[:=][ \n"\']*([^]\n,}"\']*)'
  [[ $1 == *"$2"* && $'\n'$1 =~ $pattern ]] && mebibytes "${BASH_REMATCH[1]}"
}

# Prints the default of `memory`: a quarter of the RAM, or of the lowest limit of this process's cgroup
# and its ancestors. A Kubernetes pod is entitled to its request, not to a share of the node.
default_memory() { # ROOT
  local root=${1%/} ram=0 least controllers group file limit request
  [[ ! -r $root/proc/meminfo ]] || read -r _ ram _ <"$root/proc/meminfo"
  ram=$((ram >> 10)) least=$ram
  [[ ! -r $root/proc/self/cgroup ]] || while IFS=: read -r _ controllers group; do
    group=${group%/}/
    while [[ $group == */* ]]; do
      group=${group%/*}
      case ,$controllers, in
        ,,) file=$root/sys/fs/cgroup$group/memory.max ;;
        *,memory,*) file=$root/sys/fs/cgroup/memory$group/memory.limit_in_bytes ;;
        *) break ;;
      esac
      if [[ -r $file ]] && read -r limit <"$file" && [[ $limit =~ ^[0-9]{1,18}$ ]]; then
        least=$((limit >> 20 < least ? limit >> 20 : least))
      fi
    done
  done <"$root/proc/self/cgroup"
  if [[ ${DISTFS_MEMORY_REQUEST:-0} != 0 ]] && request=$(mebibytes "$DISTFS_MEMORY_REQUEST"); then
    echo $((least < ram && least / 4 > request ? least / 4 : request))
  else
    echo $((least / 4))
  fi
}

core_count() {
  if [[ ${DISTFS_JAVA_OPTS-} =~ .*ActiveProcessorCount=([1-9][0-9]*) ]]; then
    echo "${BASH_REMATCH[1]}"
  else
    OMP_NUM_THREADS='' OMP_THREAD_LIMIT='' nproc 2>/dev/null || echo 2
  fi
}

# Succeeds if the user sizes the heap or a part of it.
is_heap_given() {
  [[ ${DISTFS_JAVA_OPTS-} =~ -Xm[nsx]|Heap[A-Za-z]*Size|NewSize|NewRatio ]]
}

# Sets `limits` to JVM options, which DISTFS_JAVA_OPTS overrides, and `malloc_arenas`.
derive_limits() { # server|mount ARGUMENT...
  local program=$1 settings memory cores heap network direct young caches=0 key size
  settings=$(given_settings "${@:2}") cores=$(core_count)
  if ! memory=$(size_setting "$settings" memory); then
    memory=$(default_memory /)
    # A client's memory is for its applications.
    [[ $program != mount ]] || memory=$((memory < 16384 ? memory : 16384))
    # An embedded mount is often idle. From a heap of 1 GiB on, G1's tables take 8 MiB more, in huge pages.
    [[ " $* " != *' --embedded'[\ =]* ]] || memory=$((memory < 2048 ? memory : 2048))
  fi
  memory=$((memory > 1024 ? memory : 1024))
  if [[ $program == mount ]]; then
    for key in block-cache write-buffer; do
      size=$(size_setting "$settings" $key) || size=128
      caches=$((caches + (size > 128 ? size : 128)))
    done
  fi

  heap=$((512 + (memory - 1024) / 4))
  heap=$((heap < 30720 ? heap : 30720)) # beyond it references take twice the space
  # Sizes.networkBytes, and a third more for what pools waste.
  network=$((memory < 1536 ? 192 : memory > 12288 ? 1536 : memory / 8))
  direct=$((caches + network * 4 / 3))
  limits=("-Ddistfs.memory=$((memory << 20))" "-Xmx${heap}m" "-XX:MaxDirectMemorySize=${direct}m")
  if [[ ${DISTFS_JAVA_OPTS-} =~ .*MaxDirectMemorySize=([0-9]+[a-zA-Z]?) ]] && direct=$(mebibytes "${BASH_REMATCH[1]}"); then
    limits+=("-Ddistfs.networkMemoryMax=$(((direct - caches) * 3 / 4 << 20))")
  fi

  # A large heap is for live data. G1 would fill 60 % of it with garbage, whose rate depends on the cores.
  young=$((cores < 5 ? 304 : 64 * cores))
  if ((heap > 512 && young < heap * 6 / 10)) && ! is_heap_given; then limits+=("-XX:MaxNewSize=${young}m"); fi
  # shellcheck disable=SC2034 # for launch
  malloc_arenas=$((cores < 8 ? 2 : cores > 64 ? 16 : cores / 4))
}
