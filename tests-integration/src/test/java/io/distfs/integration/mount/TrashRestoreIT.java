package io.distfs.integration.mount;

import static org.assertj.core.api.Assertions.assertThat;

import io.distfs.integration.faults.ClusterCheck;
import io.distfs.integration.harness.Checkout;
import io.distfs.integration.harness.Shell;
import io.distfs.integration.harness.TestCluster;
import io.distfs.integration.harness.TestMount;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Real programs' directories come back from the trash, for root and for ordinary users. */
final class TrashRestoreIT {
  @TempDir private static Path folder;
  private static TestCluster cluster;
  private static TestMount whole;

  @BeforeAll
  static void start() {
    cluster = TestCluster.start(folder, 1);
    whole = TestMount.of(cluster, folder.resolve("whole"));
    run("chmod 755 '%s' \"$m/..\"; mkdir home; distfs set home trash=7d".formatted(folder));
  }

  @AfterAll
  static void stop() throws IOException {
    try (TestCluster servers = cluster;
        TestMount mount = whole) {
      ClusterCheck.assertClean(servers);
      assertThat(mount.errors()).isEmpty();
    }
  }

  private static String run(String script) {
    return Shell.bash(
        """
        m='%s' program='%s'; cd "$m"
        distfs() { "$program" "$@"; }
        as() { setpriv --reuid "$1" --regid "$1" --clear-groups env HOME=/nonexistent "${@:2}"; }
        listing() { find "$1" -printf '%%P %%y %%m %%U %%n %%T@ %%s\\n' | sort; }
        lists_as_before() { diff <(echo "$before") <(listing "$1"); }
        soon() { for _ in {1..300}; do "$@" >/dev/null && return; sleep 0.1; done; "$@"; }
        %s"""
            .formatted(whole.point(), Checkout.bin("distfs"), script));
  }

  @Test
  void repositoryInUseComesBackWithoutOldLocksAndWithItsHardLinks() {
    run(
        """
        git() { command git -c user.name=t -c user.email=t@localhost "$@"; }
        cd home; git init -q origin; cd origin
        for i in 1 2 3; do echo $i >$i; git add $i; git commit -qm $i; done
        cd ..; git clone -q origin work; cd work
        echo more >>1; git commit -qam more; git pack-refs --all; echo staged >4; git add 4; git status -s >../status
        cd ..; before=$(listing work)
        rm -rf work
        distfs trash restore work
        soon lists_as_before work
        cd work; git fsck --strict; git status -s | diff - ../status; git commit -qm after
        """);
  }

  @Test
  void linksInTheTrashDoNotShowInALiveFile() {
    assertThat(
            run(
                """
                cd home; mkdir linked; echo old >live; ln live linked/a; ln live linked/b
                rm -r linked
                for link in a b; do soon compgen -G "$m/.trash/*/home/linked/$link"; done
                tree=$(echo "$m"/.trash/*/home/linked)
                python3 - "$tree" <<'EOF'
                import os, sys
                held = os.open('live', os.O_RDWR | os.O_APPEND)
                print(os.stat('live').st_nlink)
                os.unlink(sys.argv[1] + '/a')
                os.link('live', 'second')
                print(os.fstat(held).st_nlink)
                os.unlink('live')
                os.unlink('second')
                os.write(held, b'new')
                os.fsync(held)
                print(os.fstat(held).st_nlink)
                EOF
                cat "$tree/b"
                """))
        .isEqualTo("1\n2\n0\nold\nnew");
  }

  @Test
  void listingRightAfterARemovalShowsTheNewVersion() {
    assertThat(
            run(
                """
      cd home; mkdir twice; echo old >twice/f; rm -r twice
      soon compgen -G "$m/.trash/*/home/twice/f"
      mkdir twice; echo new >twice/f; rm -r twice
      cat "$m"/.trash/*/home/twice/f
      """))
        .endsWith("new\n");
  }

  /** One process makes and removes the journals, and then removes the tree. */
  @Test
  void sqliteDatabaseComesBackWithoutTheJournalsOfItsOwnProcess() {
    assertThat(
            run(
                """
                mkdir home/app; cd home
                python3 - <<'EOF'
                import shutil, sqlite3
                db = sqlite3.connect('app/data.db', isolation_level=None)
                db.execute('create table t(x)')
                for i in range(20):
                    db.execute('insert into t values (randomblob(2000))')
                db.close()
                shutil.rmtree('app')
                EOF
                distfs trash restore app >/dev/null
                ls app; sqlite3 app/data.db 'pragma integrity_check' 'select count(*) from t'
                """))
        .isEqualTo("data.db\nok\n20\n");
  }

