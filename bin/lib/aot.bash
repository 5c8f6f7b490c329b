# shellcheck shell=bash
# AOT caches (JEP 483, 515): the classes and method profiles of a training run, with which a new process
# reaches full speed sooner. ./train writes them. See docs/internals/decisions/tuning.md.

# Prints the path of the cache for program $1 of the distribution in $2, on the Java in $3. The name has a
# sum of what the JVM checks: it would ignore a stale cache, and then start without any archive.
aot_cache_path() {
  local directory=$2/aot sum
  [[ $2 != */target/distfs ]] || directory=${2%/distfs}/aot # a checkout: it outlasts a build
  sum=$(cd "$2/lib" && LC_ALL=C && { stat -L -c '%n %s %Y' -- *.jar && cat "$3/release"; } 2>&1 | cksum)
  printf '%s\n' "$directory/$1.${sum% *}.aot"
}

# As aot_cache_path; fails unless that cache may be used.
usable_aot_cache() {
  local cache
  local -a jars=("$2"/lib/*.jar)
  [[ -d $2/aot || -d ${2%/distfs}/aot ]] || return 1
  # The JVM does not start with both a cache and one of these.
  [[ ! ${DISTFS_JAVA_OPTS-} =~ -Xshare|SharedArchive|SharedClassList|DumpLoadedClassList|ArchiveClassesAtExit ]] ||
    return 1
  cache=$(aot_cache_path "$@")
  [[ -f $cache && -r $cache ]] || return 1
  # It is trusted like code, so only root and the owner of the jars may be able to replace it.
  [[ -z $(find -L "$cache" "${cache%/*}" -maxdepth 0 \
    \( -perm /022 -o ! -uid 0 ! -uid "$(stat -L -c %u "${jars[0]}")" \) -print 2>&1) ]] || return 1
  printf '%s\n' "$cache"
}

# For the training, and for runs with its cache. Machine code in a cache would depend on the processor that
# trained it.
# shellcheck disable=SC2034 # for launch.bash and ./train
aot_options=(-XX:+UnlockDiagnosticVMOptions -XX:-AOTAdapterCaching -XX:-AOTStubCaching)
