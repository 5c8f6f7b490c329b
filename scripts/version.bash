# shellcheck shell=bash
# Version numbers. Sourced by ./package.

# Prints the version that the programs report.
product_version() {
  sed -n 's|.*<revision>\(.*\)</revision>.*|\1|p' "$root/pom.xml"
}

# Prints VERSION+TIME.COUNT, so that apt takes a package of a later commit for an upgrade. The commit time
# comes first, because a shallow clone has the wrong count; the count orders commits of the same second.
# A source tree without history gives the bare version.
package_version() {
  local suffix='' time count
  local -a git=(git "--git-dir=$root/.git")
  if [[ -e $root/.git ]]; then
    time=$(TZ=UTC "${git[@]}" log -1 --no-show-signature --format=%cd --date=format-local:%Y%m%d%H%M%S) || return
    count=$("${git[@]}" rev-list --count HEAD) || return
    suffix=+$time.$count
  fi
  printf '%s%s\n' "$(product_version)" "$suffix"
}
