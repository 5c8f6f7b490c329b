package io.distfs.integration.simulation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.distfs.client.vfs.Vfs;
import io.distfs.shared.fs.AttributeChange;
import io.distfs.shared.fs.Credentials;
import io.distfs.shared.id.InodeId;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Pages that the kernel writes back after another mount has changed the file, as after a pause. The
 * tests play the kernel: they read a page, change a byte, and write the page back.
 */
@InSimulatedTime
class MappedPagesTest {
  private static final int PAGE = 4096;
  private static final int INLINE = 4 * PAGE;
  private static final int BLOCK = 64 * PAGE;

  @TempDir private Path directory;

  private record Mapper(CrowdMember mount, Vfs.OpenFile file) {
    byte[] read(long offset, int length) {
      ByteBuffer bytes = ByteBuffer.allocate(length);
      return Arrays.copyOf(bytes.array(), mount.call(vfs -> vfs.read(file, offset, bytes)));
    }

    void write(long offset, byte... bytes) {
      mount.run(vfs -> vfs.write(file, offset, ByteBuffer.wrap(bytes)));
    }

    void writeBack(long offset, byte[] page) {
      mount.run(vfs -> vfs.writePages(file, offset, ByteBuffer.wrap(page), () -> {}));
    }

    void sync() {
      mount.run(vfs -> vfs.sync(file, false));
    }

    long size() {
      return mount.call(vfs -> vfs.getAttributes(file.inode())).size();
    }
  }

  private record Two(Cluster cluster, Mapper one, Mapper other) {}

  /** The file holds zeros, which the other mount has written. */
  private Two start(SimulatedNetwork network, int size) {
    Cluster cluster = Cluster.started(network, directory, "servers 3");
    CrowdMember one = new CrowdMember(cluster, 0, CrowdMember.Type.MOUNT);
    CrowdMember other = new CrowdMember(cluster, 1, CrowdMember.Type.MOUNT);
    Cluster.sleep(Duration.ofSeconds(5));
    InodeId inode = other.create(InodeId.ROOT, "file");
    Mapper writer = open(other, inode);
    writer.write(0, new byte[size]);
    writer.sync();
    return new Two(cluster, open(one, inode), writer);
  }

  private static Mapper open(CrowdMember mount, InodeId inode) {
    return new Mapper(
        mount, mount.call(vfs -> vfs.open(inode, SimulatedKernel.READ_WRITE, Credentials.ROOT)));
  }

  @ParameterizedTest
  @ValueSource(ints = {INLINE, BLOCK})
  void lateWriteBackKeepsTheOtherMountsBytes(int size, SimulatedNetwork network) {
    Two two = start(network, size);
    byte[] page = two.one.read(PAGE, PAGE);
    page[0] = 1;
    for (int i = 1; i <= 2; i++) {
      two.other.write(PAGE + i, (byte) 2);
      assertThat(two.one.read(0, 1)).containsExactly(0); // learns the new content
    }
    two.one.writeBack(PAGE, page);
    assertThat(two.one.read(PAGE, 4)).containsExactly(1, 2, 2, 0);
    assertThat(two.other.read(PAGE, 4)).containsExactly(1, 2, 2, 0);
  }

  /** A store during a write-back makes the page dirty again, so the kernel keeps it. */
  @ParameterizedTest
  @ValueSource(ints = {INLINE, BLOCK})
  void mergedPageCanBeWrittenBackAgain(int size, SimulatedNetwork network) {
    Two two = start(network, size);
    byte[] page = two.one.read(0, PAGE);
    for (int i = 0; i < 3; i++) {
      page[2 * i] = 1;
      two.other.write(2 * i + 1, (byte) 2);
      two.one.writeBack(0, page);
    }
    page[0] = 0;
    two.one.writeBack(0, page);
    assertThat(two.other.read(0, 7)).containsExactly(0, 2, 1, 2, 1, 2, 0);
  }

  @Test
  void writeLeaseDoesNotMakeAnOldPageCurrent(SimulatedNetwork network) {
    Two two = start(network, BLOCK);
    byte[] page = two.one.read(PAGE, PAGE);
    page[0] = 1;
    two.other.write(PAGE + 1, (byte) 2);
    for (int i = 0; i < 3; i++) {
      two.one.write(0, (byte) i);
      assertThat(two.one.read(0, 1)).containsExactly(i);
    }
    two.one.writeBack(PAGE, page);
    assertThat(two.other.read(PAGE, 3)).containsExactly(1, 2, 0);
  }

