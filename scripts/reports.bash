# shellcheck shell=bash
# Counting what Maven's test reports say. Sourced by ./run-tests.

remove_old_reports() {
  rm -rf "$root"/*/target/*-reports
}

# Prints one line per test of all reports: passed, failed or skipped, a tab, CLASS#METHOD, and but for
# those that passed another tab and the beginning of why. An argument limits it to the report
# directories whose names begin so.
test_results() {
  find "$root" -path "$root/*/target/${1-}*-reports/TEST-*.xml" -print0 |
    xargs -0 -r cat |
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
# runs them: an ordinary user cannot do what RootCondition.java is about. Tests of object stores are
# excused where ./run-tests could not install their servers.
without_reason() {
  local test reason
  while IFS=$'\t' read -r test reason; do
    if [[ $reason == 'needs root' ]] && ((EUID != 0)); then continue; fi
    if [[ $reason == *'needs an S3 server'* && -n ${s3_servers_missing-} ]]; then continue; fi
    if [[ $reason == *'needs cgroup v1 and micromamba'* ]]; then continue; fi
    grep -v '^#' "$root/scripts/skipped-tests.txt" | grep -qF -- "$test " || printf '%s\n' "$test"
  done
}

# Prints those long tests of standard input (lines of long-tests.txt) that no report mentions, and fails if there
# is one: Surefire is content with a selection that matches nothing.
report_unrun() {
  local results test unrun=0
  results=$(test_results long-)
  while read -r _ test _; do
    [[ $test == [A-Z]* ]] || continue
    if ! grep -qE "^[a-z]+"$'\t'"[^#]*\.$test\b" <<<"$results"; then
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
  ((failed == 0)) || sed -nE 's/^failed\t([^\t]*)\t/FAILED  \1\n        /p' <<<"$results"
  ((skipped == 0)) || sed -nE 's/^skipped\t([^\t]*)\t?/SKIPPED \1  /p' <<<"$results"
  [[ -z $unexplained ]] ||
    printf 'Skipped without a reason in scripts/skipped-tests.txt, which counts as failed:\n%s\n' "$unexplained"
  printf '%s passed, %s failed, %s skipped\n' "$passed" "$failed" "$skipped"
  ((passed > 0 && failed == 0)) && [[ -z $unexplained ]]
}
