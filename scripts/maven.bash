# shellcheck shell=bash
# The Maven that the build needs, which distributions may not have. Sourced by setup.bash.

readonly MAVEN_RELEASE=3.10.3
readonly MAVEN_SHA512=7d3df2acfb4fd2a6e0e2bd19509e336484cc7c205e6c26bdba4cf5656a6513ee64d97e8de0350eb484b8e905c9b4b0058b9a14086293fed788599b593a3c16ff

# Puts Maven 3.10 or newer into PATH. Call ensure_jdk first.
ensure_maven() {
  if ! command -v mvn >/dev/null || is_old_maven; then
    local home=$HOME/.m2/distfs/apache-maven-$MAVEN_RELEASE
    [[ -d $home ]] || fetch_maven "$home" || exit
    export PATH=$home/bin:$PATH
  fi
  trust_site_authorities
}

# By its libraries, because `mvn --version` starts a JVM. Debian's is maven-core-3.x.jar.
is_old_maven() {
  compgen -G "$(dirname "$(readlink -f "$(command -v mvn)")")/../lib/maven-core-3.?.*" >/dev/null
}

# A subshell, for its trap. The rename at the end is the commit, so concurrent runs need no lock.
fetch_maven() ( # HOME
  local url=${MVNW_REPOURL:-https://repo.maven.apache.org/maven2} work actual
  url=${url%/}/org/apache/maven/apache-maven/$MAVEN_RELEASE/apache-maven-$MAVEN_RELEASE-bin.tar.gz
  ensure_curl
  mkdir -p "${1%/*}" && work=$(mktemp -d "$1.XXXXXX") || maven_failed "${1%/*} cannot be written"
  trap 'rm -rf "$work"' EXIT
  say "Fetching Maven $MAVEN_RELEASE into $1"
  download "$url" "$work/maven.tar.gz" --silent --location || maven_failed "the download of $url failed"
  actual=$(sha512sum <"$work/maven.tar.gz")
  [[ ${actual%% *} == "$MAVEN_SHA512" ]] || maven_failed "$url does not have the SHA-512 of the release"
  tar -xzf "$work/maven.tar.gz" -C "$work" --no-same-owner && sync -f "$work" || maven_failed "$url cannot be unpacked"
  mv -T "$work/${1##*/}" "$1" || [[ -d $1 ]]
)

maven_failed() { # CAUSE
  die "no Maven was fetched: $1.
Try again, set MVNW_REPOURL to a mirror of Maven Central, or put Maven 3.10 or newer into PATH."
}

# A fetched JDK has its own certificate authorities, without those that the site added for its proxy or
# mirror. Debian's Java keeps the system's list in a file.
trust_site_authorities() {
  local authorities=/etc/ssl/certs/java/cacerts
  [[ ${MAVEN_OPTS-} != *javax.net.ssl.trustStore=* && ${JAVA_HOME-} -ef $(find_fetched_jdk javac) ]] || return 0
  if [[ ! -r $authorities ]] && compgen -G '/usr/local/share/ca-certificates/*' >/dev/null && may_install; then
    install_packages default-jre-headless
  fi
  [[ ! -r $authorities ]] || export MAVEN_OPTS="-Djavax.net.ssl.trustStore=$authorities ${MAVEN_OPTS-}"
}
