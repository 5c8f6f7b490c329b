package io.distfs.integration.operations;

import static org.assertj.core.api.Assertions.assertThat;

import io.distfs.integration.harness.Checkout;
import io.distfs.integration.harness.Shell;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The launchers start the JVM with the limits that the program's settings call for. */
class LauncherLimitsIT {
  private static final long MIB = 1L << 20;

  @TempDir private Path directory;

  private Shell.Output run(String command) {
    String start = "PATH=$0:$PATH; cd \"$1\"; ";
    return Shell.run(
        Shell.LIMIT,
        List.of(
            "bash", "-c", start + command, Checkout.file("bin").toString(), directory.toString()));
  }

  /** The flags of the JVM that a command line starts. */
  private List<String> flags(String command) {
    Shell.Output ended = run("DISTFS_JAVA_OPTS=-XX:+PrintCommandLineFlags " + command + " -V");
    assertThat(ended.status()).as(ended.text()).isZero();
    return List.of(ended.text().split("\\s+"));
  }

  private static String heap(long mebibytes) {
    return "-XX:MaxHeapSize=" + mebibytes * MIB;
  }

  private static String direct(long mebibytes) {
    return "-XX:MaxDirectMemorySize=" + mebibytes * MIB;
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "# Lab\rmemory: 3GiB\rwrite-buffer: 1GiB\r",
        "{\"write-buffer\": \"1g\", \"subdir\": \"/a,memory=9G\", \"memory\": 3221225472}"
      })
  void mountIsSizedByEveryFileThatItAccepts(String text) throws IOException {
    Files.writeString(directory.resolve("a b.yaml"), text);
    assertThat(flags("distfs-mount --config 'a b.yaml'")).contains(heap(1024), direct(1664));
  }

  @ParameterizedTest
  @ValueSource(strings = {"--config server.yaml", "format --config=server.yaml"})
  void serverIsSizedByItsFile(String arguments) throws IOException {
    Files.writeString(
        directory.resolve("server.yaml"),
        "# Lab\rdata: /srv\rmemory: 3GiB\r",
        StandardCharsets.UTF_16);
    assertThat(flags("distfs-server " + arguments)).contains(heap(1024), direct(512));
  }

  @Test
  void optionsOverrideTheFileOfABackgroundMount() throws IOException {
    Path from = Files.createDirectory(directory.resolve("from"));
    Files.writeString(from.resolve("mount.yaml"), "memory: 9GiB\nblock-cache: 1GiB");
    assertThat(
            flags(
                "distfs-mount mnt --servers a -fo ro,memory=1G --config=mount.yaml -owrite-buffer=256M --background-of=from"))
        .contains(heap(512), direct(1536));
  }

  @Test
  void placeholderThatAnOptionOverridesLeavesTheSizes() throws IOException {
    Files.writeString(directory.resolve("mount.yaml"), "servers: HOST:PORT\nmemory: 3GiB");
    assertThat(flags("distfs-mount mnt --config mount.yaml --servers a")).contains(heap(1024));
  }

  @ParameterizedTest
  @CsvSource({"distfs-server, 16640", "distfs-mount, 4352", "distfs-mount --embedded data, 768"})
  void mountsLeaveMostOfALargeMachineToApplications(String command, long heapMebibytes) {
    assertThat(flags("DISTFS_MEMORY_REQUEST=64Gi " + command)).contains(heap(heapMebibytes));
  }

  @ParameterizedTest
  @ValueSource(strings = {"auto", "much"})
  void otherValuesLeaveTheDefault(String value) {
    assertThat(flags("DISTFS_MEMORY_REQUEST=64Gi distfs-mount -o memory=77G,memory=" + value))
        .contains(heap(4352));
  }

  @ParameterizedTest
  @CsvSource({"distfs-mount mnt, 1", "distfs-server, 2"})
  void onlyTheProgramReportsAnInvalidFileOrPipe(String command, int usageStatus)
      throws IOException {
    Files.writeString(directory.resolve("bad.yaml"), "memroy: 2GiB\n");
    for (String file : List.of("bad.yaml", "<(cat bad.yaml)")) {
      // The background mount closes the descriptor of a process substitution.
      String foreground = command.contains("mount") ? " -f" : "";
      Shell.Output ended = run(command + foreground + " --config " + file);
      assertThat(ended.status()).isEqualTo(usageStatus);
      assertThat(ended.text().lines())
          .singleElement()
          .asString()
          .contains("line 1: unknown key 'memroy'");
    }
  }
}
