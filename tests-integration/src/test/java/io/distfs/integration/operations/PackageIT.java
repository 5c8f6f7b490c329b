package io.distfs.integration.operations;

import static org.assertj.core.api.Assertions.assertThat;

import io.distfs.integration.harness.BuiltPackages;
import io.distfs.integration.harness.Checkout;
import io.distfs.integration.harness.MountProcesses;
import io.distfs.integration.harness.Ports;
import io.distfs.integration.harness.Shell;
import io.distfs.integration.manual.Tutorial;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The Debian package holds all it should and runs by itself; unpacked here, not installed. */
@Tag("full")
class PackageIT {
  private static final long MIB = 1L << 20;

  /** In a man page: at the head of its paragraph, not where a text names another command's. */
  private static final Pattern OPTION =
      Pattern.compile("(?m)^(?:\\S+, )?\\\\fB(--[a-z][a-z0-9-]+)");

  private static final Pattern SUBCOMMAND = Pattern.compile("(?m)^\\.TP\n([a-z][a-z-]+)$");

  @TempDir static Path folder;

  /** The root folder of the unpacked package. */
  private static Path root = Path.of("");

  @BeforeAll
  static void build() throws IOException {
    BuiltPackages built = BuiltPackages.in(folder, "--training", "1");
    root = folder.resolve("root");
    Shell.ok(List.of("dpkg-deb", "-x", built.debian().toString(), root.toString()));
    Shell.ok(List.of("dpkg-deb", "-e", built.debian().toString(), root + "/DEBIAN"));
    // Links first, while their targets are still compressed.
    Shell.bash(
        "cd '%s/usr/share/man'; find . -type l -exec gunzip -f {} +; gunzip -r .".formatted(root));
  }

  @AfterEach
  void awaitTheMounts() {
    MountProcesses.awaitEnd(folder);
  }

  @Test
  void anOrdinaryUserFollowsTheTutorial(@TempDir Path home) throws IOException {
    Tutorial.withPackage(root).follow("nobody", home);
  }

  @Test
  void configurationIsKeptByUpgrades() throws IOException {
    assertThat(root.resolve("DEBIAN/conffiles"))
        .hasContent(
            "/etc/distfs/mount.yaml\n/etc/distfs/server.yaml\n/etc/needrestart/conf.d/distfs.conf\n");
    assertThat(root.resolve("etc/distfs/server.yaml"))
        .content()
        .contains("\ndata: /var/lib/distfs/server\n");
  }

  @Test
  void mountsAreFlushedBeforeSleepAndSparedByNeedrestart() {
    assertThat(root.resolve("lib/systemd/system/sleep.target.wants/distfs-sleep.service"))
        .isRegularFile();
    String matchRule =
        "do $ARGV[0]; while (($unit, $restart) = each %{$nrconf{override_rc}})"
            + " { print $restart if 'distfs-mount@mnt.service' =~ $unit }";
    Path rules = root.resolve("etc/needrestart/conf.d/distfs.conf");
    assertThat(Shell.ok(List.of("perl", "-e", matchRule, rules.toString()))).isEqualTo("0");
  }

  @Test
  void theBuildMachinesCertificateAuthoritiesAreLeftOut() {
    assertThat(Shell.bash("find '%s' -name cacerts".formatted(root))).isEmpty();
    assertThat(root.resolve("DEBIAN/control"))
        .content()
        .containsPattern("Depends:.*ca-certificates");
  }

  @Test
  void everyCommandHasAManPage() throws IOException {
    List<String> commands =
        Shell.bash("cd '%s/usr'; find bin sbin -mindepth 1 -printf '%%f\\n'".formatted(root))
            .lines()
            .toList();
    assertThat(commands)
        .containsExactlyInAnyOrder(
            "distfs",
            "distfs-mount",
            "distfs-server",
            "mount.fuse.distfs",
            "mount.fuseblk.distfs",
            "umount.fuse.distfs",
            "umount.fuseblk.distfs")
        .allSatisfy(name -> assertThat(manPage(name)).contains(".SH NAME", name));
    assertThat(manPage("distfs-server.yaml")).contains("other\\-users");
    assertThat(manPage("distfs-mount.yaml")).contains("write\\-buffer");
  }

