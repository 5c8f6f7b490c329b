package io.distfs.client.vfs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.distfs.client.fake.FakeCluster;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.fs.AttributeChange;
import io.distfs.shared.fs.ByteString;
import io.distfs.shared.fs.Credentials;
import io.distfs.shared.fs.FileName;
import io.distfs.shared.fs.Timestamp;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.id.ServerId;
import io.distfs.shared.message.BlockAbandon;
import io.distfs.shared.message.Command;
import io.distfs.shared.message.Mutation;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/**
 * What happens to written bytes when things go wrong, and in which order things reach servers.
 * Without leases, since only then is unsent data given up at the deadline.
 */
class WriteErrorTest {
  private final FakeCluster cluster = new FakeCluster(3);
  private final Trouble trouble = new Trouble(cluster);
  private final TestClient client = TestClient.library(cluster, trouble.clock, 4 << 20);

  @AfterEach
  void close() {
    trouble.end();
    client.close();
  }

  @Test
  void aLostWriteIsReportedOnceOnEveryDescriptor() {
    Vfs.OpenFile one = client.create("f");
    Vfs.OpenFile two = client.open("f");
    client.write(one, 0, TestClient.random(1, 1000));
    trouble.loseCommands();
    TestClient.assertErrno(Errno.ETIMEDOUT, () -> client.vfs.sync(one, false));
    trouble.end();
    client.vfs.sync(one, false);
    TestClient.assertErrno(Errno.ETIMEDOUT, () -> client.vfs.sync(two, false));
    client.vfs.sync(two, false);
    client.vfs.release(one);
    client.vfs.release(two);
  }

  @Test
  void aCloseIsToldOfALostWriteAndLeavesItToTheNextFsync() {
    Vfs.OpenFile file = client.create("f");
    client.write(file, 0, TestClient.random(1, 1000));
    trouble.loseCommands();
    TestClient.assertErrno(Errno.ETIMEDOUT, () -> client.vfs.flush(file));
    trouble.end();
    TestClient.assertErrno(Errno.ETIMEDOUT, () -> client.vfs.sync(file, false));
    client.vfs.flush(file);
    client.vfs.release(file);
    assertThat(client.vfs.unsavedFiles()).isEmpty();
  }

  @Test
  void whoOnlyReadsDoesNotAnswerForWhatOthersWrite() {
    Vfs.OpenFile writer = client.create("f");
    Vfs.OpenFile reader = client.open("f");
    client.write(writer, 0, TestClient.random(1, 1000));
    int before = cluster.mutations.get();
    client.vfs.flush(reader);
    assertThat(cluster.mutations.get()).isEqualTo(before);
    trouble.loseCommands();
    TestClient.assertErrno(Errno.ETIMEDOUT, () -> client.vfs.flush(writer));
    client.vfs.flush(reader);
    client.vfs.release(reader);
    client.vfs.release(writer);
  }

  /** Who wrote has ended without a close of its own: that is told, and nobody hears it. */
  @Test
  void aLostWriteIsToldToTheFsyncOfWhoOpensTheFileNext() {
    Vfs.OpenFile writer = client.create("f");
    client.write(writer, 0, TestClient.random(1, 1000));
    trouble.loseCommands();
    TestClient.assertErrno(Errno.ETIMEDOUT, () -> client.vfs.flush(writer));
    client.vfs.release(writer);
    trouble.end();
    Vfs.OpenFile reader = client.open("f");
    client.vfs.flush(reader);
    Vfs.OpenFile next = client.open("f");
    client.vfs.release(reader);
    TestClient.assertErrno(Errno.ETIMEDOUT, () -> client.vfs.sync(next, false));
    client.vfs.sync(next, false);
    client.vfs.release(next);
    Vfs.OpenFile later = client.open("f");
    client.vfs.sync(later, false);
    client.vfs.release(later);
  }

