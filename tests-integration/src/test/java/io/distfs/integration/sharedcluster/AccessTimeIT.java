package io.distfs.integration.sharedcluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.distfs.integration.harness.Shell;
import io.distfs.integration.harness.TestCluster;
import io.distfs.integration.harness.TestMount;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributeView;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Times of access by option of the mount, on another mount, and after an unmount. */
final class AccessTimeIT {
  private static final FileTime OLD = FileTime.fromMillis(1_000_000_000_000L);

  /** Notes of reads leave every three seconds; a second for the caches, and slack. */
  private static final Duration TOLD_MAX = Duration.ofSeconds(10);

  @TempDir private Path folder;
  private TestCluster cluster;

  /** The test's directory, relative to any mount point. */
  private Path work;

  @BeforeEach
  void makeADirectory(SharedCluster shared) throws IOException {
    cluster = shared.servers();
    work = shared.newDirectory().byOne().getFileName();
  }

  private Path path(TestMount mount, String name) {
    return mount.point().resolve(work).resolve(name);
  }

  private static void old(Path path) throws IOException {
    Files.getFileAttributeView(path, BasicFileAttributeView.class, LinkOption.NOFOLLOW_LINKS)
        .setTimes(null, OLD, null);
  }

  private static FileTime atime(Path path) throws IOException {
    return Files.readAttributes(path, BasicFileAttributes.class, LinkOption.NOFOLLOW_LINKS)
        .lastAccessTime();
  }

  private void make(TestMount mount) throws IOException {
    Files.writeString(path(mount, "f"), "text");
    Files.createDirectory(path(mount, "d"));
    Files.createSymbolicLink(path(mount, "l"), Path.of("f"));
  }

  private void makeOld(TestMount mount) throws IOException {
    old(path(mount, "f"));
    old(path(mount, "d"));
    old(path(mount, "l"));
  }

  private void readAll(TestMount mount) throws IOException {
    assertThat(Files.readString(path(mount, "f"))).isEqualTo("text");
    assertThat(Files.readSymbolicLink(path(mount, "l"))).isEqualTo(Path.of("f"));
    assertThat(path(mount, "d").toFile().list()).isEmpty();
  }

  @Test
  void theServersKnowOfAReadSecondsLaterOrAtTheUnmount() throws Exception {
    try (TestMount other = TestMount.of(cluster, folder.resolve("other"))) {
      FileTime moved;
      FileTime listed;
      try (TestMount one = TestMount.of(cluster, folder.resolve("one"))) {
        make(one);
        makeOld(one);
        readAll(one);
        moved = atime(path(one, "f"));
        assertThat(moved).isGreaterThan(OLD);
        assertThat(atime(path(one, "l"))).isGreaterThan(OLD);
        FileTime told = moved;
        await()
            .atMost(TOLD_MAX)
            .until(
                () -> {
                  Shell.bash(
                      "chmod u+r " + path(one, "f")); // what is leased is not asked for again
                  return atime(path(other, "f")).equals(told);
                });
        assertThat(atime(path(one, "f"))).isEqualTo(moved);
        old(path(one, "d"));
        assertThat(path(one, "d").toFile().list()).isEmpty();
        listed = atime(path(one, "d"));
        one.unmount();
      }
      try (TestMount again = TestMount.of(cluster, folder.resolve("again"))) {
        assertThat(atime(path(again, "f"))).isEqualTo(moved);
        assertThat(atime(path(again, "d"))).isEqualTo(listed);
      }
    }
  }

  @Test
  void noatimeAndReadOnlyMountsMoveNothing() throws Exception {
    try (TestMount mount = TestMount.of(cluster, folder.resolve("n"), "-o", "noatime")) {
      make(mount);
      makeOld(mount);
      readAll(mount);
      assertNothingMoved(mount);
    }
    try (TestMount mount = TestMount.of(cluster, folder.resolve("r"), "-o", "ro")) {
      readAll(mount);
      assertNothingMoved(mount);
    }
  }

  private void assertNothingMoved(TestMount mount) throws IOException {
    assertThat(atime(path(mount, "f"))).isEqualTo(OLD);
    assertThat(atime(path(mount, "d"))).isEqualTo(OLD);
    assertThat(atime(path(mount, "l"))).isEqualTo(OLD);
  }

  @Test
  void strictatimeMovesWithEveryOpenAndReadButNodiratimeNoFolder() throws Exception {
    try (TestMount mount =
        TestMount.of(cluster, folder.resolve("s"), "-o", "strictatime,nodiratime")) {
      make(mount);
      makeOld(mount);
      readAll(mount);
      FileTime first = atime(path(mount, "f"));
      assertThat(first).isGreaterThan(OLD);
      readAll(mount);
      assertThat(atime(path(mount, "f"))).isGreaterThan(first);
      assertThat(atime(path(mount, "d"))).isEqualTo(OLD);

      Path large = Files.write(path(mount, "large"), new byte[32 << 20]);
      Shell.bash("cat '%1$s' '%1$s' >/dev/null".formatted(large));
      FileTime cached = atime(large);
      Shell.bash("dd if='%s' of=/dev/null bs=4k skip=4000 count=1".formatted(large));
      await().atMost(TOLD_MAX).untilAsserted(() -> assertThat(atime(large)).isGreaterThan(cached));
    }
  }
}
