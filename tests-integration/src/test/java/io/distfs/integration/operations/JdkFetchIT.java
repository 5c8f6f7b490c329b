package io.distfs.integration.operations;

import static org.assertj.core.api.Assertions.assertThat;

import io.distfs.integration.harness.Checkout;
import io.distfs.integration.harness.Ports;
import io.distfs.integration.harness.Shell;
import io.distfs.integration.operations.FakeAdoptium.Fault;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * {@code ensure_jdk} on a machine without a JDK and without apt, in directories with blanks. The
 * scripts see only the programs that a test puts on their PATH, and Adoptium only on loopback.
 */
@Tag("any-user")
class JdkFetchIT {
  private static final String TOOLS =
      "cat chmod curl dirname find flock gzip ln mkdir readlink rm sed sha256sum tail tar";
  private static final String ENSURE = "ensure_jdk; echo \"home=$JAVA_HOME\"";
  private static final String CONDA_INSTALLS =
      """
      echo "$*" >>"$HOME/conda calls"
      mkdir -p "$5/lib"
      /bin/cp -r "$HOME/jdk" "$5/lib/jvm"
      chmod -R g+w "$5"
      """;

  @TempDir Path folder;

  private Path home = Path.of("");
  private Path cache = Path.of("");
  private String adoptiumUrl = "";

  @BeforeEach
  void makeMachine() throws IOException {
    home = Files.createDirectory(folder.toRealPath().resolve("my home"));
    cache = home.resolve(".cache/distfs-jdk");
    adoptiumUrl = "http://127.0.0.1:" + Ports.free(1).getFirst();
    Shell.bash(
        """
        cd '%s'
        chmod 755 .
        mkdir -p tools jdk/bin
        for tool in %s; do ln -s "$(command -v $tool)" tools/; done
        echo 'JAVA_VERSION="25.0.1"' >jdk/release
        """
            .formatted(home, TOOLS));
    writeProgram("jdk/bin/java", "true");
    writeProgram("jdk/bin/javac", "true");
    writeProgram("tools/sync", "true"); // the real one waits for all that other tests have written
  }

  /** JUnit would log a warning for each. */
  @AfterEach
  void removeLinksToTools() {
    Shell.ok(List.of("rm", "-r", home.resolve("tools").toString()));
  }

  @ParameterizedTest
  @CsvSource({"x86_64, x64", "aarch64, aarch64"})
  void adoptiumArchiveIsFetchedOnce(String machine, String architecture) throws IOException {
    try (FakeAdoptium adoptium = serve(Fault.NONE)) {
      String script = "HOSTTYPE=" + machine + "; " + ENSURE;
      Path jdk = cache.resolve("jdk-25-" + machine + ".files");
      assertThat(succeeds(script))
          .contains("Temurin 25", "from " + adoptium.url(), "into " + jdk, "home=" + jdk);
      List<String> requests = adoptium.requests();
      assertThat(requests.getFirst()).contains("/linux/" + architecture + "/");

      assertThat(succeeds(script)).isEqualTo("home=" + jdk + "\n");
      assertThat(adoptium.requests()).isEqualTo(requests);
      assertThat(cache).isDirectoryNotContaining("glob:**.work");
    }
  }

  @ParameterizedTest
  @CsvSource({
    "API_ERROR, error: 503",
    "NO_REDIRECT, did not redirect to an archive",
    "MISSING_CHECKSUM, error: 404",
    "PAGE_AS_CHECKSUM, holds no SHA-256",
    "WRONG_CHECKSUM, is published",
    "ARCHIVE_ERROR, error: 404",
    "TRUNCATED_BODY, curl: (18)"
  })
  void failedDownloadNamesItsCause(Fault fault, String cause) throws IOException {
    try (FakeAdoptium _ = serve(fault)) {
      fetchFails(cause);
    }
  }

  @Test
  void unreachableServerIsNamed() {
    fetchFails("curl: (7)", adoptiumUrl);
  }

  @Test
  void jdkThatDoesNotRunIsNotKept() throws IOException {
    writeProgram("jdk/bin/javac", "echo GLIBC_9 not found; exit 1");
    try (FakeAdoptium _ = serve(Fault.NONE)) {
      fetchFails("GLIBC_9 not found", "no JDK 25 that runs");
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"micromamba", "conda"})
  void condaIsPreferredAndUsesOnlyCondaForge(String program) throws IOException {
    writeProgram("tools/" + program, CONDA_INSTALLS);
    assertThat(succeeds(ENSURE))
        .contains("from conda-forge with " + program + " into " + cache)
        .endsWith(".files/lib/jvm\n");
    assertThat(home.resolve("conda calls"))
        .content()
        .endsWith(" --override-channels -c conda-forge openjdk=25\n");
    assertThat(succeeds("find \"$shared_jdk_cache\" ! -type l -perm /022")).isEmpty();
  }

  @Test
  void failingCondaIsQuoted() throws IOException {
    writeProgram("tools/micromamba", CONDA_INSTALLS + "echo No space left >&2; exit 1");
    fetchFails("No space left", "micromamba could not install openjdk=25");
  }