  @Test
  void anErrorNobodyAskedForIsNamedAtTheEnd() {
    Vfs.OpenFile file = client.create("f");
    client.write(file, 0, TestClient.random(1, 1000));
    trouble.loseCommands();
    client.vfs.release(file);
    assertThat(client.vfs.unsavedFiles())
        .singleElement()
        .asString()
        .contains("inode " + file.inode());
  }

  @Test
  void whatWasWrittenBeforeUtimensIsCommittedBeforeIt() {
    Vfs.OpenFile file = client.create("f");
    client.write(file, 0, TestClient.random(1, 200_000));
    Timestamp then = new Timestamp(12345, 6);
    client.vfs.setAttributes(
        file.inode(),
        AttributeChange.ofTimes(
            new AttributeChange.TimeChange.Now(), new AttributeChange.TimeChange.At(then)),
        Credentials.ROOT);
    client.vfs.flush(file);
    assertThat(cluster.attributes(file.inode()).times().mtime()).isEqualTo(then);
    // What is held is reported by the client itself, whenever it finds the time.
    List<Mutation> applied =
        cluster.applied().stream().filter(m -> !(m instanceof Mutation.ReportHeld)).toList();
    assertThat(applied.getLast()).isInstanceOf(Mutation.SetAttributes.class);
    client.vfs.release(file);
  }

  @Test
  void truncatedBytesDoNotComeBackWithALateFlush() {
    Vfs.OpenFile file = client.create("f");
    client.write(file, 0, TestClient.random(1, 300_000));
    client.vfs.setAttributes(file.inode(), AttributeChange.ofSize(10), Credentials.ROOT);
    client.vfs.flush(file);
    assertThat(cluster.attributes(file.inode()).size()).isEqualTo(10);
    assertThat(client.read(file, 0, 100)).hasSize(10);
    client.vfs.release(file);
  }

  @Test
  void aBlockIsTakenToOthersWhenAServerIsDeadAndTheShortfallIsRecorded() {
    cluster.kill(2);
    Vfs.OpenFile file = client.create("f");
    client.write(file, 0, TestClient.random(1, 500_000));
    client.vfs.sync(file, false);
    Mutation.WriteData write =
        (Mutation.WriteData)
            cluster.applied().stream()
                .filter(m -> m instanceof Mutation.WriteData)
                .reduce((_, last) -> last)
                .orElseThrow();
    assertThat(write.blocks())
        .allSatisfy(
            block -> {
              assertThat(block.servers()).hasSize(2);
              assertThat(block.replicasWanted()).isEqualTo(3);
            });
    client.vfs.release(file);
  }

  @Test
  void withoutAMajorityAWriteFailsInBoundedTime() {
    cluster.kill(2);
    cluster.kill(3);
    Vfs.OpenFile file = client.create("f");
    client.write(file, 0, TestClient.random(1, 500_000));
    trouble.hurry();
    long begin = trouble.clock.nanos();
    TestClient.assertErrno(Errno.ETIMEDOUT, () -> client.vfs.sync(file, false));
    assertThat(trouble.clock.nanos() - begin).isLessThan(10 * TestClient.DEADLINE.toNanos());
    client.vfs.release(file);
  }

  @Test
  void aDamagedReplicaIsPassedOver() {
    Vfs.OpenFile file = client.create("f");
    byte[] bytes = TestClient.random(1, 500_000);
    client.write(file, 0, bytes);
    client.vfs.sync(file, false);
    cluster.blocks.corrupt(1);
    cluster.blocks.corrupt(3);
    assertThat(client.read(file, 0, 500_000)).isEqualTo(bytes);
    cluster.blocks.corrupt(2);
    client.vfs.release(file);
    try (TestClient other = TestClient.library(cluster)) {
      Vfs.OpenFile damaged = other.open("f");
      TestClient.assertErrno(Errno.EIO, () -> other.read(damaged, 0, 500_000));
      other.vfs.release(damaged);
    }
  }

