package io.distfs.integration.operations;

import static org.assertj.core.api.Assertions.assertThat;

import io.distfs.integration.harness.Checkout;
import io.distfs.integration.harness.JoinedCluster;
import io.distfs.integration.harness.Shell;
import io.distfs.integration.harness.TestHosts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Two homes, each mounted on a host of its own with a key that reaches only that home. */
final class ScopedMountsIT {
  private static final int ALICE = 1;
  private static final int BOB = 2;
  private static final int SPARE = 3;

  @TempDir private static Path folder;
  private static TestHosts hosts;
  private static JoinedCluster cluster;
  private static JoinedCluster.Server server;
  private static Path whole;
  private static Path alice;
  private static Path bob;

  @BeforeAll
  static void start() throws IOException {
    hosts = TestHosts.make(4);
    cluster = new JoinedCluster(folder, hosts);
    server = cluster.begin(0);
    Path _ = cluster.token(server, "mount"); // waits for a leader
    whole = cluster.mount(server);
    onServer(
        """
    mkdir -p home/alice home/bob
    head -c 9M /dev/urandom > home/alice/large; echo secret > home/bob/diary
    distfs set home/alice quota=1GiB trash=1d
    """);
    alice = mount(ALICE, token("alice", "--path", "/home/alice"));
    bob = mount(BOB, token("bob", "--path", "home/bob/", "--allow", "snapshot-create,settings"));
  }

  @AfterAll
  static void stop() {
    try (TestHosts _ = hosts) {
      cluster.close();
    }
  }

  private static Path token(String name, String... options) throws IOException {
    String[] words =
        Stream.concat(Stream.of("token", "mount"), Stream.of(options)).toArray(String[]::new);
    return Files.writeString(folder.resolve(name + ".token"), cluster.distfs(server, words));
  }

  private static Path mount(int host, Path token) {
    return cluster.mountOn(
        server, hosts.host(host), "--servers", server.host().address(), "--token-file=" + token);
  }

  private static void onServer(String script) {
    run(0, whole, script);
  }

  /** Runs a script in a directory on a host. Commands find the key by the directory's mount. */
  private static void run(int host, Path directory, String script) {
    String setup =
        """
    mkdir -p /etc/distfs; mount -t tmpfs keys /etc/distfs
    PATH='%s':$PATH whole='%s' server=%s scratch='%s' key='%s'; cd '%s'
    fails() { local said status=0; said=$("${@:3}" 2>&1) || status=$?; [[ $status == "$1" && $said == *"$2"* ]]; }
    """
            .formatted(
                Checkout.file("bin"),
                whole,
                server.host().address(),
                folder,
                cluster.key(hosts.host(host)),
                directory);
    hosts.host(host).ok("unshare", "-m", "bash", "-exc", setup + script);
  }

  @Test
  void rootOnAClientDestroysNothingThatAnAdministratorCannotRestore() {
    onServer("distfs snapshot create home/alice nightly; cp home/alice/large \"$scratch/large\"");
    run(
        ALICE,
        alice,
        """
    [[ $(ls) == large ]]; cmp large "$scratch/large"
    [[ $(df -k --output=size . | tail -1) -eq 1048576 ]]
    fails 3 'lacks the right snapshot-delete' distfs snapshot delete . nightly
    fails 3 'settings of its own root' distfs set . quota=off trash=off
    fails 3 'key is scoped and cannot' distfs quota set --user 7 . quota=1GiB
    fails 3 'key is scoped and cannot' distfs status
    rm -rf ./*; [[ -z $(ls) ]]
    """);
    assertOthersAreOutOfReach();
    onServer("distfs snapshot restore home/alice nightly");
    run(ALICE, alice, "cmp large \"$scratch/large\"");
    assertThat(cluster.distfs(server, "audit"))
        .containsPattern("snapshot-delete +EPERM +\\d+ +\\S+ +/home/alice: nightly")
        .containsPattern("settings +EPERM .*/home/alice: ");
  }

  /** As root with the key file can, whatever the mount shows. */
  private static void assertOthersAreOutOfReach() {
    run(
        ALICE,
        alice,
        "'%s/bin/java' -XX:TieredStopAtLevel=1 -cp '%s' %s $server \"$key\" $(stat -c %%i \"$whole\"/{.,home,home/bob,home/bob/diary})"
            .formatted(
                System.getProperty("java.home"),
                System.getProperty("java.class.path"),
                PryingClient.class.getName()));
  }

  @Test
  void commandsWorkWithinTheTreeAndItsRights() {
    run(
        BOB,
        bob,
        """
    mkdir work; head -c 5M /dev/urandom > "$scratch/data"; cp "$scratch/data" work/data; sync work/data
    for file in "$scratch/data" "$whole/home/bob/work/data"; do
      echo patch | dd of="$file" bs=1 seek=70001 conv=notrunc; truncate -s 4500001 "$file"
    done
    cmp "$scratch/data" work/data
    distfs set work compression=zstd quota=1GiB; distfs get work | grep -v home
    fails 3 'lacks the right snapshot-delete' distfs set work snapshots=daily:1
    distfs quota list . | grep -w /work
    distfs snapshot create . first; distfs clone work copy; cmp copy/data "$scratch/data"
    rm -r work; distfs snapshot restore . first; cmp work/data "$scratch/data"
    distfs du .; distfs info work/data; distfs trash empty .; distfs snapshot list . | grep first
    """);
    assertThat(cluster.distfs(server, "keys")).contains("/home/bob (snapshot-create, settings)");
    assertThat(cluster.distfs(server, "mounts")).contains("/home/alice", "/home/bob (");
    assertThat(cluster.distfs(server, "token", "list", "--json"))
        .contains("\"path\" : \"/home/alice\"", "\"scope\" : null");
  }

