package io.distfs.client.vfs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.distfs.client.fake.FakeCluster;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

/** Repair moves replicas without changing the file, so a client's cached map can list old ones. */
final class StaleMapTest {
  private static final byte[] CONTENT = TestClient.random(1, 500_000);

  private final FakeCluster cluster = new FakeCluster(6);
  private final TestClient client;
  private final Vfs.OpenFile file;

  StaleMapTest() {
    cluster.lead(6);
    try (TestClient writer = new TestClient(cluster)) {
      Vfs.OpenFile written = writer.create("f");
      writer.write(written, 0, CONTENT);
      writer.vfs.sync(written, false);
      writer.vfs.release(written);
    }
    client = TestClient.alone(cluster, Duration.ofSeconds(2));
    file = client.open("f");
    assertThat(client.seek(file, 0, Vfs.SEEK_HOLE)).isEqualTo(CONTENT.length); // caches the map
  }

  @AfterEach
  void close() {
    client.vfs.release(file);
    client.close();
  }

  @Test
  void fileIsReadAfterAllItsServersFailedAndWereHealed() {
    cluster.moveReplicas(file.inode(), 4, 5, 6);
    List.of(1, 2, 3).forEach(cluster::kill);
    assertThat(client.read(file, 0, CONTENT.length)).isEqualTo(CONTENT);
  }

  @Test
  void fileIsReadAfterItsDamagedReplicasWereReplacedElsewhere() {
    cluster.moveReplicas(file.inode(), 4, 5, 6);
    List.of(1, 2, 3).forEach(cluster.blocks::corrupt);
    assertThat(client.read(file, 0, CONTENT.length)).isEqualTo(CONTENT);
  }

  @Test
  void retryWithAFreshMapStaysWithinTheDeadline() {
    cluster.blocks.hangsReads = true;
    TestClient.assertErrno(Errno.EIO, () -> client.read(file, 300_000, 4096));
    assertThat(cluster.blocks.hungMillis.get()).isLessThan(3000);
  }

  @Test
  void causeOfRepeatedErrorsIsLoggedOnce() {
    List.of(1, 2, 3).forEach(cluster.blocks::corrupt);
    var log = (Logger) LoggerFactory.getLogger("io.distfs.client.file.ReadFailureLog");
    ListAppender<ILoggingEvent> lines = new ListAppender<>();
    lines.start();
    log.addAppender(lines);
    try {
      TestClient.assertErrno(Errno.EIO, () -> client.read(file, 0, CONTENT.length));
      TestClient.assertErrno(Errno.EIO, () -> client.read(file, 0, CONTENT.length));
    } finally {
      log.detachAppender(lines);
    }

    assertThat(lines.list)
        .filteredOn(line -> line.getThreadName().equals(Thread.currentThread().getName()))
        .extracting(ILoggingEvent::getFormattedMessage)
        .singleElement()
        .asString()
        .contains("inode " + file.inode() + " at offset 0", "checksum");
  }

  /** A page fault keeps waiting only if it sees that cause. */
  @Test
  void errorWithoutAnyReplicaNamesTheOutage() {
    List.of(1, 2, 3).forEach(cluster::kill);
    Throwable failure = catchThrowable(() -> client.read(file, 0, CONTENT.length));
    assertThat(((FsException) failure).errno()).isEqualTo(Errno.EIO);
    assertThat(failure)
        .rootCause()
        .isInstanceOfSatisfying(
            FsException.class, cause -> assertThat(cause.errno()).isEqualTo(Errno.EHOSTDOWN));
  }
}