  /**
   * Who has the file open since before names blocks that all but the server that is away deleted.
   */
  @Test
  void whatAnotherClientRewroteIsReadWhileAServerIsAway() {
    Vfs.OpenFile file = client.create("f");
    client.write(file, 0, TestClient.random(1, 500_000));
    client.vfs.sync(file, false);
    try (TestClient other = TestClient.library(cluster)) {
      Vfs.OpenFile reader = other.open("f");
      cluster.kill(3);
      cluster.blocks.delete(1);
      cluster.blocks.delete(2);
      byte[] bytes = TestClient.random(2, 500_000);
      client.write(file, 0, bytes);
      client.vfs.sync(file, false);
      assertThat(other.read(reader, 0, 500_000)).isEqualTo(bytes);
      other.vfs.release(reader);
    }
    client.vfs.release(file);
  }

  /** A server that has missed the abandonment can sweep the block only then. */
  @Test
  void grantOfAnAbandonedBlockIsClosed() {
    AtomicLong abandoned = new AtomicLong();
    AtomicLong lastClosedGrant = new AtomicLong();
    cluster.faults =
        message -> {
          if (message instanceof BlockAbandon abandon) {
            abandoned.accumulateAndGet(abandon.block().value(), Math::max);
            return FakeCluster.Fault.LOSE_REQUEST;
          }
          if (message instanceof Command command
              && command.mutation() instanceof Mutation.GrantBlocks grant) {
            lastClosedGrant.set(grant.closeBelow() - grant.count());
          }
          return FakeCluster.Fault.NONE;
        };
    cluster.blocks.sick.add(new ServerId(3));
    Vfs.OpenFile file = client.create("f");
    client.write(file, 0, TestClient.random(1, 500_000));
    client.vfs.sync(file, false);
    assertThat(abandoned).hasPositiveValue();

    await().atMost(Duration.ofSeconds(30)).until(() -> lastClosedGrant.get() > 0);
    client.write(file, 0, TestClient.random(2, 500_000));
    client.vfs.sync(file, false);
    client.vfs.release(file);
  }

  @Test
  void inlineDataRefusedByTheServerGoesToABlock() {
    cluster.inlineBytesMax(1000);
    Vfs.OpenFile file = client.create("f");
    byte[] bytes = TestClient.random(1, 20_000);
    client.write(file, 0, bytes);
    client.vfs.sync(file, false);
    assertThat(cluster.blocks.count(1)).isEqualTo(1);
    assertThat(client.read(file, 0, 20_000)).isEqualTo(bytes);
    client.vfs.release(file);
  }

  @Test
  void whatCannotBeSentIsRefusedAndLeavesTheWayToOthersFree() {
    Vfs.OpenFile file = client.create("f");
    AtomicReference<RuntimeException> failure = new AtomicReference<>();
    cluster.faults =
        message -> {
          if (message instanceof Command command
              && command.mutation() instanceof Mutation.SetXattr) {
            throw failure.get();
          }
          return FakeCluster.Fault.NONE;
        };
    failure.set(new FsException(Errno.E2BIG, "more than a command takes"));
    TestClient.assertErrno(Errno.E2BIG, () -> setXattr(file));
    failure.set(new IllegalStateException("no bytes for it"));
    TestClient.assertErrno(Errno.EPROTO, () -> setXattr(file));
    client.vfs.release(client.create("other"));
    client.write(file, 0, TestClient.random(1, 1000));
    client.vfs.sync(file, false);
    client.vfs.release(file);
  }

  private void setXattr(Vfs.OpenFile file) {
    ByteString text = ByteString.of("user.a");
    client.vfs.setXattr(file.inode(), text, text, 0, Credentials.ROOT);
  }

  @Test
  void anUnlinkedOpenFileIsReportedAsHeldUntilItsLastClose() {
    Vfs.OpenFile file = client.create("gone");
    client.vfs.unlink(InodeId.ROOT, FileName.of("gone"), Credentials.ROOT);
    await().untilAsserted(() -> assertThat(cluster.held()).containsExactly(file.inode()));
    client.vfs.release(file);
    await().untilAsserted(() -> assertThat(cluster.held()).isEmpty());
    TestClient.assertErrno(Errno.ESTALE, () -> client.vfs.open(file.inode(), 0, Credentials.ROOT));
  }
}
