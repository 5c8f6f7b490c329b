package io.distfs.integration.operations;

import static org.assertj.core.api.Assertions.assertThat;

import io.distfs.client.vfs.ClientSettings;
import io.distfs.integration.harness.Checkout;
import io.distfs.integration.harness.Shell;
import io.distfs.mount.config.MountKeys;
import io.distfs.shared.sizing.MemorySetting;
import io.distfs.shared.sizing.Sizes;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The launchers read settings as the programs do, and derive the limits that those count on. */
final class LauncherLimitsTest {
  @TempDir private Path root;

  private String run(String script) {
    String start = "unset DISTFS_JAVA_OPTS; source \"$0\"; cd \"$1\"; ";
    String library = Checkout.file("bin/lib/limits.bash").toString();
    return Shell.ok(List.of("bash", "-euc", start + script, library, root.toString())).strip();
  }

  private List<String> limits(String command) {
    return run(command + "; printf '%s\\n' \"${limits[@]}\"").lines().toList();
  }

  private void write(String name, String content) throws IOException {
    Files.createDirectories(root.resolve(name).getParent());
    Files.writeString(root.resolve(name), content + "\n");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "memory: 1GiB",
        "memory: 1TiB",
        "memory=03g\r\n#memory: 9GiB\r\n",
        "threads: 4\nmemory:\t'2.08 GB' # memory: 9GiB",
        "memory:\u00a05\u00a0Gi",
        "memory:\n  3221225472\n",
        "{\"threads\": 4, \"memory\": \"0.125t\"}",
        "memory: 2048M\nsubdir: /memory=9G"
      })
  void launcherAndProgramAgreeOnAFile(String text) throws IOException {
    for (Charset charset : List.of(StandardCharsets.UTF_8, StandardCharsets.UTF_16)) {
      Path file = Files.writeString(root.resolve("a b.yaml"), text, charset);
      long given = MountKeys.SCHEMA.load(file, Map.of()).get(MemorySetting.KEY);
      Sizes sizes = new Sizes(2, Math.ceilDiv(given, 1 << 20) << 20);
      long caches =
          ClientSettings.BLOCK_CACHE_BYTES_DEFAULT + ClientSettings.WRITE_BUFFER_BYTES_DEFAULT;
      long direct = (caches >> 20) + (sizes.networkBytes() >> 20) * 4 / 3;
      assertThat(limits("derive_limits mount --config 'a b.yaml'"))
          .contains(
              "-Ddistfs.memory=" + sizes.memoryBytes(), "-XX:MaxDirectMemorySize=" + direct + "m");
    }
  }

  @Test
  void optionsOverrideTheFileOfABackgroundMount() throws IOException {
    write("from/mount.yaml", "memory: 9GiB\nblock-cache: 1GiB");
    assertThat(
            limits(
                "derive_limits mount -o ro,memory=1G --config=mount.yaml -owrite-buffer=256M --background-of=from"))
        .containsExactly("-Ddistfs.memory=1073741824", "-Xmx512m", "-XX:MaxDirectMemorySize=1536m");
  }

  @Test
  void mountsLeaveMostOfALargeMachineToApplications() {
    String derive = "default_memory() { echo 65536; }; derive_limits ";
    assertThat(limits(derive + "server")).contains("-Xmx16640m");
    assertThat(limits(derive + "mount")).contains("-Xmx4352m");
    assertThat(limits(derive + "mount --embedded data")).contains("-Xmx768m");
  }

  @Test
  void explicitJvmLimitsBoundWhatIsDerived() {
    assertThat(
            limits(
                "DISTFS_JAVA_OPTS='-Xmx99m -XX:MaxDirectMemorySize=1g' derive_limits mount -o memory=64G"))
        .contains("-Ddistfs.networkMemoryMax=" + (576 << 20))
        .noneMatch(option -> option.contains("NewSize"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"auto", "", "much", "-2G", "1+1", "999999999999999P"})
  void otherValuesLeaveTheDefault(String value) {
    assertThat(limits("derive_limits mount --config absent -o memory=77G,memory=" + value))
        .isEqualTo(limits("derive_limits mount"));
  }

  @Test
  void defaultIsAQuarterOfTheLowestLimitOrAPodsRequest() throws IOException {
    write("proc/meminfo", "MemTotal:  67108864 kB");
    write("proc/self/cgroup", "4:memory:/docker/1\n1:cpu:/\n0::/a.slice/b.service");
    write("sys/fs/cgroup/a.slice/b.service/memory.max", "max");
    write("sys/fs/cgroup/memory/memory.limit_in_bytes", "9223372036854771712");
    String both = "default_memory .; DISTFS_MEMORY_REQUEST=3221225472 default_memory .";
    assertThat(run(both)).isEqualTo("16384\n3072");
    write("sys/fs/cgroup/a.slice/memory.max", Long.toString(32L << 30));
    assertThat(run(both)).isEqualTo("8192\n8192");
    write("sys/fs/cgroup/memory/memory.limit_in_bytes", Long.toString(8L << 30));
    assertThat(run(both)).isEqualTo("2048\n3072");
  }
}
