package io.distfs.integration.operations;

import static org.assertj.core.api.Assertions.assertThat;

import io.distfs.client.machine.Machine;
import io.distfs.integration.harness.Checkout;
import io.distfs.integration.harness.JoinedCluster;
import io.distfs.integration.harness.TestHosts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Read-only keys and {@code -o subdir}, on hosts without a server. */
final class LimitedMountsIT {
  private static final int READER = 1;
  private static final int WRITER = 2;

  @TempDir private static Path folder;
  private static TestHosts hosts;
  private static JoinedCluster cluster;
  private static JoinedCluster.Server server;
  private static Path whole;
  private static Path home;

  @BeforeAll
  static void start() throws IOException {
    hosts = TestHosts.make(3);
    cluster = new JoinedCluster(folder, hosts);
    server = cluster.begin(0);
    Path token = cluster.token(server, "mount");
    whole = cluster.mount(server);
    Files.createDirectories(whole.resolve("home/a"));
    Files.write(whole.resolve("large"), new byte[1 << 20]);
    home = mount(WRITER, "--token-file=" + token, "-osubdir=/home/a");
  }

  @AfterAll
  static void stop() {
    try (TestHosts _ = hosts) {
      cluster.close();
    }
  }

  private static Path mount(int host, String option, String another) {
    return cluster.mountOn(
        server, hosts.host(host), "--servers", server.host().address(), option, another);
  }

  /** Runs a script in a directory on a host, whose key is in the usual place. */
  private static void run(int host, Path directory, String script) {
    Path key = cluster.key(hosts.host(host));
    String setup =
        """
        mkdir -p /etc/distfs; mount -t tmpfs keys /etc/distfs
        cp -p '%s' /etc/distfs/key.p12; cp -p '%s' /etc/distfs/key-servers.json
        PATH='%s':$PATH whole='%s' server=%s scratch='%s'; cd '%s'
        refused() { local said; said=$("${@:2}" 2>&1) && return 1; [[ $said == *"$1"* ]]; }
        """
            .formatted(
                key,
                Machine.serversBeside(key),
                Checkout.file("bin"),
                whole,
                server.host().address(),
                folder,
                directory);
    hosts.host(host).ok("unshare", "-m", "bash", "-exc", setup + script);
  }

  @Test
  void readOnlyKeyChangesNothing() throws IOException {
    Path token =
        Files.writeString(
            folder.resolve("read-only"), cluster.distfs(server, "token", "mount", "--read-only"));
    Path point = mount(READER, "--token-file=" + token, "-orw");
    assertThat(cluster.distfs(server, "keys")).containsOnlyOnce("read-only mount");
    run(
        READER,
        point,
        """
        state() { stat -c '%%n %%s %%x %%z' "$whole/large" "$whole"; }
        before=$(state)
        findmnt -no OPTIONS . | grep ^ro,
        cmp -n 1M large /dev/zero
        flock -s large true
        refused Read-only touch new
        refused 'key is read-only' distfs set . quota=1GiB
        refused 'key is read-only' distfs quota set --user 7 . quota=1GiB
        refused 'key is read-only' distfs snapshot create home mine
        refused 'key is read-only' distfs snapshot delete home $'a\\e[2J'
        refused 'key is read-only' distfs trash empty .
        '%s/bin/java' -XX:TieredStopAtLevel=1 -cp '%s' %s $server '%s'
        [[ $(state) == "$before" ]]
        """
            .formatted(
                System.getProperty("java.home"),
                System.getProperty("java.class.path"),
                ReadOnlyClient.class.getName(),
                cluster.key(hosts.host(WRITER))));
    assertRefusalsAreAudited();
  }

  private static void assertRefusalsAreAudited() {
    String key =
        cluster
            .distfs(server, "keys")
            .lines()
            .filter(line -> line.contains("read-only mount"))
            .findAny()
            .orElseThrow()
            .split(" ", 2)[0];
    assertThat(cluster.distfs(server, "audit", "--key", key, "--since", "1h").lines().skip(1))
        .allMatch(line -> line.matches(".* EROFS +" + key + " .*"))
        .map(line -> line.replaceFirst("^\\S+ \\S+ +(\\S+) +EROFS +\\d+ +\\S+ +", "$1 "))
        .startsWith(
            "settings /: quota=1073741824",
            "settings user 7: quota=1073741824",
            "snapshot-create /home: mine",
            "snapshot-delete /home: a\\x1b[2J",
            "trash-empty all files");
    assertThat(cluster.distfs(server, "audit"))
        .contains("for a read-only mount, valid for 1h", "key " + key + " for a mount on ");
  }

  @Test
  void subdirectoryIsTheRootOfTheMount() {
    assertShows(home, "home/a");
    run(
        WRITER,
        home,
        """
        distfs set . quota=64MiB trash=1d
        [[ $(df -k --output=size . | tail -1) -eq 65536 ]]
        distfs snapshot create . first
        flock file flock "$whole/large" distfs locks . > "$scratch/locks"
        [[ $(awk 'NR > 1 { print $1 }' "$scratch/locks") == /home/a/file ]]
        rm file
        grep text .snapshots/first/file
        until grep -s text "$whole"/.trash/*/home/a/file; do sleep 0.2; done
        """);
  }

  private static void assertShows(Path point, String directory) {
    run(
        WRITER,
        point,
        """
        there=$whole/%s
        mkdir below; echo text > below/file; mv below/file .; ln file link; rm link
        [[ $(ls -i) == $(ls -i "$there") && $(stat -c %%i .) == $(stat -c %%i "$there") ]]
        for mode in 700 750 755; do chmod $mode "$there"; [[ $(stat -c %%a .) == $mode ]]; done
        """
            .formatted(directory));
  }

  @Test
  @Tag("full")
  void subdirectoryWorksWithLibfuseTheMountHelperAndEveryCommand() throws IOException {
    Files.createDirectory(whole.resolve("home/b"));
    Path point = mount(WRITER, "--adapter=jnr", "-osubdir=home/b/");
    assertShows(point, "home/b");
    run(
        WRITER,
        point,
        """
        mv "$whole/home/b" "$whole/home/c d"
        distfs set . trash=1d; distfs get . | grep '/home/c d'
        distfs du .; distfs info file; distfs clone below copy; test -d copy
        distfs why absent | grep 'no file /home/c d/absent'
        distfs snapshot create . first; rm file
        distfs snapshot create . second; distfs snapshot diff . first second | grep file
        distfs snapshot restore . first; grep text file
        refused 'whole filesystem' distfs trash empty .
        cd "$scratch"; mkdir point
        refused 'does not exist' distfs-mount -f --servers $server -o subdir=/absent point
        refused 'not a directory' distfs-mount -f --servers $server -o subdir=/large point
        mount.fuse.distfs $server "$PWD/point" -o "rw,subdir=/home/c d/.snapshots/first,log-file=$PWD/log"
        trap 'umount -ci "$PWD/point"' EXIT
        grep text point/file
        """);
  }
}
