# shellcheck shell=bash
# Cuts scripts/long-tests.txt into the parts of --full and the slices of --extended. Sourced by
# ./run-tests. Its functions pass lines of that file.

# Stands for all tests without the tag `full`. They keep both cores busy for half an hour.
readonly short_tests=short-tests short_tests_seconds=3600

# Parts and slices are as few as these limits allow.
readonly part_minutes_max=70 slice_minutes_max=15

all_tests() {
  grep '^[0-9]' "$root/scripts/long-tests.txt"
  printf '%s %s\n' "$short_tests_seconds" "$short_tests"
}

rotating_tests() {
  awk '/^[0-9]/ && NF == 2' "$root/scripts/long-tests.txt"
}

# share K N: prints the Kth of N shares of standard input. Shares are consecutive lines, so a new test
# or a corrected time moves only the tests at their borders.
share() {
  awk -v wanted="$1" -v count="$2" '
    { line[NR] = $0; middle[NR] = total + $1 / 2; total += $1 }
    END { for (i = 1; i <= NR; i++) if (int(middle[i] * count / total) + 1 == wanted) print line[i] }'
}

# maven_selection Test|IT: prints the tests of standard input whose class ends so, in Surefire's syntax.
maven_selection() {
  awk -v suffix="$1" '
    $2 ~ suffix "(#|$)" { list = list separator $2; separator = "," }
    END { print list == "" ? "none" : list }'
}

# Prints how long the tests of standard input take, two at a time. The tests of one class run one after the other.
minutes_of() {
  awk -v short="$short_tests" '
    { total += $1; sub(/#.*/, "", $2); if ($2 != short && (class[$2] += $1) > longest) longest = class[$2] }
    END { printf "%d\n", ((total / 2 > longest ? total / 2 : longest) + 59) / 60 }'
}

# share_count MINUTES: prints the least number of shares of standard input of which none takes longer.
share_count() {
  local tests count k
  tests=$(cat)
  for ((count = ($(minutes_of <<<"$tests") + $1 - 1) / $1; count < 100; count++)); do
    for ((k = 1; k <= count; k++)); do
      (($(share "$k" "$count" <<<"$tests" | minutes_of) <= $1)) || continue 2
    done
    printf '%d\n' "$count"
    return
  done
  die "a test in scripts/long-tests.txt takes over $1 minutes; split it"
}

part_count() { all_tests | share_count "$part_minutes_max"; }

slice_count() { rotating_tests | share_count "$slice_minutes_max"; }

# list_shares OPTION N: prints the N shares of standard input, each under the option that runs it.
list_shares() {
  local option=$1 count=$2 tests one k
  tests=$(cat)
  for ((k = 1; k <= count; k++)); do
    one=$(share "$k" "$count" <<<"$tests")
    printf './run-tests %s %d/%d  # about %d min\n' "$option" "$k" "$count" "$(minutes_of <<<"$one")"
    awk 'NF { print "  " $2 }' <<<"$one"
  done
}

# Prints a number taken from the commit's hash; 0 in a source tree without history.
commit_number() {
  local hash=0
  if [[ -e $root/.git ]]; then
    hash=$(git "--git-dir=$root/.git" rev-parse HEAD) || return
  fi
  printf '%d\n' "0x${hash:0:7}"
}
