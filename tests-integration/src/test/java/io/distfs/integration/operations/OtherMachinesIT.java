package io.distfs.integration.operations;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.distfs.integration.harness.Checkout;
import io.distfs.integration.harness.MountProcesses;
import io.distfs.integration.harness.ServerProcess;
import io.distfs.integration.harness.Shell;
import io.distfs.integration.harness.TestHosts;
import io.distfs.integration.harness.TestHosts.Host;
import io.distfs.shared.cluster.HostPort;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A server on one machine, mounted on another that has shown a token once. */
final class OtherMachinesIT {
  private static final Duration LIMIT = Duration.ofMinutes(2);
  private static final Pattern MOUNTS_KEY = Pattern.compile("(?m)^\\s*(\\S+)\\s.*\\bmount\\b");

  private static final String HERE = "127.0.0.1:7400";

  @TempDir private Path folder;

  @AfterEach
  void awaitTheMounts() {
    MountProcesses.awaitEnd(folder);
  }

  @Test
  void machineMountsOnceItHasShownATokenAndAsLongAsItsKeyCounts() throws Exception {
    try (TestHosts hosts = TestHosts.make(2)) {
      Host server = hosts.host(0);
      Host client = hosts.host(1);
      ServerProcess process = initialised(server);
      try {
        process.start();
        Path token = folder.resolve("token");
        await().atMost(LIMIT).until(() -> Shell.run(LIMIT, token(server)).status() == 0);
        Files.writeString(token, Shell.ok(token(server)));

        Shell.Output stranger = mount(client, server, "stranger");
        assertThat(stranger.status()).isNotZero();
        assertThat(stranger.text()).contains("distfs token mount").contains("--token-file");

        Path there = mounted(client, server, "there", "--token-file", token.toString());
        Path here = mounted(server, server, "here", "--servers", HERE);
        Shell.bash(
            """
            head -c 9M /dev/urandom > '%1$s/large'; echo small > '%1$s/small'; sync '%1$s/large'
            cmp '%1$s/large' '%2$s/large'; cmp '%1$s/small' '%2$s/small'
            cp '%2$s/large' '%2$s/copy'; cmp '%1$s/large' '%1$s/copy'
            umount '%1$s'
            """
                .formatted(there, here));

        Shell.bash( // what opens the filesystem is in no log, nor among the arguments of a program
            "! grep -rqF --include='*.log' \"$(cat '%2$s')\" '%1$s' && ! grep -qF \"$(cat '%2$s')\" /proc/[0-9]*/cmdline"
                .formatted(folder, token));

        Path again = mounted(client, server, "again");
        Matcher key =
            MOUNTS_KEY.matcher(server.ok(Checkout.bin("distfs"), "keys", "--servers", HERE));
        assertThat(key.find()).isTrue();
        server.ok(Checkout.bin("distfs"), "keys", "remove", key.group(1), "--servers", HERE);
        Shell.run(LIMIT, List.of("umount", "-l", again.toString()));
        assertThat(mount(client, server, "removed").text()).contains("distfs token mount");
        Shell.ok(List.of("umount", here.toString()));
        Path vouchedFor = mounted(server, server, "vouched-for", "--servers", server.address());
        Shell.bash("grep -q small '%s/small' && umount '%1$s'".formatted(vouchedFor));
        process.stop();
      } finally {
        Shell.bash(
            "awk -v at='%s/' 'index($2, at) == 1 { print $2 }' /proc/mounts | xargs -r umount -l"
                .formatted(folder));
        if (process.isStarted()) {
          process.kill();
        }
      }
    }
  }

  /** Twice, as a tool that sets machines up does. */
  private ServerProcess initialised(Host host) {
    ServerProcess process =
        new ServerProcess(
            folder.resolve("server"),
            new HostPort("0.0.0.0", HostPort.DEFAULT_PORT),
            "1GiB",
            host.command(List.of()));
    for (int i = 0; i < 2; i++) {
      String said =
          host.ok(
              Checkout.bin("distfs-server"),
              "init",
              "--no-start",
              "--config",
              process.config().toString());
      assertThat(said).contains(host.address() + ":7400");
    }
    return process;
  }

  private static List<String> token(Host server) {
    return server.command(List.of(Checkout.bin("distfs"), "token", "mount", "--servers", HERE));
  }

  private Path mounted(Host on, Host server, String name, String... more) {
    Shell.Output output = mount(on, server, name, more);
    assertThat(output.status()).as(output.text()).isZero();
    return folder.resolve(name);
  }

  private Shell.Output mount(Host on, Host server, String name, String... more) {
    Path point = folder.resolve(name);
    assertThat(point.toFile().mkdir()).isTrue();
    List<String> command =
        new ArrayList<>(
            List.of(
                Checkout.bin("distfs-mount"),
                point.toString(),
                "-o",
                "key=" + folder.resolve(on.namespace() + ".p12"),
                "--log-file",
                folder.resolve(name + ".log").toString()));
    command.addAll(
        more.length > 0 && more[0].equals("--servers")
            ? List.of()
            : List.of("--servers", server.address()));
    command.addAll(List.of(more));
    return Shell.run(LIMIT, on.command(command));
  }
}
