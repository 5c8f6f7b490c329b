package io.distfs.mount.assembly;

import static org.assertj.core.api.Assertions.assertThat;

import io.distfs.mount.assembly.WriteModeRule.Host;
import io.distfs.mount.config.MountKeys;
import io.distfs.mount.config.MountSettings;
import io.distfs.mount.option.MountOptions;
import io.distfs.shared.inspect.WriteMode;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class WriteModeRuleTest {
  private static final Host SAFE = new Host(true, false, "6.18.0");

  private static MountSettings settings(String text) {
    return settings(text, "127.0.0.1:7400");
  }

  private static MountSettings settings(String text, String servers) {
    MountOptions options = MountOptions.parse(List.of(text), MountKeys.names(), true);
    Map<String, String> given = new HashMap<>(options.settings());
    given.put("servers", servers);
    return new MountSettings(
        Path.of("/mnt"),
        MountKeys.SCHEMA.load(null, given),
        options,
        null,
        null,
        null,
        null,
        new MountSettings.Origin(List.of(text), false));
  }

  private static WriteModeRule rule(String options, Host host) {
    return new WriteModeRule(settings(options), host, true);
  }

  @ParameterizedTest
  @ValueSource(strings = {"6.18", "6.18.0-rc1", "7.0.1", "10.2.0"})
  void rootWritesBehindOnAKernelThatSendsSyncfs(String kernel) {
    WriteModeRule rule = rule("", new Host(true, false, kernel));
    assertThat(rule.prefersBlockDevice()).isTrue();
    assertThat(rule.mode(true, false).writesBehind()).isTrue();
  }

  @ParameterizedTest
  @ValueSource(strings = {"5.19.0", "6.8.0-45-generic", "6.17.13+deb13-amd64", "unknown"})
  void anOlderKernelGetsABlockDeviceOnlyForConfiguredWriteBehind(String kernel) {
    Host host = new Host(true, false, kernel);
    assertThat(rule("", host).prefersBlockDevice()).isFalse();
    assertThat(rule("", host).mode(true, false).text()).startsWith("off: Linux before 6.18");
    assertThat(rule("write-behind=true", host).prefersBlockDevice()).isTrue();
  }

  @Test
  void aContainerGetsABlockDeviceOnlyForConfiguredWriteBehind() {
    Host host = new Host(true, true, SAFE.kernel());
    assertThat(rule("", host).prefersBlockDevice()).isFalse();
    assertThat(rule("write-behind=true", host).prefersBlockDevice()).isTrue();
  }

  @ParameterizedTest
  @CsvSource({
    "false, false, direct, true, true, root",
    "true, true, direct, true, true, PID namespace",
    "true, false, jnr, true, true, jnr",
    "true, false, direct, false, true, keeper",
    "true, false, direct, true, false, loop device"
  })
  void eachObstacleYieldsOnlyToTheConfigurationAndToAnOlderMount(
      boolean isRoot,
      boolean isInContainer,
      String adapter,
      boolean hasKeeper,
      boolean isFuseblk,
      String named) {
    Host host = new Host(isRoot, isInContainer, SAFE.kernel());
    var auto = new WriteModeRule(settings("adapter=" + adapter), host, hasKeeper);
    var forced = new WriteModeRule(settings("write-behind,adapter=" + adapter), host, hasKeeper);

    assertThat(auto.mode(isFuseblk, false).text()).startsWith("off").contains(named);
    assertThat(auto.mode(isFuseblk, true).text()).startsWith("on: kept").contains(named);
    assertThat(forced.mode(isFuseblk, false).text()).startsWith("on: configured").contains(named);
  }

  @ParameterizedTest
  @ValueSource(strings = {"write-behind=false", "sync", "write-behind=true,dirsync"})
  void aMountThatIsToldToWaitDoesSoWhoeverMountedIt(String options) {
    WriteModeRule rule = rule(options, SAFE);
    assertThat(List.of(rule.mode(true, false), rule.mode(false, true)))
        .noneMatch(WriteMode::writesBehind);
  }

  @Test
  void aBlockDeviceNeedsRootAndTheDirectAdapterAndCanBeDeclined() {
    assertThat(rule("", new Host(false, false, SAFE.kernel())).prefersBlockDevice()).isFalse();
    assertThat(rule("adapter=jnr", SAFE).prefersBlockDevice()).isFalse();
    assertThat(rule("no_blkdev,write-behind", SAFE).prefersBlockDevice()).isFalse();
  }

  @Test
  void theSourceNamesAsManyServersAsFitIntoAFileName() {
    String servers =
        IntStream.rangeClosed(1, 9)
            .mapToObj(id -> "distfs-server-%d.distfs-server.storage.svc:7400".formatted(id))
            .collect(Collectors.joining(","));
    assertThat(MountAssembly.source(settings("", servers)))
        .isEqualTo(servers.substring(0, servers.indexOf(",distfs-server-6")));
  }
}