  @Test
  void storeThatUndoesAnOwnWriteCounts(SimulatedNetwork network) {
    Two two = start(network, BLOCK);
    byte[] page = two.one.read(0, PAGE);
    two.other.write(1, (byte) 2);
    two.one.write(0, (byte) 1);
    two.one.sync();
    two.one.writeBack(0, page);
    assertThat(two.other.read(0, 3)).containsExactly(0, 2, 0);
  }

  @Test
  void pageThatWasReadAgainCanUndoTheOtherMountsByte(SimulatedNetwork network) {
    Two two = start(network, BLOCK);
    assertThat(two.one.read(0, PAGE)).containsOnly(0);
    two.other.write(0, (byte) 2, (byte) 2);
    byte[] page = two.one.read(0, PAGE);
    page[0] = 0;
    two.other.write(2, (byte) 3);
    two.one.writeBack(0, page);
    assertThat(two.other.read(0, 4)).containsExactly(0, 2, 3, 0);
  }

  @ParameterizedTest
  @ValueSource(ints = {0, PAGE + 10})
  void writeBackDoesNotUndoATruncation(int size, SimulatedNetwork network) {
    Two two = start(network, BLOCK);
    byte[] page = two.one.read(PAGE, PAGE);
    Arrays.fill(page, (byte) 1);
    InodeId inode = two.other.file.inode();
    two.other.mount.run(
        vfs -> vfs.setAttributes(inode, AttributeChange.ofSize(size), Credentials.ROOT));
    two.one.writeBack(PAGE, page);
    two.one.sync();
    assertThat(two.other.size()).isEqualTo(size);
    assertThat(two.other.read(PAGE, PAGE)).isEqualTo(Arrays.copyOf(page, Math.max(0, size - PAGE)));
  }

  @Test
  void pageWhoseOldBytesAreGoneFailsAndChangesNothing(SimulatedNetwork network) {
    Two two = start(network, BLOCK);
    byte[] page = new byte[PAGE]; // kept from an earlier open, so not in the block cache
    page[0] = 1;
    byte[] newer = Patterns.of(2, BLOCK);
    two.other.write(0, newer);
    two.other.sync();
    Cluster.sleep(Duration.ofMinutes(1));
    assertThatThrownBy(() -> two.one.writeBack(0, page)).hasMessageContaining("EIO");
    assertThatThrownBy(two.one::sync).hasStackTraceContaining("cannot be merged");
    assertThat(two.other.read(0, BLOCK)).isEqualTo(newer);
  }

  /** Each commit races with the other's, so only the servers' check keeps the counters. */
  @ParameterizedTest
  @ValueSource(ints = {INLINE, BLOCK})
  void concurrentWriteBacksOfOnePageLoseNoStore(int size, SimulatedNetwork network) {
    Two two = start(network, size);
    List<Mapper> mappers = List.of(two.one, two.other);
    List<CompletableFuture<Void>> threads =
        mappers.stream()
            .map(
                each ->
                    Cluster.inThread(
                        each.mount.process, "mapper", () -> count(each, mappers.indexOf(each))))
            .toList();
    threads.forEach(CompletableFuture::join);
    assertThat(two.one.read(0, 2)).containsExactly(50, 50);
  }

  /** The other mount's next write is always ready before a merged page is. */
  @ParameterizedTest
  @ValueSource(ints = {INLINE, BLOCK})
  void writeBackEndsBesideAConstantWriterOfItsPage(int size, SimulatedNetwork network) {
    Two two = start(network, size);
    byte[] page = two.one.read(0, PAGE);
    for (int i = 2; i < PAGE; i += 2) {
      page[i] = 1;
    }
    byte[] expected = page.clone();
    AtomicBoolean isDone = new AtomicBoolean();
    CompletableFuture<Void> writer =
        Cluster.inThread(
            two.other.mount.process,
            "writer",
            () -> {
              while (!isDone.get()) {
                two.other.write(1, ++expected[1]);
                Cluster.sleep(Duration.ofNanos(100_000));
              }
            });
    Cluster.sleep(Duration.ofMillis(50));
    two.one.writeBack(0, page);
    isDone.set(true);
    writer.join();
    assertThat(two.other.read(0, PAGE)).isEqualTo(expected);
  }

  private static void count(Mapper mapper, int index) {
    for (int i = 0; i < 50; i++) {
      byte[] page = mapper.read(0, PAGE);
      page[index]++;
      mapper.writeBack(0, page);
    }
  }
}
