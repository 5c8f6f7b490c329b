package io.distfs.integration.operations;

import static org.assertj.core.api.Assertions.assertThat;

import io.distfs.integration.harness.Checkout;
import io.distfs.integration.harness.Shell;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The package's postrm, called as by dpkg, with directories of the test over the machine's. */
class PurgeIT {
  private static final List<String> REPLACED = List.of("etc", "var", "srv");

  private final Path root;

  PurgeIT(@TempDir Path root) {
    this.root = root;
  }

  @BeforeEach
  void install() throws IOException {
    for (String directory : REPLACED) {
      Files.createDirectory(root.resolve(directory));
    }
    write("etc/distfs/server.yaml", "data: /var/lib/distfs/server\n");
    write("etc/distfs/mount.yaml", "#rescue-directory: auto\n");
    write("var/cache/distfs/distfs.jsa", "");
    write("var/log/distfs/mount.log", "");
  }

  @Test
  void dataInTheUsualPlacesIsKeptAndNamed() throws IOException {
    List<Path> files =
        List.of(
            write("var/lib/distfs/server/server.json", ""),
            write("var/lib/distfs/recovered/server.json", ""),
            write("var/lib/distfs-server/made.json", ""),
            write("var/lib/distfs-rescue/distfs-rescue-1/manifest.json", ""),
            write("var/tmp/distfs-rescue-2/manifest.json", ""));

    assertThat(purge())
        .containsOnlyOnce(
            "  /var/lib/distfs/server",
            "  /var/lib/distfs/recovered",
            "  /var/lib/distfs-server",
            "  /var/lib/distfs-rescue",
            "  /var/tmp/distfs-rescue-2");
    assertThat(files).allMatch(Files::exists);
  }

  @Test
  void directoriesOfThePurgedConfigurationAreNamed() throws IOException {
    write("etc/distfs/server.yaml", "data: '/srv/my data' # the large disk\n");
    write("etc/distfs/mount.yaml", "rescue-directory: /srv/rescue\n");
    write(
        "srv/my data/disks.json",
        """
        {"disks" : [ {"path" : "blocks"}, {
          "path" : "/srv/disk",
          "mountPoint" : "/srv"} ]}
        """);
    write("srv/disk/disk.json", "");
    write("srv/rescue/distfs-rescue-1/manifest.json", "");

    assertThat(purge())
        .contains("  /srv/my data", "  /srv/disk", "  /srv/rescue")
        .doesNotContain("  /var/lib/distfs/server");
  }

  @Test
  void withoutDataNoFileIsLeft() throws IOException {
    Files.createDirectories(root.resolve("var/lib/distfs/server"));
    Files.createDirectories(root.resolve("var/lib/distfs-server"));
    write("etc/distfs/key.p12", "");

    List<String> _ = purge();

    assertThat(Shell.bash("cd '%s'; find . -path './*/*/distfs*' -o -type f".formatted(root)))
        .isEmpty();
  }

  private Path write(String name, String content) throws IOException {
    Path file = root.resolve(name);
    Files.createDirectories(file.getParent());
    return Files.writeString(file, content);
  }

  /** Returns the lines that the purge prints. dpkg deletes the configuration files before it. */
  private List<String> purge() {
    String script =
        """
        exec 3<"$1" 4<"$1"
        cd "$0"
        for directory in "${@:2}"; do mount --no-mtab --bind "$directory" "/$directory"; done
        sh -s remove <&3
        rm /etc/distfs/{server,mount}.yaml
        sh -s purge <&4
        """;
    String postrm = Checkout.file("packaging/debian/distfs.postrm").toString();
    List<String> command = new ArrayList<>(List.of("unshare", "--mount", "bash", "-euc", script));
    command.addAll(List.of(root.toString(), postrm));
    command.addAll(REPLACED);
    return Shell.ok(command).lines().toList();
  }
}
