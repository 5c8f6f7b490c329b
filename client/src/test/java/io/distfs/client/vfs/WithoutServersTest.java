package io.distfs.client.vfs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.distfs.client.clock.ClientClock;
import io.distfs.client.fake.FakeCluster;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.fs.AttributeChange;
import io.distfs.shared.fs.ByteString;
import io.distfs.shared.fs.Credentials;
import io.distfs.shared.fs.FileLock;
import io.distfs.shared.fs.FileName;
import io.distfs.shared.id.InodeId;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/**
 * Calls while no server answers, once the first of them has waited in vain. Without leases, since
 * only then is unsent data given up at the deadline.
 */
class WithoutServersTest {
  private static final Duration DEADLINE = Duration.ofSeconds(3);

  /** Of the calls that follow, each; a busy machine takes some of it. */
  private static final Duration SOON = Duration.ofMillis(1500);

  private final FakeCluster cluster = new FakeCluster(3);
  private final TestClient client =
      TestClient.library(cluster, ClientClock.system(), 8 << 20, DEADLINE);

  @AfterEach
  void close() {
    client.close();
  }

  private void killServers() {
    IntStream.rangeClosed(1, 3).forEach(cluster::kill);
  }

  private void waitInVain() {
    long begin = System.nanoTime();
    assertFailsWith(Errno.ETIMEDOUT, () -> client.lookup("nothing"));
    assertThat(System.nanoTime() - begin).isGreaterThan(DEADLINE.toNanos() * 9 / 10);
  }

  private static void assertFailsWith(Errno errno, ThrowingCallable call) {
    assertThatExceptionOfType(FsException.class)
        .isThrownBy(call)
        .satisfies(e -> assertThat(e.errno()).isEqualTo(errno));
  }

  @Test
  void onlyTheFirstCallWaitsForTheWholeDeadline() {
    Vfs.OpenFile file = client.create("file");
    client.write(file, 0, TestClient.random(1, 1 << 20));
    client.vfs.sync(file, false);
    killServers();
    waitInVain();
    FileLock lock =
        new FileLock(FileLock.Kind.RECORD, FileLock.Mode.EXCLUSIVE, 0, Long.MAX_VALUE, 7, 7);
    List<ThrowingCallable> calls =
        List.of(
            () -> client.lookup("other"),
            () -> client.create("new"),
            () -> client.vfs.statistics(),
            () -> client.vfs.unlink(InodeId.ROOT, FileName.of("file"), Credentials.ROOT),
            () -> client.vfs.getXattr(file.inode(), ByteString.of("user.a")),
            () -> client.vfs.lock(file, lock, false),
            () ->
                client.vfs.setAttributes(
                    file.inode(), file, AttributeChange.ofSize(5), Credentials.ROOT));
    for (ThrowingCallable call : calls) {
      long begin = System.nanoTime();
      assertFailsWith(Errno.ETIMEDOUT, call);
      assertThat(System.nanoTime() - begin).isLessThan(SOON.toNanos());
    }
    long begin = System.nanoTime();
    assertFailsWith(Errno.EIO, () -> client.read(file, 0, 1 << 20));
    assertThat(System.nanoTime() - begin).isLessThan(SOON.toNanos());
  }

  private void reviveServers() {
    IntStream.rangeClosed(1, 3).forEach(cluster::revive);
  }

  @Test
  void firstCallWorksOnceServersAreBack() {
    killServers();
    waitInVain();
    reviveServers();
    assertThat(client.create("new")).isNotNull();
  }

  /** All machines slept: whoever led has to be elected anew. */
  @Test
  void firstCallWaitsForServersThatAreBackAndElect() {
    killServers();
    waitInVain();
    cluster.elect();
    reviveServers();
    CompletableFuture<Void> _ =
        CompletableFuture.runAsync(
            () -> cluster.lead(2),
            CompletableFuture.delayedExecutor(DEADLINE.toMillis() / 3, TimeUnit.MILLISECONDS));
    assertThat(client.create("new")).isNotNull();
  }

  @Test
  void writtenBytesAreStillFlushedForTheWholeDeadline() {
    Vfs.OpenFile file = client.create("file");
    killServers();
    waitInVain();
    byte[] bytes = TestClient.random(2, 1 << 20);
    client.write(file, 0, bytes);
    CompletableFuture<Void> synced =
        CompletableFuture.runAsync(
            () -> client.vfs.sync(file, false), task -> Thread.ofVirtual().start(task));
    CompletableFuture<Void> _ =
        CompletableFuture.runAsync(
            this::reviveServers,
            CompletableFuture.delayedExecutor(DEADLINE.toMillis() / 3, TimeUnit.MILLISECONDS));
    assertThat(synced).succeedsWithin(DEADLINE.multipliedBy(2));
    assertThat(client.read(file, 0, bytes.length)).isEqualTo(bytes);
  }
}