  @Test
  void killedAttemptIsNotTakenForAJdk() throws IOException {
    writeProgram("tools/micromamba", CONDA_INSTALLS + ": >\"$5/stale\"; kill -KILL $PPID");
    assertThat(run(ENSURE).status()).isNotZero();
    assertThat(cache).isDirectoryRecursivelyContaining("glob:**/bin/javac");
    assertThat(run("find_java_home java").status()).isEqualTo(1);

    writeProgram("tools/micromamba", CONDA_INSTALLS);
    assertThat(succeeds(ENSURE)).contains("Fetching", "home=" + cache);
    assertThat(succeeds("find \"$shared_jdk_cache\" -name stale")).isEmpty();
  }

  @Test
  void twoRunsAtOnceFetchOneJdk() throws IOException {
    // The first to get the lock installs only when the other has said that it waits.
    writeProgram(
        "tools/micromamba",
        "/usr/bin/timeout 60 /bin/sh -c 'until /bin/grep -q Waiting \"$HOME/both\"; do /bin/sleep 0.05; done'\n"
            + CONDA_INSTALLS);
    succeeds(
        """
        (%1$s) >>"$HOME/both" &
        first=$!
        (%1$s) >>"$HOME/both"
        wait $first
        """
            .formatted(ENSURE));
    assertThat(Files.readAllLines(home.resolve("conda calls"))).hasSize(1);
    assertThat(Files.readAllLines(home.resolve("both")))
        .filteredOn(line -> line.startsWith("home=" + cache))
        .hasSize(2);
  }

  @ParameterizedTest
  @CsvSource({"HOSTTYPE=riscv64, x86_64 and aarch64", "OSTYPE=linux-musl, needs Linux with glibc"})
  void unsupportedMachineIsRefused(String machine, String reason) {
    Shell.Output ended = run(machine + "; " + ENSURE);
    assertThat(ended.text()).contains(reason);
    assertThat(ended.status()).isEqualTo(1);
    assertThat(cache).doesNotExist();
  }

  @Test
  void olderJavaThatMavenBroughtIsPassedOver() throws IOException {
    writeProgram("tools/micromamba", CONDA_INSTALLS);
    succeeds(ENSURE);
    Shell.bash(
        """
        cd '%s'
        mkdir jvm
        cp -r jdk jvm/17
        echo 'JAVA_VERSION="17.0.1"' >jvm/17/release
        ln -s "$PWD/jvm/17/bin/java" tools/
        """
            .formatted(home));
    assertThat(succeeds("find_java_home java")).startsWith(cache.toString());
  }

  @Test
  @Tag("root")
  void rootsJdkIsFoundWithoutAHome() throws IOException {
    writeProgram("tools/micromamba", CONDA_INSTALLS);
    succeeds(ENSURE);
    assertThat(succeeds("unset HOME; find_java_home java")).startsWith(cache.toString());
  }

  @ParameterizedTest
  @Tag("root")
  @ValueSource(
      strings = {"chown nobody ..", "chmod g+w ..", "chmod 1777 .", "chown nobody \"$HOME\""})
  void rootRunsNoJdkThatOthersCanReplace(String change) throws IOException {
    writeProgram("tools/micromamba", CONDA_INSTALLS);
    succeeds(ENSURE);
    Shell.bash("HOME='%s'; cd '%s'; %s".formatted(home, cache, change));

    assertThat(run("find_java_home java").status()).isEqualTo(1);
    Shell.Output ended = run(ENSURE);
    assertThat(ended.text()).contains("other users can change");
    assertThat(ended.status()).isEqualTo(1);
  }

  private void fetchFails(String... causes) {
    Shell.Output ended = run(ENSURE);
    assertThat(ended.text()).contains(causes).contains("install a JDK by hand", "JAVA_HOME");
    assertThat(ended.status()).isEqualTo(1);
    assertThat(cache.toFile().list()).containsExactly("lock");
  }

  private FakeAdoptium serve(Fault fault) throws IOException {
    Path archive = home.resolve("jdk.tar.gz");
    Shell.bash("tar -C '%s' --owner=1234 -czf '%s' jdk".formatted(home, archive));
    FakeAdoptium adoptium = new FakeAdoptium(Files.readAllBytes(archive), fault);
    adoptiumUrl = adoptium.url();
    return adoptium;
  }

  private void writeProgram(String name, String body) throws IOException {
    Path file = Files.writeString(home.resolve(name), "#!/bin/sh\n" + body + "\n");
    Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rwxr-xr-x"));
  }

  private String succeeds(String script) {
    Shell.Output ended = run(script);
    assertThat(ended.status()).as(ended.text()).isZero();
    return ended.text();
  }

  private Shell.Output run(String script) {
    String machine =
        """
        root=$1
        source "$root/scripts/setup.bash"
        system_jdks=$HOME/jvm shared_jdk_cache=$HOME/.cache/distfs-jdk
        """;
    return Shell.run(
        Shell.LIMIT,
        List.of(
            "env",
            "-i",
            "HOME=" + home,
            "PATH=" + home.resolve("tools"),
            "DISTFS_ADOPTIUM_URL=" + adoptiumUrl,
            "/bin/bash",
            "-euo",
            "pipefail",
            "-c",
            machine + script,
            "quickstart",
            Checkout.file("").toString()));
  }
}
