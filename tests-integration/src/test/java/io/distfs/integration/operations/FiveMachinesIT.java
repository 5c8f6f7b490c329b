package io.distfs.integration.operations;

import static org.assertj.core.api.Assertions.assertThat;

import io.distfs.integration.harness.BootedSystem;
import io.distfs.integration.harness.BuiltPackages;
import io.distfs.integration.harness.TestHosts;
import io.distfs.integration.harness.TestHosts.Host;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * What an administrator types, on five booted systems with the package: a, b and c become servers,
 * x mounts, d takes the place of c. Each command that sets something up runs twice.
 */
@Tag("full")
final class FiveMachinesIT {
  private static final List<String> NAMES = List.of("a", "b", "c", "d", "x");
  private static final Pattern TOKEN = Pattern.compile("distfs-(server|mount)-[\\w-]{40,}");
  private static final String SERVERS_PROCESS = "systemctl show --value -p MainPID distfs-server";

  @TempDir private static Path shared;
  @TempDir private Path folder;

  private final TestHosts hosts = TestHosts.make(NAMES.size());
  private final Map<String, BootedSystem> systems = new HashMap<>();

  @BeforeAll
  static void makeImage() throws IOException {
    BootedSystem.install("bookworm", image(), "systemd-sysv,dbus");
    Files.copy(BuiltPackages.in(shared).debian(), image().resolve("root/distfs.deb"));
  }

  private static Path image() {
    return shared.resolve("image");
  }

  @AfterAll
  static void removeImage() {
    BootedSystem.remove(image());
  }

  @BeforeEach
  void boot() throws IOException {
    String names =
        NAMES.stream()
            .map(name -> host(name).address() + " " + name + "\n")
            .collect(Collectors.joining());
    for (String name : NAMES) {
      BootedSystem system = BootedSystem.copyOf(image(), folder.resolve(name), host(name));
      systems.put(name, system);
      Files.writeString(system.root().resolve("etc/hosts"), "127.0.0.1 localhost\n" + names);
      system.run("dpkg -i /root/distfs.deb");
    }
  }

  @AfterEach
  void end() {
    systems.values().forEach(BootedSystem::close);
    hosts.close();
  }

  @Test
  void byHand() {
    String begun = typed("a", "distfs-server init", "");
    assertThat(begun)
        .contains(answers(1, "a") + ". Files have one copy until three servers have joined.")
        .contains("Within an hour, run 'distfs-server join' on each further server");
    assertThat(typed("b", "distfs-server join", token(begun)))
        .contains(answers(2, "b") + ". It waits for a third");
    assertThat(typed("c", "distfs-server join", token(begun)))
        .contains(answers(3, "c") + ". Files get three copies");

    String forMounts = token(typed("a", "distfs token mount --admin", ""));
    assertThat(typed("x", "distfs-mount --servers a,b,c /mnt/distfs", forMounts))
        .contains(
            "/mnt/distfs is mounted. To mount it at boot, add to /etc/fstab:  a,b,c /mnt/distfs fuse.distfs _netdev,nofail 0 0");
    writeAndBurn();

    String forServers = token(typed("a", "distfs token server", ""));
    assertThat(typed("d", "distfs-server join --replace 3", forServers))
        .contains(answers(4, "d") + " in place of server 3.");
    assertWhole();
  }

  @Test
  void unattended() throws IOException {
    assertThat(twice("a", "distfs-server init --address " + host("a").address()))
        .doesNotContainPattern(TOKEN);
    String token = run("a", "distfs token server --valid 1d");
    assertThat(token.strip()).matches(TOKEN);
    for (String name : List.of("b", "c", "d")) {
      Files.writeString(system(name).root().resolve("root/token"), token);
    }
    twice("b", "distfs-server join --token-file token --wait 10m");
    twice("c", "cat token | distfs-server join --token-file - --wait 10m");

    system("x")
        .run(
            "mkdir /run/secrets && echo %s >/run/secrets/distfs"
                .formatted(token(run("a", "distfs token mount --admin"))));
    twice("x", "distfs-mount --servers a,b,c --token-file /run/secrets/distfs /mnt/distfs");
    assertThat(run("d", "! distfs-server join --replace 3 --token-file token"))
        .contains("server 3 is still running: stop it before it is replaced");
    writeAndBurn();

    twice("d", "distfs-server join --replace 3 --token-file token --wait 10m");
    assertWhole();
  }

  private void writeAndBurn() {
    assertThat(run("x", "grep ' /mnt/distfs ' /proc/mounts").lines()).hasSize(1);
    run("x", "cp -a /usr/sbin /mnt/distfs/ && find /mnt/distfs ! -type l -exec sync {} +");
    system("c").close();
    systems.remove("c");
  }

  /** Also without the first server, and mounted by the line for fstab, which names a and c. */
  private void assertWhole() {
    assertThat(run("a", "distfs status --wait"))
        .contains("3 alive of 3", "every block has its copies");
    assertThat(run("x", "distfs servers")).contains(host("d").address());
    run("x", "distfs verify");
    run("x", "umount /mnt/distfs");
    run("a", "systemctl stop distfs-server");
    run("x", "echo a,b,c /mnt/distfs fuse.distfs _netdev,nofail 0 0 >>/etc/fstab && mount -a");
    run("x", "diff -r --no-dereference /usr/sbin /mnt/distfs/sbin");
  }

  /** At a terminal, twice: a wrapped token is pasted when it is asked for, the first time. */
  private String typed(String name, String command, String token) {
    String paste =
        token.isEmpty()
            ? ":"
            : "timeout 120 sh -c 'until grep -qs Token: seen; do sleep 0.2; done'; echo "
                + token
                + " | fold -w 50";
    String terminal = "script -qfec '%s' seen".formatted(command);
    String shown = run(name, "rm -f seen; { %s; } | %s".formatted(paste, terminal));
    if (!token.isEmpty()) {
      assertThat(shown)
          .contains("Token:")
          .doesNotContain(token.substring(0, 50), token.substring(50, 70));
    }
    assertThat(again(name, terminal)).doesNotContain("Token:");
    return shown;
  }

  private String twice(String name, String command) {
    return run(name, command) + again(name, command);
  }

  /** What runs is left alone. */
  private String again(String name, String command) {
    String before = system(name).run(SERVERS_PROCESS);
    String said = run(name, command);
    assertThat(system(name).run(SERVERS_PROCESS)).as("after %s", command).isEqualTo(before);
    return said;
  }

  private String run(String name, String command) {
    String said = system(name).run("cd /root; " + command);
    System.out.printf("%s# %s%n%s", name, command, said);
    return said;
  }

  private static String token(String said) {
    assertThat(said).containsPattern(TOKEN);
    return TOKEN.matcher(said).results().findFirst().orElseThrow().group();
  }

  private String answers(int server, String name) {
    return "Server %d answers at %s:7400".formatted(server, host(name).address());
  }

  private Host host(String name) {
    return hosts.host(NAMES.indexOf(name));
  }

  private BootedSystem system(String name) {
    return Objects.requireNonNull(systems.get(name));
  }
}
