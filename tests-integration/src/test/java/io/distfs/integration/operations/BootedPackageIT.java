package io.distfs.integration.operations;

import static org.assertj.core.api.Assertions.assertThat;

import io.distfs.integration.harness.BootedSystem;
import io.distfs.integration.harness.BuiltPackages;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The packages on systems as users have them: booted, without Java, of other releases. */
@Tag("full")
class BootedPackageIT {
  private static final String INSTALL = "apt-get install -y --no-install-recommends ";

  /** Compares the tree with its copy on a mount. */
  private static final String SAME = "diff -r --no-dereference /usr/share/doc ";

  @TempDir static Path folder;

  private static BuiltPackages built = new BuiltPackages(Path.of(""), Path.of(""));

  @BeforeAll
  static void build() throws IOException {
    built = BuiltPackages.in(folder);
  }

  @ParameterizedTest
  @ValueSource(strings = {"bookworm", "trixie"})
  void filesOutliveRebootUpgradeAndRemoval(String release) throws Exception {
    try (BootedSystem system = BootedSystem.of(release, folder.resolve(release))) {
      Files.move(built.earlier(folder), system.root().resolve("root/earlier.deb"));
      Files.copy(built.debian(), system.root().resolve("root/new.deb"));
      system.run("! command -v java");

      system.run(INSTALL + "/root/earlier.deb");
      system.run("systemctl enable --now distfs-server distfs-mount@mnt-distfs");
      system.run("cp -a /usr/share/doc /mnt/distfs/ && " + SAME + "/mnt/distfs/doc");
      system.run("mount -t fuse.distfs 127.0.0.1:7400 /srv/made/here; ls /srv/made/here/doc");
      system.run(
          "echo 127.0.0.1:7400 /srv/boot fuse.distfs"
              + " _netdev,nofail,x-systemd.after=distfs-server.service 0 0 >>/etc/fstab");

      system.reboot();
      system.run(SAME + "/mnt/distfs/doc");
      system.run(SAME + "/srv/boot/doc");

      upgrade(system);
      openToOthers(system);

      system.run("apt-get remove -y distfs");
      system.run("! mountpoint -q /mnt/distfs && ! mountpoint -q /srv/boot");
      system.run("test -e /var/lib/distfs/server/server.json -a -e /etc/distfs/server.yaml");
      system.run(INSTALL + "/root/new.deb && systemctl restart distfs-server && mount /srv/boot");
      system.run(SAME + "/srv/boot/doc");

      assertThat(system.run("apt-get purge -y distfs 2>&1")).contains("  /var/lib/distfs/server");
      system.run("test -e /var/lib/distfs/server/server.json");
      system.run("rm -r /var/lib/distfs /var/lib/distfs-server");
      assertThat(system.run("find /etc /usr /var -path '*distfs*' -not -path '*/dpkg/*'"))
          .isEmpty();
    }
  }

  /** The server changes; mounts stay as they are, usable, until they are made anew. */
  private static void upgrade(BootedSystem system) {
    String server = "systemctl show --value -p MainPID distfs-server";
    String mount = "systemctl show --value -p MainPID distfs-mount@mnt-distfs";
    String serverBefore = system.run(server);
    String mountBefore = system.run(mount);

    assertThat(system.run(underOpenFiles(INSTALL + "/root/new.deb 2>&1 7>&- 8>&-")))
        .containsPattern("/mnt/distfs: .* took over")
        .containsPattern("/srv/boot: .* took over");

    assertThat(system.run(server)).isNotEqualTo(serverBefore);
    assertThat(system.run(mount)).isNotEqualTo(mountBefore);
    system.run(underOpenFiles("systemctl reload distfs-mount@mnt-distfs"));
    system.run(underOpenFiles("systemctl restart distfs-mount@mnt-distfs"));
    system.run(underOpenFiles("echo sent >/mnt/distfs/closed && kill -KILL $(" + mount + ")"));
    system.run("grep -x sent /srv/boot/closed");
    // The system is a PID namespace, where a mount does not write behind by default.
    system.run("echo 'write-behind: true' >>/etc/distfs/mount.yaml");
    system.run("systemctl start distfs-mount@mnt-distfs"); // waits for the recovery
    system.run("systemctl reload distfs-mount@mnt-distfs");
    system.run(underOpenFiles("echo unsent >/mnt/distfs/behind && kill -KILL $(" + mount + ")"));
    system.run("grep -x unsent /srv/boot/behind && systemctl start distfs-mount@mnt-distfs");
    system.run(
        underOpenFiles(
            "echo 'bogus: 1' >>/etc/distfs/mount.yaml && ! systemctl reload distfs-mount@mnt-distfs && sed -i '$d' /etc/distfs/mount.yaml"));
    assertThat(system.run("journalctl -u distfs-mount@mnt-distfs"))
        .contains("status=36", "unknown key 'bogus'", "write-behind is off", "write-behind is on");
    system.run(SAME + "/mnt/distfs/doc");
    system.run("cp -a /etc /mnt/distfs/ && diff -r --no-dereference /etc /srv/boot/etc");
    system.run("systemctl restart distfs-mount@mnt-distfs && " + SAME + "/mnt/distfs/doc");
  }

  /** The service starts anew to listen everywhere, with its files, and without a warning. */
  private static void openToOthers(BootedSystem system) {
    system.run("chgrp distfs /etc/distfs/server.yaml && chmod 640 /etc/distfs/server.yaml");
    system.run("ip link add near type veth && ip address add 10.9.0.1/24 dev near");
    assertThat(system.run("distfs-server init --address 10.9.0.1"))
        .contains("Server 1 answers at 10.9.0.1:7400");
    system.run(": </dev/tcp/10.9.0.1/7400 && " + SAME + "/mnt/distfs/doc");
    assertThat(system.run("journalctl --quiet -p warning -t distfs-server")).isEmpty();
  }

  /** Its C library is of 2020. */
  @Test
  void archiveRunsForAnOrdinaryUserOfAnOlderSystem() throws IOException {
    Path root = folder.resolve("bullseye");
    BootedSystem.install("bullseye", root, "fuse3");
    Files.copy(built.archive(), root.resolve("srv/distfs.tar.gz"));
    BootedSystem.runAsUser(
        root,
        """
        tar xzf /srv/distfs.tar.gz
        mkdir files
        distfs-*/bin/distfs-mount files --embedded data
        cp -r /etc/apt files/
        distfs-*/bin/distfs status | grep 'health *ok'
        fusermount3 -u files
        distfs-*/bin/distfs-mount files --embedded data
        diff -r /etc/apt files/apt
        fusermount3 -u files
        """);
    BootedSystem.remove(root);
  }

  private static String underOpenFiles(String command) {
    return "exec 7>/mnt/distfs/open 8>/srv/boot/opened && sync /mnt/distfs /srv/boot && %s && echo a >&7 && echo b >&8 && grep -q a /srv/boot/open"
        .formatted(command);
  }
}
