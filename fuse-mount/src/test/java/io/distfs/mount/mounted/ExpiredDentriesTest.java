package io.distfs.mount.mounted;

import static org.assertj.core.api.Assertions.assertThat;

import io.distfs.mount.adapter.AdapterKind;
import io.distfs.shared.fs.FileName;
import io.distfs.shared.id.InodeId;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A dentry that the mount reports as expired is expired in the real kernel. */
@Timeout(120)
@Tag("root")
class ExpiredDentriesTest {
  private static final int RACES = 1000;

  @AutoClose private final MountedMemory mounted;

  ExpiredDentriesTest() throws IOException {
    mounted = new MountedMemory(AdapterKind.DIRECT, Duration.ofHours(1));
    mounted.vfs.lease(() -> {});
  }

  private InodeId inode(String name) {
    return mounted.vfs.lookup(InodeId.ROOT, FileName.of(name)).inode();
  }

  private boolean isLookedUp(Path file) {
    int before = mounted.vfs.faults.lookups();
    assertThat(Files.exists(file)).isTrue();
    return mounted.vfs.faults.lookups() > before;
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        ": >f",
        "mkdir f",
        "mkfifo f",
        ": >a; ln a f",
        ": >a; mv a b; mv b f",
        ": >f; : >a; mv a f"
      })
  void theDentryOfEveryResponseExpires(String commands) throws Exception {
    Shell.run(mounted.root, commands);
    Path file = mounted.root.resolve("f");
    assertThat(isLookedUp(file)).isFalse();

    assertThat(mounted.vfs.recallEntries(inode("f"))).isTrue();

    assertThat(isLookedUp(file)).isTrue();
  }

  @Test
  void anExpiryRightAfterALookupIsNotLost() throws Exception {
    Path file = Files.createFile(mounted.root.resolve("f"));
    InodeId inode = inode("f");
    Semaphore checks = new Semaphore(0);
    mounted.vfs.lease(checks::release);
    int expired = 0;
    try (ExecutorService caller = Executors.newSingleThreadExecutor()) {
      for (int race = 0; race < RACES; race++) {
        mounted.vfs.doubt(InodeId.ROOT, FileName.of("f"));
        assertThat(Files.isDirectory(mounted.root)).isTrue(); // its GETATTR is a check too
        checks.drainPermits();
        Future<Boolean> lookup = caller.submit(() -> Files.exists(file));
        checks.acquire(2); // the second follows the record of the dentry
        boolean isExpired = mounted.vfs.recallEntries(inode);
        assertThat(lookup.get()).isTrue();
        if (!isExpired) {
          break; // the caller was starved, and the directory's dentries are no longer cached
        }
        expired++;
        assertThat(isLookedUp(file)).as("in race %d", race).isTrue();
      }
    }
    assertThat(expired).isPositive();
  }
}
