# shellcheck shell=bash
# The memory limits of a server or mount. A JVM cannot raise them once it runs, so a short-lived one
# reads the settings first, and prints the limits: see JvmLimits.java. Includes launch.bash.

# shellcheck source=bin/lib/launch.bash
source "$(dirname "${BASH_SOURCE[0]}")/launch.bash"

# As prepare_launch, for that JVM.
prepare_limits_launch() {
  local used_jars
  prepare_launch
  # The JVM opens jars in order until it finds a class, so these come first.
  printf -v used_jars '%s:' "$folder"/lib/{distfs,picocli,jackson,snakeyaml,commons-io,slf4j}-*.jar
  class_path=$used_jars$class_path
}

# Becomes that JVM. DISTFS_JAVA_OPTS is not for it: an agent or a recording would run twice.
exec_limits_jvm() { # server|mount ARGUMENT...
  local name=distfs-$1 home folder class_path cache
  # Every start waits for it, so it compiles little, verifies no class, and sets up no log.
  local -a options=(
    -Xmx64m -XX:CompressedClassSpaceSize=32m -XX:+UseSerialGC
    -XX:-UsePerfData -XX:TieredStopAtLevel=1 -XX:CompileThresholdScaling=8
    -XX:+IgnoreUnrecognizedVMOptions -XX:+UnlockDiagnosticVMOptions -XX:-BytecodeVerificationRemote
    -Dslf4j.provider=org.slf4j.helpers.NOP_FallbackServiceProvider -Dslf4j.internal.verbosity=ERROR
    '-Dpicocli.converters.excludes=java.(sql|time).*' -Dpicocli.disable.closures=true
    --enable-native-access=ALL-UNNAMED -Xlog:disable -XX:+DisplayVMOutputToStderr
  )
  prepare_limits_launch
  if cache=$(usable_aot_cache distfs-limits "$folder" "$home"); then
    options+=("-XX:AOTCache=$cache" -XX:+VerifySharedSpaces)
  fi
  # The descriptors of a keeper hold the settings that the dead daemon ran with.
  [[ ${LISTEN_PID-} != "$$" ]] || export LISTEN_PID=$BASHPID
  exec "$home/bin/java" "${options[@]}" -cp "$class_path" "io.distfs.$1.command.${1^}Limits" "${@:2}"
}

# Sets `limits` to JVM options, which DISTFS_JAVA_OPTS overrides, and `malloc_arenas`. After a daemon's
# death it also restores that daemon's DISTFS_JAVA_OPTS. Invalid settings give the default limits; the
# program then rejects them.
# shellcheck disable=SC2034 # for launch and its callers
derive_limits() { # server|mount ARGUMENT...
  local output
  output=$(exec_limits_jvm "$@") || exit
  { IFS= read -r DISTFS_JAVA_OPTS && read -r malloc_arenas && read -ra limits; } <<<"$output"
  export DISTFS_JAVA_OPTS
}
