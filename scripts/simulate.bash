# shellcheck shell=bash
# ./run-tests --simulate: see docs/internals/simulation.md. Needs setup.bash.

# simulate ROOT ARGUMENT...: builds what has changed, and becomes the simulation.
simulate() {
  local root=$1
  shift
  local target=$root/tests-integration/target
  local resources=$root/tests-integration/src/test/resources/simulation
  local libraries=$target/simulation-classpath.txt
  ensure_jdk
  if [[ ! -f $libraries || -n $(find "$root"/{,*/}pom.xml "$root"/*/src -newer "$libraries" -print -quit) ]]; then
    ensure_maven
    say "Compiling the simulation."
    (cd "$root" && mvn -B -q -T 2 -DskipLint -pl tests-integration -am test-compile dependency:build-classpath \
      -Dmdep.outputFile=target/simulation-classpath.txt -DexcludeTypes=pom) >&2
    touch "$libraries"
  fi
  exec "$JAVA_HOME/bin/java" "@$resources/jvm.options" "-Ddistfs.root=$root" \
    -cp "$target/test-classes:$(<"$libraries")" io.distfs.integration.simulation.SimulationMain "$@"
}