  @Test
  void diagnosisDoesNotTakeAScopeForAnOutage() {
    run(
        ALICE,
        alice,
        """
    printf 'servers: %s\\nkey: %s\\n' $server "$key" > /etc/distfs/mount.yaml
    said=$(distfs doctor --config /etc/distfs/mount.yaml --servers $server || true)
    [[ $said == *"passed   server $server"*reachability* && $said != *SERVER_UNREACHABLE* ]]
    said=$(distfs why .); [[ $said == *KEY_SCOPED* && $said != *UNREACHABLE* ]]
    fails 3 'key is scoped and cannot' distfs stat
    """);
  }

  @Test
  @Tag("full")
  void theMountSurvivesItsDaemonAndTheRenamingOfItsTree() throws IOException {
    onServer("mkdir project");
    Path token = token("project", "--path=/project", "--user=1000:1000");
    onServer("chown 1000:1000 project");
    Path point = mount(SPARE, token);
    run(
        SPARE,
        point,
        """
    exec 3> log; echo one >&3; sync log
    mv "$whole/project" "$whole/renamed"
    kill -KILL "$(< "$PWD.pid")"
    echo two >&3; touch new; [[ $(< log) == $'one\\ntwo' && $(stat -c %u new) == 1000 ]]
    exec 3>&-; point=$PWD; cd "$scratch"; mkdir point
    fails 32 'cannot do' distfs-mount -f --servers $server -o "key=$key" --adapter jnr point
    fails 32 'distfs keys remove' distfs-mount -f --servers $server -o "key=$key" --token-file bob.token point
    umount "$point"; rm -r "$whole/renamed"; sync "$whole"
    fails 32 'was removed' distfs-mount -f --servers $server -o "key=$key" point
    """);
    assertThat(cluster.distfs(server, "keys")).contains("removed (user 1000:1000)");
  }

  @Test
  void onlyAnAdminTokenHasNoScope() {
    onServer(
        """
    scope() {
      distfs token mount "$@" >/dev/null
      distfs token list --json | python3 -c 'import json, sys; print(json.load(sys.stdin)[-1]["scope"])'
    }
    [[ $(scope) == "$(scope --path /)" ]]
    [[ $(scope --admin) == None ]]
    """);
  }

  @Test
  void aTokenThatCannotWorkIsRefused() {
    onServer(
        """
    fails 2 'snapshot-create, snapshot-delete, settings' distfs token mount --allow everything
    fails 2 'cannot be combined' distfs token mount --allow settings --read-only
    fails 2 'cannot be combined' distfs token mount --squash-root --user 1:1
    fails 2 'cannot be combined' distfs token mount --admin --path /home
    fails 2 'other than 0' distfs token mount --user 5:5,0
    fails 2 'must name a directory' distfs token mount --path ''
    fails 3 '/home/carol' distfs token mount --path /home/carol
    fails 3 'not a directory' distfs token mount --path /home/bob/diary
    cd "$scratch"; mkdir local
    fails 32 'no key counts' distfs-mount -f --token-file alice.token local
    """);
    run(
        ALICE,
        folder,
        """
    mkdir other
    fails 32 'distfs keys remove' distfs-mount -f --servers $server -o "key=$key" --token-file bob.token other
    """);
  }

  @Test
  void aJavaProgramEnrolsByATokenAndExitsWithoutClosing() throws IOException {
    onServer("mkdir -p home/carol; echo given > home/carol/in");
    Path program =
        Files.writeString(
            folder.resolve("Program.java"),
            """
        import java.net.URI;
        import java.nio.file.*;
        import java.util.Map;

        class Program {
          public static void main(String[] words) throws Exception {
            var keys = Map.of("key-file", words[1], "token", Files.readString(Path.of(words[2])));
            FileSystem files = FileSystems.newFileSystem(URI.create("distfs://" + words[0]), keys);
            Files.newOutputStream(files.getPath("/out")).write(Files.readAllBytes(files.getPath("/../in")));
          }
        }
        """);
    List<String> java =
        List.of(
            System.getProperty("java.home") + "/bin/java",
            "-XX:TieredStopAtLevel=1",
            "-cp",
            Checkout.file("target/distfs/lib") + "/*",
            program.toString(),
            server.host().address(),
            folder.resolve("carol.p12").toString());
    Function<Path, Shell.Output> withToken =
        token ->
            Shell.run(
                Shell.LIMIT,
                hosts
                    .host(BOB)
                    .command(Stream.concat(java.stream(), Stream.of(token.toString())).toList()));

    Shell.Output first = withToken.apply(token("carol", "--path", "/home/carol"));
    assertThat(first.status()).as(first::text).isZero();
    assertThat(whole.resolve("home/carol/out")).hasContent("given");
    assertThat(withToken.apply(token("carol-too", "--path", "/home")).text())
        .contains("AccessDeniedException");
  }
}
