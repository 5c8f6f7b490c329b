package io.distfs.integration.operations;

import static org.assertj.core.api.Assertions.assertThat;

import io.distfs.integration.harness.Checkout;
import io.distfs.integration.harness.Shell;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The units are what systemd understands, and name programs that exist. */
class SystemdUnitsIT {
  @TempDir Path folder;

  @ParameterizedTest
  @CsvSource({
    "distfs-server.service, distfs-server.service",
    "distfs-mount@.service, distfs-mount@mnt-distfs.service"
  })
  void unitPassesSystemdAnalyze(String source, String instance) throws IOException {
    assertAccepted(unit(source, instance));
  }

  @Test
  void sleepWaitsForTheFlush() throws IOException {
    String name = "distfs-sleep.service";
    String unit = Files.readString(Checkout.file("systemd").resolve(name));
    String bin = Checkout.file("bin").toString().replace(" ", "\\x20");
    assertAccepted(Files.writeString(folder.resolve(name), unit.replace("=/sbin", "=" + bin)));
    assertThat(setting(name, "Before=")).isEqualTo("sleep.target");
  }

  /** systemd makes a unit of the mount itself, and counts it as local; a shutdown stops both. */
  @Test
  void mountAndItsServiceAreOrderedInNoCircle() throws IOException {
    String text = "[Mount]\nWhat=127.0.0.1:7400\nWhere=/mnt/distfs\nType=fuse.distfs\n";
    Path mount = Files.writeString(folder.resolve("mnt-distfs.mount"), text);
    assertAccepted(unit("distfs-mount@.service", "distfs-mount@mnt-distfs.service"), mount);
  }

  /** The JVM trusts class archives like code: root's must not be the server's to write. */
  @Test
  void unitsOfTwoUsersShareNoCache() throws IOException {
    assertThat(cache("distfs-server.service")).isNotEqualTo(cache("distfs-mount@.service"));
  }

  /** Else each would start a JVM every few seconds until somebody looks. */
  @Test
  void whatOnlyAPersonCanMendIsNotTriedAgain() throws IOException {
    String missing = folder.resolve("none.yaml").toString();
    Path wrong = Files.writeString(folder.resolve("wrong.yaml"), "no-such-key: 1\n");
    String point = folder.toString();
    for (String config : List.of(missing, wrong.toString())) {
      assertThat(isTriedAgain("distfs-server", "--config", config)).isFalse();
      assertThat(isTriedAgain("distfs-mount", "-f", "--config", config, point)).isFalse();
    }
  }

  /** As at boot, before the network is there: in a namespace without any. */
  @Test
  void namesThatAreNotKnownYetAreTriedAgain() throws IOException {
    Path server = folder.resolve("server.yaml");
    String yaml = "data: " + folder.resolve("data") + "\ncapacity: 1GiB\nlisten: ";
    Files.writeString(server, yaml + "127.0.0.1\n");
    Shell.ok(List.of(Checkout.bin("distfs-server"), "format", "--config", server.toString()));
    Files.writeString(server, yaml + "server.invalid\n");
    Path mount = Files.writeString(folder.resolve("mount.yaml"), "servers: server.invalid\n");
    String point = Files.createDirectory(folder.resolve("mnt")).toString();
    assertThat(isTriedAgain("distfs-server", "--config", server.toString())).isTrue();
    assertThat(
            isTriedAgain("distfs-mount", "-f", "--wait", "1s", "--config", mount.toString(), point))
        .isTrue();
  }

  /** Whether the program's unit starts it again after it failed as it does with these arguments. */
  private static boolean isTriedAgain(String program, String... arguments) throws IOException {
    List<String> command = new ArrayList<>(List.of("unshare", "--net", Checkout.bin(program)));
    command.addAll(List.of(arguments));
    Shell.Output ended = Shell.run(Shell.LIMIT, command);
    assertThat(ended.status()).as(ended.text()).isPositive();
    String unit = program.equals("distfs-server") ? program + ".service" : program + "@.service";
    String prevented = setting(unit, "RestartPreventExitStatus=");
    return !List.of(prevented.split(" ")).contains(Integer.toString(ended.status()));
  }

  private static String cache(String source) throws IOException {
    return setting(source, "CacheDirectory=");
  }

  private static String setting(String source, String name) throws IOException {
    return Files.readAllLines(Checkout.file("systemd").resolve(source)).stream()
        .filter(line -> line.startsWith(name))
        .map(line -> line.substring(name.length()))
        .findFirst()
        .orElseThrow();
  }

  /** The unit as an instance, with the launchers of the checkout for those a package installs. */
  private Path unit(String source, String instance) throws IOException {
    String unit = Files.readString(Checkout.file("systemd").resolve(source));
    assertThat(unit).contains("=/usr/bin/distfs-");
    String bin = Checkout.file("bin").toString().replace(" ", "\\x20");
    String local = unit.replace("=/usr/bin/", "=" + bin + "/");
    return Files.writeString(folder.resolve(instance), local);
  }

  private static void assertAccepted(Path... units) {
    List<String> command = new ArrayList<>(List.of("systemd-analyze", "verify", "--man=no"));
    for (Path unit : units) {
      command.add(unit.toString());
    }
    Shell.Output ended = Shell.run(Shell.LIMIT, command);
    assertThat(ended.text()).isEmpty();
    assertThat(ended.status()).isZero();
  }
}
