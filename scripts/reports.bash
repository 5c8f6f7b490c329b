# shellcheck shell=bash
# What ./run-tests prints of Maven's output and of its test reports. Needs build.bash.

readonly PROGRESS_SECONDS=30 FAILURE_LINES_MAX=25 DETAILED_FAILURES_MAX=10 SLOWEST_CLASSES=20

remove_old_reports() {
  rm -rf "$root"/*/target/*-reports "$root/target/failed-tests"
}

# Only reports from now on count. Those of the plain run stay beside those of --extended.
begin_reports() {
  mkdir -p "$root/target"
  touch "$root/target/reports-begin"
  : >"$root/target/long-tests-run"
}

# Prints this run's reports.
reports() {
  find "$root"/*/target -maxdepth 2 -path "$root/*/target/*-reports/TEST-*.xml" \
    -newer "$root/target/reports-begin" -print0 2>/dev/null | xargs -0 -r cat
}

# Filters the output of `mvn -B` to the modules, the count of finished tests, and each failed class.
show_test_progress() {
  local line began=$SECONDS shown=$SECONDS tests=0
  local ended='^\[[A-Z]+\] Tests run: ([0-9]+), Failures: ([0-9]+), Errors: ([0-9]+), .* -- in .*\.([A-Za-z0-9]+)$'
  while IFS= read -r line; do
    [[ $line == \[* ]] || continue
    show_module_start "$line" $((SECONDS - began))
    [[ $line =~ $ended ]] || continue
    ((tests += BASH_REMATCH[1])) || true
    if ((BASH_REMATCH[2] + BASH_REMATCH[3] > 0)); then
      printf '%5d s  FAILED %s; details follow at the end\n' $((SECONDS - began)) "${BASH_REMATCH[4]}"
    elif ((SECONDS - shown >= PROGRESS_SECONDS)); then
      printf '%5d s  %d tests, up to %s\n' $((SECONDS - began)) "$tests" "${BASH_REMATCH[4]}"
      shown=$SECONDS
    fi
  done
}

# Maven's summary before this has the time of each module.
report_times() {
  printf '\nThe slowest classes, in seconds:\n'
  reports | sed -nE 's/^<testsuite .* name="[^"]*\.([^".]+)" time="([0-9]+)[^"]*".*/\2 \1/p' |
    sort -rn | sed -n "1,${SLOWEST_CLASSES}p"
}

# Prints the beginning of each failure's text, and what KeptLogs.java has added to it.
failure_details() {
  reports | awk -v lines="$FAILURE_LINES_MAX" -v most="$DETAILED_FAILURES_MAX" '
    !cdata && /^ *<testcase / {
      test = $0
      sub(/^ *<testcase name="/, "", test)
      sub(/" classname="([^"]*\.)?/, " of ", test)
      sub(/".*/, "", test)
    }
    !cdata && /^ *<(failure|error)[ >].*<!\[CDATA\[/ && failures++ < most {
      print "---- " test
      isFailure = 1; shown = 0; isEvidence = 0
    }
    /<!\[CDATA\[/ { cdata = 1; sub(/.*<!\[CDATA\[/, "") }
    /\]\]>/ { cdata = 0; sub(/\]\]>.*/, "") }
    /^Caused by: |^\t*Suppressed: / { isEvidence = sub(/.*KeptLogs\$Evidence: /, "") }
    isFailure && NF && !/^\t+at (java|jdk|org)\./ && (isEvidence || shown++ < lines) { print "  " substr($0, 1, 300) }
    !cdata { isFailure = 0 }'
}

# Prints one line per test of all reports: passed, failed or skipped, a tab, CLASS#METHOD, and but for
# those that passed another tab and the beginning of why.
test_results() {
  reports |
    awk '
      function attribute(line, name,    rest) {
        if (!match(line, " " name "=\"[^\"]*\"")) return ""
        rest = substr(line, RSTART + length(name) + 3, RLENGTH - length(name) - 4)
        return rest
      }
      function plain(text) {
        gsub(/&#1[03];|&#9;/, " ", text)
        gsub(/&lt;/, "<", text)
        gsub(/&gt;/, ">", text)
        gsub(/&quot;/, "\"", text)
        gsub(/&apos;/, "\047", text)
        gsub(/&amp;/, "\\&", text)
        return substr(text, 1, 400)
      }
      function finish() {
        if (test != "") print outcome "\t" test (outcome == "passed" ? "" : "\t" reason)
        test = ""
      }
      # Text of tests may hold anything; it is in CDATA, which is passed over.
      cdata { if (/\]\]>/) cdata = 0; else next }
      /^ *<testcase / {
        finish()
        test = attribute($0, "classname") "#" attribute($0, "name")
        outcome = "passed"
      }
      /^ *<(failure|error)[ >]/ {
        outcome = "failed"
        reason = plain(attribute($0, "message"))
        if (reason == "") reason = attribute($0, "type")
      }
      /^ *<skipped/ {
        outcome = "skipped"
        reason = plain(attribute($0, "message"))
      }
      /<\/testsuite>/ { finish() }
      /<!\[CDATA\[/ && !/\]\]>/ { cdata = 1 }
      END { finish() }'
}

# Prints those tests of standard input that neither scripts/skipped-tests.txt gives a reason for nor who
# runs them: an ordinary user cannot do what RootCondition.java is about. Nor those that --without
# has left out (OptionalTool.java).
without_reason() {
  local test reason
  while IFS=$'\t' read -r test reason; do
    if [[ $reason == 'needs root' ]] && ((EUID != 0)); then continue; fi
    if [[ $reason == *'left out by --without '* ]]; then continue; fi
    grep -v '^#' "$root/scripts/skipped-tests.txt" | grep -qF -- "$test " || printf '%s\n' "$test"
  done
}

# Prints those long tests of standard input (lines of long-tests.txt) that have not run, and fails if there
# is one: Surefire is content with a selection that matches nothing. The report of an integration test mixes
# long and short tests, so LongTestRecord.java lists the long ones.
report_unrun() {
  local results test unrun=0
  results=$(test_results | cut -f2 | grep -v '^[^#]*IT#'; cat "$root/target/long-tests-run")
  while read -r _ test _; do
    [[ $test == [A-Z]* ]] || continue
    if ! grep -qE "^[^#]*\.$test\b" <<<"$results"; then
      printf 'NOT RUN %s\n' "$test"
      unrun=1
    fi
  done
  return "$unrun"
}

# Prints what failed, what was skipped, and the counts as the last line. Fails where a test failed,
# was skipped without a reason, or where there was none at all.
report_counts() {
  local results passed failed skipped unexplained
  results=$(test_results)
  passed=$(grep -c '^passed' <<<"$results") || true
  failed=$(grep -c '^failed' <<<"$results") || true
  skipped=$(grep -c '^skipped' <<<"$results") || true
  unexplained=$(sed -n 's/^skipped\t//p' <<<"$results" | without_reason)
  ((failed == 0)) || failure_details
  ((failed == 0)) || sed -nE 's/^failed\t([^\t]*)\t/FAILED  \1\n        /p' <<<"$results"
  ((skipped == 0)) || sed -nE 's/^skipped\t[^\t]*\t?//p' <<<"$results" | sort | uniq -c |
    sed -E 's/^ *([0-9]+) (.*Assumption failed: )?/Skipped \1: /'
  [[ -z $unexplained ]] ||
    printf 'Skipped without a reason in scripts/skipped-tests.txt, which counts as failed:\n%s\n' "$unexplained"
  printf '%s passed, %s failed, %s skipped\n' "$passed" "$failed" "$skipped"
  ((passed > 0 && failed == 0)) && [[ -z $unexplained ]]
}
