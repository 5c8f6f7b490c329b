# shellcheck shell=bash
# ./run-tests --simulate: see docs/internals/simulation.md. Needs setup.bash.

# compile_simulation ROOT: builds what has changed, and lists the libraries in simulation-classpath.txt.
compile_simulation() {
  local root=$1
  local libraries=$root/tests-integration/target/simulation-classpath.txt
  ensure_jdk
  if [[ ! -f $libraries || -n $(find "$root"/{,*/}pom.xml "$root"/*/src -newer "$libraries" -print -quit) ]]; then
    ensure_maven
    say "Compiling the simulation."
    (cd "$root" && mvn -B -q -T 2 -DskipLint -pl tests-integration -am test-compile dependency:build-classpath \
      -Dmdep.outputFile=target/simulation-classpath.txt -DexcludeTypes=pom) >&2
    touch "$libraries"
  fi
}

# simulate ROOT ARGUMENT...: becomes the simulation.
simulate() {
  local root=$1
  shift
  local target=$root/tests-integration/target
  local resources=$root/tests-integration/src/test/resources/simulation
  compile_simulation "$root"
  exec "$JAVA_HOME/bin/java" "@$resources/jvm.options" "-Ddistfs.root=$root" \
    -cp "$target/test-classes:$(<"$target/simulation-classpath.txt")" io.distfs.integration.simulation.SimulationMain "$@"
}