  /** What --help tells is in the man pages, so this holds both to the programs. */
  @ParameterizedTest
  @ValueSource(strings = {"distfs", "distfs-mount", "distfs-server"})
  void everySubcommandHasAManPageAndAllIsCompleted(String command) throws IOException {
    String page = manPage(command.replace(' ', '-')).replace("\\-", "-");
    List<String> options = found(OPTION, page);
    List<String> subcommands = found(SUBCOMMAND, page);
    assertThat(options).contains("--help");
    assertThat(Completion.byBash(root, command + " -")).as(command).containsAll(options);
    assertThat(subcommands).as(command).isSubsetOf(Completion.byBash(root, command + " "));
    assertThat(subcommands).as(command).isSubsetOf(Completion.byZsh(root, command + " "));
    assertThat(Completion.byZsh(root, command + " --")).as(command).containsAll(options);
    for (String subcommand : subcommands) {
      everySubcommandHasAManPageAndAllIsCompleted(command + " " + subcommand);
    }
  }

  /** Without what picocli adds by itself, and nobody needs to be told of. */
  private static List<String> found(Pattern pattern, String page) {
    return pattern
        .matcher(page)
        .results()
        .map(match -> match.group(1))
        .filter(word -> !List.of("help", "generate-completion", "--version").contains(word))
        .toList();
  }

  @Test
  void settingsAndFileNamesAreCompleted() {
    assertThat(Completion.byBash(root, "distfs get /mnt compr")).containsExactly("compression");
    assertThat(Completion.byZsh(root, "distfs set /mnt compr")).contains("compression");
    assertThat(Completion.byZsh(root, "distfs-mount --token-file usr/")).contains("sbin/");
  }

  @Test
  void manualIsInstalledUnderTheNamesThatMessagesCite() {
    assertThat(
            Shell.bash(
                "cd '%s'; for each in README.md CHANGELOG.md CONTRIBUTING.md LICENSE docs conf/monitoring; do diff -r $each '%s'/${each#conf/}; done"
                    .formatted(Checkout.file(""), root.resolve("usr/share/doc/distfs"))))
        .isEmpty();
  }

  @Test
  void everyLibraryIsNamedWithItsLicence() throws IOException {
    String copyright = Files.readString(root.resolve("usr/share/doc/distfs/copyright"));
    List<String> known =
        copyright
            .lines()
            .filter(line -> line.startsWith("Files: lib/"))
            .flatMap(line -> Stream.of(line.substring("Files: ".length()).split(" ")))
            .map(glob -> glob.replaceFirst("\\*.*", ""))
            .toList();
    try (Stream<Path> jars = Files.walk(root.resolve("usr/lib/distfs/lib"))) {
      assertThat(
              jars.filter(Files::isRegularFile)
                  .map(jar -> root.resolve("usr/lib/distfs").relativize(jar).toString()))
          .filteredOn(jar -> !jar.startsWith("lib/distfs-"))
          .hasSizeGreaterThan(30)
          .allSatisfy(jar -> assertThat(known).anyMatch(jar::startsWith));
    }
  }

  /** 240 MiB of libraries for other machines are in RocksDB's jar alone. */
  @Test
  void exceptForJavaAndItsCachesItTakesLessThan100Mib() {
    String command = "du -s -B1 --exclude=runtime --exclude=aot '%s/usr' | cut -f1".formatted(root);
    assertThat(Long.parseLong(Shell.bash(command).strip())).isLessThan(100 * MIB);
  }

  @Test
  void theAotCachesTakeLessThan180Mib() {
    String command = "du -s -B1 '%s/usr/lib/distfs/aot' | cut -f1".formatted(root);
    assertThat(Long.parseLong(Shell.bash(command).strip())).isLessThan(180 * MIB);
  }