  @Test
  @Tag("full")
  void postgresDirectoryComesBackAfterItHasDroppedTables() {
    assertThat(
            run(
                """
                bin=$(printf '%s\\n' /usr/lib/postgresql/*/bin | sort -V | tail -1)
                pg() { runuser -u postgres -- "$bin/$1" "${@:2}"; }
                mkdir home/pg; chown postgres home/pg; cd home/pg
                pg initdb -D data -k -A trust --no-locale >/dev/null
                sql() { printf '%s\\n' "$@" | pg postgres --single -D data postgres 2>&1; }
                sql 'create table gone as select generate_series(1, 9999) n' 'drop table gone' checkpoint \\
                  'create table kept as select generate_series(1, 12345) n' 'vacuum full' >/dev/null
                before=$(listing data)
                rm -r data
                distfs trash restore data
                diff <(echo "$before") <(listing data)
                pg pg_checksums -D data
                sql 'select count(*) from kept'
                """))
        .contains("Bad checksums:  0", "count = \"12345\"");
  }

  @Test
  void directoryWithAnOpenFileIsRestoredOnlyOnceThatIsClosed() {
    run(
        """
        mkdir home/service; cd home; echo a >service/closed; exec 7>service/log
        rm -r service
        distfs trash restore service 7>&- >../../said 2>&1 && exit 1
        grep 'still open' ../../said
        echo last >&7; exec 7>&-
        distfs trash restore service; grep last service/log; grep a service/closed
        """);
  }

  @Test
  void usersOfASubdirectoryMountRestoreOnlyWhatWasTheirs() {
    run(
        "mkdir -p home/volume/{alice,bob}; chown 61001 home/volume/alice; chown 61002 home/volume/bob; sync .");
    try (TestMount part =
        TestMount.of(cluster, folder.resolve("part"), "-o", "subdir=/home/volume")) {
      run(
          """
          echo x >home/outside; rm home/outside; cd '%s'; chmod 755 ..
          distfs quota set . --user 61001 quota=1MiB
          as 61001 sh -ec 'cd alice; mkdir -m 700 private; echo old >private/diary; rm private/diary
            echo new >private/diary; rm -r private; head -c 900K /dev/zero >large; rm large'
          seen=$(as 61002 "$program" trash list --json .)
          grep large <<<"$seen"
          grep -e diary -e private -e outside <<<"$seen" && exit 1
          as 61002 "$program" trash restore alice/private --to bob && exit 1
          as 61002 "$program" trash restore alice/large --to bob && exit 1
          as 61001 "$program" trash restore alice/private --to bob && exit 1
          as 61001 "$program" trash restore alice/private
          grep new alice/private/diary

          as 61001 sh -c 'head -c 900K /dev/zero >alice/next' && exit 1
          as 61001 "$program" quota list . | grep '61001 .* 1.0 MiB'
          as 61001 "$program" trash empty .
          as 61001 sh -c 'head -c 900K /dev/zero >alice/next'
          cat "$m"/.trash/*/home/outside
          """
              .formatted(part.point()));
    }
  }

  @Test
  void restoringAnOlderVersionIsPointedOutWhileANewerOneIsOpen() {
    assertThat(
            run(
                """
                cd home; echo old >versions; rm versions; exec 7>versions; rm versions
                distfs trash restore versions 7>&- 2>&1; grep old versions
                """))
        .contains("If a program has a newer one open");
  }

  @Test
  void nameThatIsNoUtf8IsRestoredByItsId() {
    run(
        """
        mkdir home/latin; cd home/latin; name=$'caf\\xe9'; echo text >"$name"; id=$(stat -c %i "$name")
        rm "$name"; distfs trash restore . --id "$id"; grep text "$name"
        """);
  }

  @Test
  void userEmptiesOnlyTheirOwnAlthoughTheServerAdmitsEverybody(@TempDir Path own)
      throws IOException {
    try (TestCluster open = TestCluster.start(own, 1)) {
      open.killAll();
      Files.writeString(
          open.servers().getFirst().config(), "other-users: allowed\n", StandardOpenOption.APPEND);
      open.startAll();
      open.awaitLeader();
      try (TestMount mount = TestMount.of(open, own.resolve("mount"))) {
        run(
            """
            chmod 755 '%s'; cd '%s'; chmod 755 ..; distfs set . trash=7d
            touch mine theirs; chown 61001 mine; rm mine theirs; distfs trash list .
            as 61001 "$program" trash empty .
            [[ $(ls .trash/*) == theirs ]]
            """
                .formatted(own, mount.point()));
      }
    }
  }
}
