package io.distfs.client.vfs;

import static io.distfs.shared.fs.Credentials.ROOT;
import static io.distfs.shared.libc.OpenFlags.O_CREAT;
import static io.distfs.shared.libc.OpenFlags.O_EXCL;
import static io.distfs.shared.libc.OpenFlags.O_RDONLY;
import static io.distfs.shared.libc.OpenFlags.O_TRUNC;
import static io.distfs.shared.libc.OpenFlags.O_WRONLY;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.distfs.client.fake.FakeCluster;
import io.distfs.client.fake.HurriedClock;
import io.distfs.shared.error.Errno;
import io.distfs.shared.fs.AccessListNames;
import io.distfs.shared.fs.AttributeChange;
import io.distfs.shared.fs.Attributes;
import io.distfs.shared.fs.ByteString;
import io.distfs.shared.fs.FileName;
import io.distfs.shared.fs.NewMode;
import io.distfs.shared.fs.Timestamp;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.message.Mutation;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A mount without write-behind: what its calls cost, and what is committed when they return. */
final class CloseCommitsTest {
  private static final byte[] SMALL = TestClient.random(1, 3000);
  private static final Timestamp THEN = new Timestamp(12345, 6);

  /** u::rw-,g::r--,o::---, as cp -a sets a mode. */
  private static final ByteString MODE_0640 =
      ByteString.wrap(
          HexFormat.of().parseHex("0200000001000600ffffffff04000400ffffffff20000000ffffffff"));

  private final FakeCluster cluster = new FakeCluster(1);
  private final HurriedClock clock = new HurriedClock();
  private final TestClient client = connect(true);
  private final Vfs vfs = client.vfs;

  private TestClient connect(boolean untilClose) {
    ClientSettings settings =
        ClientSettings.defaults(cluster.addresses(), "test").withWriteBehindUntilClose(untilClose);
    TestClient connected = TestClient.library(cluster, clock, settings);
    connected.takeLeases(_ -> {});
    return connected;
  }

  /** The clock then stands still, so that no tick sends what is queued. */
  @BeforeEach
  void lease() {
    cluster.spareBytes(1L << 40);
    // The session's first report would send the queue too.
    await().until(() -> cluster.applied().stream().anyMatch(Mutation.ReportHeld.class::isInstance));
    lease(client);
    clock.run(0);
  }

  private static void lease(TestClient holder) {
    Vfs.OpenFile file = holder.create("old");
    holder.write(file, 0, TestClient.random(2, 100_000)); // brings block IDs and free space
    close(holder.vfs, file);
    assertThat(holder.names(InodeId.ROOT)).contains("old");
  }

  @AfterEach
  void close() {
    clock.run(1);
    cluster.faults = _ -> FakeCluster.Fault.NONE;
    client.close();
  }

  private static void close(Vfs owner, Vfs.OpenFile file) {
    owner.closeDescriptor(file, 0);
    owner.release(file);
  }

  private Vfs.OpenFile create(InodeId directory, String name, int flags) {
    return vfs.create(directory, FileName.of(name), NewMode.of(0600), O_CREAT | flags, ROOT);
  }

  /** What cp -a does between open and close. */
  private void fillAndClose(Vfs.OpenFile file, byte[] content) {
    InodeId inode = file.inode();
    client.write(file, 0, content);
    vfs.setAttributes(
        inode, AttributeChange.ofTimes(null, new AttributeChange.TimeChange.At(THEN)), ROOT);
    vfs.setAttributes(inode, AttributeChange.ofOwner(7, 8), ROOT);
    vfs.setXattr(inode, AccessListNames.ACCESS, MODE_0640, 0, ROOT);
    close(vfs, file);
  }

  private void assertCopied(InodeId inode, int size) {
    Attributes committed = cluster.attributes(inode);
    assertThat(committed.size()).isEqualTo(size);
    assertThat(committed.times().mtime()).isEqualTo(THEN);
    assertThat(committed.uid()).isEqualTo(7);
    assertThat(committed.permissions()).isEqualTo(0640);
  }

