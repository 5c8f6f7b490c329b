package io.distfs.integration.operations;

import static org.assertj.core.api.Assertions.assertThat;

import io.distfs.integration.harness.Checkout;
import io.distfs.integration.harness.Ports;
import io.distfs.integration.harness.Shell;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Programs start from the classes that an earlier run has left, which takes half the time. */
@Tag("full")
class ClassArchiveIT {
  /** In a checkout of its own that nothing has run in; the variables are the caller's. */
  private static final String MISTAKES_THEN_TWO_ROUNDS =
      """
      cd "$folder"
      cp -r "$checkout/bin" .
      mkdir target mnt
      ln -s "$checkout/target/distfs" target/distfs
      address=127.0.0.1:$port server=
      printf 'data: %s/data\\nlisten: %s\\n' "$PWD" $address >server.yaml
      trap 'umount -l mnt 2>/dev/null || true; kill $server 2>/dev/null || true' EXIT

      logged() { # NAME COMMAND...
        DISTFS_JAVA_OPTS="${DISTFS_JAVA_OPTS-} -Xlog:class+load:file=$PWD/$1.classes" exec "${@:2}"
      }
      mount_and_unmount() { # NAME OPTION...
        (logged "$1" bin/distfs-mount mnt "${@:2}" --pid-file pid --log-file mount.log)
        pid=$(<pid)
        umount mnt
        timeout 60 tail --pid="$pid" -s 0.1 -f /dev/null
      }

      for program in distfs-server 'distfs-server format' 'distfs status' 'distfs-mount mnt'; do
        if bin/$program --mistyped; then exit 1; fi
      done
      for round in first second; do
        rm -rf data
        (logged format bin/distfs-server format --config server.yaml)
        logged server bin/distfs-server --config server.yaml &
        server=$!
        mount_and_unmount mount --servers $address
        (logged status bin/distfs status --servers $address)
        kill $server
        wait $server
        mount_and_unmount embedded --embedded embedded --listen $address
      done
      """;

  // Never cleaned up through a mount that did not go away.
  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  Path folder;

  @Test
  void theArchiveIsOfARunThatDidTheWorkWhateverRanBefore() throws IOException {
    String variables =
        "folder='%s' checkout='%s' port=%d\n".formatted(folder, Checkout.file(""), Ports.row(4));
    Shell.bash(variables + MISTAKES_THEN_TWO_ROUNDS);

    for (String run : List.of("format", "server", "mount", "status", "embedded")) {
      List<String> loaded = Files.readAllLines(folder.resolve(run + ".classes"));
      long fromJars = loaded.stream().filter(line -> line.contains("source: file:")).count();
      assertThat(fromJars).as("classes that %s read from jars", run).isLessThan(loaded.size() / 10);
    }
    try (var left = Files.list(folder.resolve("target/class-archives"))) {
      assertThat(left.filter(file -> !Files.isSymbolicLink(file)))
          .as("none by a mistake")
          .hasSize(5);
    }
  }

  /** The JVM would refuse the old one at each start, and never write another over it. */
  @Test
  void anArchiveOfOtherJarsGivesWayToANewOne() throws IOException {
    Path distribution = folder.resolve("target/distfs");
    Path jar = Files.createDirectories(distribution.resolve("lib")).resolve("a.jar");
    Files.writeString(jar, "first");
    Path first = classArchive(distribution);
    Files.writeString(first, "");
    assertThat(classArchive(distribution)).isEqualTo(first).exists();
    Files.writeString(jar, "second");
    Path second = classArchive(distribution);
    assertThat(second).isNotEqualTo(first);
    assertThat(second.getParent()).isEqualTo(first.getParent());
    assertThat(first).doesNotExist();
  }

  /** Each would leave a file of some megabytes. */
  @ParameterizedTest
  @ValueSource(strings = {"statsu", "--help", "--version", ""})
  void aMistakeOrAQuestionLeavesNoArchive(String argument) throws IOException {
    Path distribution = folder.resolve("target/distfs");
    Files.writeString(Files.createDirectories(distribution.resolve("lib")).resolve("a.jar"), "");
    assertThat(classArchive(distribution, "status").status()).isZero();
    Shell.Output ended = classArchive(distribution, argument);
    assertThat(ended.status()).isEqualTo(1);
    assertThat(ended.text()).isEmpty();
  }

  private static Path classArchive(Path distribution) {
    Shell.Output ended = classArchive(distribution, "--config");
    assertThat(ended.status()).as(ended.text()).isZero();
    return Path.of(ended.text().strip());
  }

  private static Shell.Output classArchive(Path distribution, String argument) {
    String command =
        "source \"$0\"; subcommands='status info'; class_archive distfs \"$1\" ${2:+\"$2\"}";
    String library = Checkout.file("bin/lib/launch.bash").toString();
    return Shell.run(
        Shell.LIMIT, List.of("bash", "-uc", command, library, distribution.toString(), argument));
  }
}
