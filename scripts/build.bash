# shellcheck shell=bash
# Building, only where something changed. Needs setup.bash.

readonly BUILD_ERROR_LINES_MAX=30

# Succeeds where every source is older than what was assembled from it. Packaging makes the folder
# `native` anew each time, last, so its time is the time of the build.
is_built() {
  local stamp=$root/target/distfs/native newer
  compgen -G "$root/target/distfs/lib/distfs-cli-*.jar" >/dev/null || return 1
  [[ -d $stamp ]] || return 1
  newer=$(find "$root/pom.xml" "$root"/*/pom.xml "$root"/*/src/main -newer "$stamp" -print -quit)
  [[ -z $newer ]]
}

has_csi_driver() { compgen -G "$root/target/distfs/lib/distfs-csi-*.jar" >/dev/null; }

has_benchmarks() { [[ -d $root/benchmarks/target/classes ]]; }

# Builds what a mount and `distfs` need, without tests and lint; with argument `csi` also the CSI driver,
# with `benchmarks` also those.
# A driver or benchmarks from an earlier build are rebuilt too, so that they neither vanish nor go stale.
build_if_needed() { # mount|csi|benchmarks
  local log=$root/target/quickstart-build.log modules=packaging began=$SECONDS
  local -a options=(-B -T 2 -DskipLint -Dmaven.test.skip=true)
  case $1 in
    mount) is_built && return 0 ;;
    csi) has_csi_driver && is_built && return 0 ;;
    benchmarks) has_benchmarks && is_built && return 0 ;;
  esac
  has_csi_driver || [[ $1 == csi ]] || options+=(-DskipCsi)
  if has_benchmarks || [[ $1 != mount ]]; then modules+=,benchmarks; fi
  ensure_maven
  mkdir -p "$root/target"
  say "Building; Maven downloads missing libraries first. The whole output is in $log"
  (cd "$root" && mvn "${options[@]}" -pl "$modules" -am package) 2>&1 | tee "$log" | show_module_progress || {
    show_build_errors "$log" >&2
    die "the build failed; the whole output is in $log"
  }
  say "Built in $((SECONDS - began)) s."
}

# Filters the output of `mvn -B` to a line for each module that starts. Not awk, because Debian's holds
# its input back until a buffer is full.
show_module_progress() {
  local line began=$SECONDS
  while IFS= read -r line; do
    show_module_start "$line" $((SECONDS - began))
  done
}

# show_module_start LINE SECONDS: prints "   12 s  [3/8] rules" if Maven starts a module with that line.
show_module_start() {
  local start='^\[INFO\] Building (DistFS )?(.+) [0-9][^ ]* +(\[[0-9]+/[0-9]+\])$'
  [[ ! $1 =~ $start ]] || printf '%5d s  %s %s\n' "$2" "${BASH_REMATCH[3]}" "${BASH_REMATCH[2]}"
}

# Prints why the Maven run with log $1 failed: its errors without the advice on Maven's options, or the
# end of the log where Maven did not get as far.
show_build_errors() {
  if grep -aq '^\[ERROR\]' "$1"; then
    # With -Werror the cause is a warning of the compiler.
    awk -v most="$BUILD_ERROR_LINES_MAX" '/^\[ERROR\] (To see the full stack trace|Re-run Maven)/ { exit }
      /^\[ERROR\] [^ ]|^\[ERROR\]  +[^ ]|^\[WARNING\] .*\.java:/ && !seen[$0]++ && shown++ < most' "$1"
  else
    tail -n "$BUILD_ERROR_LINES_MAX" "$1"
  fi
}