  private void assertCosts(int commits, Runnable calls) {
    int mutations = cluster.mutations.get();
    int queries = cluster.queries.get();
    calls.run();
    assertThat(cluster.mutations.get() - mutations).as("commits").isEqualTo(commits);
    assertThat(cluster.queries.get() - queries).as("queries").isZero();
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 3000, 200_000})
  void aNewFileCostsOneCommit(int size) {
    assertCosts(
        1, () -> fillAndClose(create(InodeId.ROOT, "f", O_WRONLY | O_EXCL), new byte[size]));

    assertCopied(client.lookup("f").inode(), size);
  }

  @Test
  void aNewDirectoryCostsOneMore() {
    assertCosts(
        3,
        () -> {
          InodeId directory =
              vfs.makeNode(InodeId.ROOT, FileName.of("d"), NewMode.of(040755), 0, ROOT).inode();
          fillAndClose(create(directory, "inside", O_WRONLY), SMALL);
          fillAndClose(create(InodeId.ROOT, "beside", O_WRONLY), SMALL);
        });
  }

  @Test
  void aFileAfterARenameCostsOneCommit() {
    vfs.rename(InodeId.ROOT, FileName.of("old"), InodeId.ROOT, FileName.of("new"), 0, ROOT);
    TestClient.assertErrno(Errno.ENOENT, () -> client.lookup("f"));
    int before = cluster.mutations.get();

    fillAndClose(create(InodeId.ROOT, "f", O_WRONLY), SMALL);

    assertThat(cluster.mutations.get() - before).isOne();
  }

  @Test
  void anOverwriteCostsOneCommit() {
    InodeId inode = client.lookup("old").inode();

    assertCosts(1, () -> fillAndClose(vfs.open(inode, O_WRONLY | O_TRUNC, ROOT), SMALL));

    assertCopied(inode, SMALL.length);
  }

  @Test
  void everyOtherChangeIsCommittedWhenItReturns() {
    InodeId root = InodeId.ROOT;
    InodeId old = client.lookup("old").inode();
    List<Runnable> changes =
        List.of(
            () -> vfs.makeNode(root, FileName.of("d"), NewMode.of(040755), 0, ROOT),
            () -> vfs.removeDirectory(root, FileName.of("d"), ROOT),
            () -> vfs.makeNode(root, FileName.of("node"), NewMode.of(0100644), 0, ROOT),
            () -> vfs.makeSymlink(root, FileName.of("s"), ByteString.of("old"), ROOT),
            () -> vfs.release(create(root, "read-only", O_RDONLY)),
            () -> vfs.link(old, root, FileName.of("link"), ROOT),
            () -> vfs.unlink(root, FileName.of("link"), ROOT),
            () -> vfs.setAttributes(old, AttributeChange.ofMode(0600), ROOT),
            () -> vfs.setXattr(old, AccessListNames.ACCESS, MODE_0640, 0, ROOT),
            () -> vfs.setAttributes(old, AttributeChange.ofSize(10), ROOT),
            () -> vfs.release(vfs.open(old, O_RDONLY | O_TRUNC, ROOT)),
            () -> vfs.rename(root, FileName.of("old"), root, FileName.of("new"), 0, ROOT));

    for (Runnable change : changes) {
      long before = changesApplied();
      change.run();
      assertThat(changesApplied()).as("change %d", changes.indexOf(change)).isEqualTo(before + 1);
    }
  }

  /** Reports of open files follow a removal in the background. */
  private long changesApplied() {
    return cluster.applied().stream().filter(one -> !(one instanceof Mutation.ReportHeld)).count();
  }

  @Test
  void chmodWaitsOnceTheCreationOfAnOpenFileIsCommitted() {
    Vfs.OpenFile log = create(InodeId.ROOT, "log", O_WRONLY);
    vfs.sync(log, false);
    client.write(log, 0, SMALL);

    vfs.setAttributes(log.inode(), AttributeChange.ofMode(0644), ROOT);

    assertThat(cluster.attributes(log.inode()).permissions()).isEqualTo(0644);
    close(vfs, log);
  }

  @Test
  void anotherClientSeesAFileThatIsStillOpen() {
    Vfs.OpenFile file = create(InodeId.ROOT, "f", O_WRONLY);
    client.write(file, 0, SMALL);
    clock.run(1);

    try (TestClient other = connect(true)) {
      Vfs.OpenFile seen = other.open("f");
      assertThat(other.read(seen, 0, SMALL.length + 1)).isEqualTo(SMALL);
      other.vfs.release(seen);
    }
    close(vfs, file);
  }

  @Test
  void anExclusiveCreateFindsTheFileOfAnotherClient() {
    clock.run(1);
    try (TestClient other = connect(true)) {
      close(other.vfs, other.create("f"));
    }

    TestClient.assertErrno(Errno.EEXIST, () -> create(InodeId.ROOT, "f", O_WRONLY | O_EXCL));
  }

  @Test
  void closeReportsThatTheContentFoundNoSpace() {
    Vfs.OpenFile file = create(InodeId.ROOT, "f", O_WRONLY);
    cluster.spareBytes(0);
    clock.advance(Duration.ofMillis(1100)); // so that the client asks about free space again
    clock.run(1);
    client.write(file, 0, new byte[200_000]);

    TestClient.assertErrno(Errno.ENOSPC, () -> vfs.closeDescriptor(file, 0));
    vfs.release(file);
  }

  /** As the Java client, and a mount with dirsync. */
  @Test
  void withoutTheSettingACreationIsSynchronous() {
    clock.run(1);
    try (TestClient other = connect(false)) {
      lease(other);
      Vfs.OpenFile file = other.create("f");

      assertThat(cluster.attributes(file.inode()).nlink()).isOne();
      close(other.vfs, file);
    }
  }
}