  /** They were trained in another directory. */
  @ParameterizedTest
  @ValueSource(strings = {"distfs-mount", "distfs-server"})
  void javaAcceptsTheAotCache(String program) {
    String command = "DISTFS_JAVA_OPTS=-Xlog:aot '%s/usr/bin/%s' -V".formatted(root, program);
    assertThat(Shell.bash(command)).contains("Using AOT-linked classes: true");
  }

  /** Whichever JDK builds: Debian's comes with 700 MiB of debugging symbols. */
  @Test
  void javaTakesLessThan128Mib() {
    String command = "du -s -B1 '%s/usr/lib/distfs/runtime' | cut -f1".formatted(root);
    assertThat(Long.parseLong(Shell.bash(command).strip())).isLessThan(128 * MIB);
  }

  /**
   * An upgrade takes away the jars of what goes on running. They stay open, since something looks
   * through all of them at each start; the second time, Java has its classes from an AOT cache, or
   * from a class archive if it may not trust the cache.
   */
  @ParameterizedTest
  @ValueSource(strings = {"aot", "jsa"})
  void runsOnItsOwnJavaAndOutlivesItsFiles(String archive) {
    Shell.bash(
        """
        cd '%s'
        archive=%s
        rm -rf data made.json
        [[ $archive == aot ]] || chmod g+w root/usr/lib/distfs/aot
        export CACHE_DIRECTORY=$PWD/cache PATH=$PWD/root/usr/bin:$PATH
        servers=127.0.0.1:%d
        printf 'data: %%s\\nlisten: %%s\\ncapacity: 1GiB\\n' "$PWD/data" "$servers" >server.yaml
        await() { for _ in {1..600}; do ! "$@" 2>/dev/null || return 0; sleep 0.1; done; return 1; }
        start() {
          root/usr/bin/distfs-server --config server.yaml --make-once made.json 2>>server.log &
          server=$!
          await grep -q ' answers on ' server.log
          [[ $(readlink /proc/$server/exe) == "$PWD/root/usr/lib/distfs/runtime/bin/java" ]]
          root/usr/sbin/mount.fuse.distfs "$servers" "$PWD/mnt" -o "log-file=$PWD/mount.log"
        }
        stop() {
          umount mnt
          kill $server
          wait $server
          rm server.log
        }
        trap 'chmod g-w root/usr/lib/distfs/aot; umount -l mnt 2>/dev/null || true; kill $server 2>/dev/null || true' EXIT
        start
        cp -r root/etc mnt/
        stop
        [[ $archive == aot ]] || await compgen -G 'cache/distfs-mount.*.jsa.*'
        start
        grep -q "/distfs-server\\..*\\.$archive" /proc/$server/maps
        for process in $server $(pgrep -f "io.distfs.mount.*$servers"); do
          ls -l /proc/$process/fd >open
          for jar in root/usr/lib/distfs/lib/*.jar; do grep -qF "$jar" open; done
        done
        mv root/usr/lib/distfs/lib gone
        diff -r root/etc mnt/etc
        cp -r root/usr/share mnt/
        diff -r root/usr/share mnt/share
        flock mnt/share true
        stop
        grep -E 'NoClassDefFound|ClassNotFound' mount.log && exit 1
        mv gone root/usr/lib/distfs/lib
        """
            .formatted(folder, archive, Ports.free(1).getFirst()));
  }

  private static String manPage(String name) throws IOException {
    Path pages = root.resolve("usr/share/man");
    try (Stream<Path> files = Files.walk(pages)) {
      Path page =
          files
              .filter(
                  file -> file.getFileName().toString().matches(Pattern.quote(name) + "\\.[158]"))
              .findFirst()
              .orElseThrow(() -> new AssertionError("no man page of " + name));
      return Files.readString(page);
    }
  }
}
