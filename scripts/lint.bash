# shellcheck shell=bash
# Error Prone, NullAway and the formatter's check, beside the tests. Needs setup.bash and build.bash.

lint_log=$root/target/run-tests-lint.log

# lint MAVEN_OPTION...: lints a copy of the sources. In the checkout, Maven would skip what it compiled
# with -DskipLint, or replace classes under the running tests.
lint() (
  copy=$(mktemp -d)
  trap 'rm -rf "$copy"' EXIT
  mkdir -p "$root/target"
  cd "$root" && cp -r --parents .mvn pom.xml ./*/pom.xml ./*/src "$copy" && cd "$copy" || exit
  mvn -B -T 2 --fail-at-end "$@" test-compile spotless:check 2>&1 | sed -u "s|$copy/||g" >"$lint_log"
)

# report_lint STATUS: fails unless that is 0.
report_lint() {
  if (($1 == 0)); then
    say "Lint found nothing."
  else
    show_build_errors "$lint_log"
    say "Lint failed; see $lint_log. To repeat it: ./run-tests --lint"
    return 1
  fi
}

# start_lint TEST_LOG MAVEN_OPTION...: lints in the processor time that the tests leave unused. It needs a
# session of its own, because Linux compares nice values only within one, and sessions by their autogroup.
start_lint() {
  local test_log=$1
  shift
  mkdir -p "$root/target"
  : >"$test_log"
  : >"$lint_log"
  # shellcheck disable=SC2016 # for the inner shell
  setsid nice -n 19 bash -c '
    [[ ! -w /proc/self/autogroup ]] || echo 19 >/proc/self/autogroup
    # The tests may first have to fetch Java and Maven.
    until [[ -s $0 ]]; do
      kill -0 "$PPID" && sleep 1 || exit
    done
    exec "$@"' "$test_log" "$root/run-tests" --lint -- "$@" >/dev/null &
  lint_process=$!
  trap 'kill -- "-$lint_process" 2>/dev/null || true' EXIT
}

# Waits for what start_lint has started, and fails if that has.
finish_lint() {
  local status=0
  ! kill -0 "$lint_process" 2>/dev/null || say "Waiting for lint; its output is in $lint_log"
  wait "$lint_process" || status=$?
  trap - EXIT
  report_lint "$status"
}
