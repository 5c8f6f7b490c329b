package io.distfs.integration.simulation;

import static io.distfs.integration.simulation.KernelInode.PAGE;
import static io.distfs.integration.simulation.SimulatedKernel.ROOT;
import static io.distfs.shared.libc.OpenFlags.O_APPEND;
import static io.distfs.shared.libc.OpenFlags.O_DIRECT;
import static io.distfs.shared.libc.OpenFlags.O_RDONLY;
import static io.distfs.shared.libc.OpenFlags.O_RDWR;
import static io.distfs.shared.libc.OpenFlags.O_WRONLY;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.distfs.client.vfs.Vfs;
import io.distfs.mount.pagecache.KernelFiles;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.fs.AttributeChange;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.runtime.Scheduler;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** For each workaround of docs/internals/page-cache.md, a short case that needs it. */
@InSimulatedTime
class PageCacheWorkaroundsTest {
  private static final int THREAD = 1;
  private static final byte[] LINE = {7, 7, 7};

  @TempDir private Path directory;

  /** A file with the bytes 1, 2 and 3, one mount's kernel, and another mount. */
  private record Shared(InodeId id, KernelConnection kernel, CrowdMember other) {
    KernelFile open(int flags) {
      return new KernelFile(kernel, id, flags, THREAD);
    }

    void writeElsewhere(long offset, byte[] bytes) {
      other.run(
          vfs -> {
            Vfs.OpenFile file = vfs.open(id, O_RDWR, ROOT);
            int _ = vfs.write(file, offset, ByteBuffer.wrap(bytes));
            vfs.sync(file, false);
            vfs.release(file);
          });
    }

    void truncateElsewhere(long size) {
      var _ = other.call(vfs -> vfs.setAttributes(id, null, AttributeChange.ofSize(size), ROOT));
    }
  }

  private void on(Linux linux, SimulatedNetwork network, Consumer<Shared> test) {
    Cluster cluster = Cluster.started(network, directory, "session_seconds 20");
    CrowdMember other = new CrowdMember(cluster, 0, CrowdMember.Type.MOUNT);
    InodeId id = other.create(InodeId.ROOT, "file");
    new CrowdMember(cluster, 1, CrowdMember.Type.WITHOUT_LEASES)
        .run(
            vfs -> {
              KernelConnection kernel = new KernelConnection(vfs, linux);
              vfs.onInvalidate(kernel.listener);
              Cluster.sleep(Duration.ofSeconds(3)); // until it gets leases
              test.accept(new Shared(id, kernel, other));
            });
  }

  private void refuse() {
    throw new FsException(Errno.ENOSPC, "refused by the test");
  }

  /** Without revalidating the cached size. */
  private static byte[] read(KernelFile file, long offset, int length) {
    return new KernelReads(file).splice(offset, length);
  }

  /** Afterwards a lease has covered the first page for so long that a write leaves it cached. */
  private static void cacheFirstPage(KernelFile file) {
    assertThat(read(file, 0, 1)).containsExactly(1);
    Cluster.sleep(Duration.ofSeconds(1));
  }

  private static byte[] nines(int count) {
    byte[] bytes = new byte[count];
    Arrays.fill(bytes, (byte) 9);
    return bytes;
  }

  /** The step runs in the daemon, before it takes the bytes. */
  private static void writeBack(KernelFile file, byte[] page, Runnable step) {
    KernelFiles files = file.kernel.files;
    int count =
        file.kernel.await(
            file.transfer(
                0,
                page,
                request ->
                    files.writeBack(
                        new KernelFiles.Write(file.handle, request, O_RDWR, step), false)));
    assertThat(count).isEqualTo(page.length);
  }

  private static CompletableFuture<Void> begin(Runnable call) {
    return Cluster.inThread(Scheduler.current(), "program", call);
  }

  @Test
  void aRecallInvalidatesThePages(SimulatedNetwork network) {
    on(
        Linux.V7_3,
        network,
        shared -> {
          KernelFile file = shared.open(O_RDONLY);
          cacheFirstPage(file);

          shared.writeElsewhere(0, LINE);

          assertThat(read(file, 0, 3)).isEqualTo(LINE);
        });
  }

  @Test
  void anOpenKeepsAttributesThatHaveTheRightSize(SimulatedNetwork network) {
    on(
        Linux.V7_3,
        network,
        shared -> {
          var _ = shared.kernel.vfs.getAttributes(shared.id); // recalls the creator's lease

          KernelFile file = shared.open(O_RDONLY);

          assertThat(file.inode.hasValidAttributes()).as("else a GETATTR follows").isTrue();
        });
  }

  @Test
  void aRefusedWriteIsNotRead(SimulatedNetwork network) {
    on(
        Linux.V7_3,
        network,
        shared -> {
          KernelFile file = shared.open(O_RDWR);
          cacheFirstPage(file);

          assertThatThrownBy(() -> new KernelChanges(file).write(0, LINE, this::refuse))
              .isInstanceOf(FsException.class);

          assertThat(read(file, 0, 3)).containsExactly(1, 2, 3);
        });
  }

  @Test
  void aWriteWithoutALeaseIsNotCached(SimulatedNetwork network) {
    on(
        Linux.V7_3,
        network,
        shared -> {
          KernelFile file = shared.open(O_RDWR);
          for (int round = 0;
              round < 10;
              round++) { // the leader withholds leases from mounts that alternate
            new KernelChanges(file).write(0, nines(PAGE), () -> {});

            shared.writeElsewhere(0, LINE);

            assertThat(file.inode.find(0)).as("the written page in round %d", round).isNull();
          }
        });
  }

  @Test
  void anAppendIsNotReadAtTheCachedSize(SimulatedNetwork network) {
    on(
        Linux.V6_1,
        network,
        shared -> {
          shared.truncateElsewhere(PAGE);
          KernelFile file = shared.open(O_RDWR | O_APPEND);
          shared.writeElsewhere(PAGE, LINE);
          cacheFirstPage(file);

          new KernelChanges(file).write(0, nines(PAGE), () -> {});

          assertThat(read(file, PAGE, 4)).containsExactly(7, 7, 7, 9);
        });
  }

  @Test
  void aWriteBackDuringAnAppendKeepsIt(SimulatedNetwork network) {
    on(
        Linux.V6_1,
        network,
        shared -> {
          KernelFile mapped = shared.open(O_RDWR);
          KernelChanges appender = new KernelChanges(shared.open(O_WRONLY | O_APPEND));
          Cluster.sleep(Duration.ofSeconds(3));
          appender.write(0, new byte[] {4}, () -> {}); // takes a write lease, so nothing is merged
          cacheFirstPage(mapped);
          KernelInode.Page page = mapped.inode.grab(0);
          CompletableFuture<Void> append = begin(() -> appender.write(0, new byte[] {5}, () -> {}));
          Cluster.sleep(Duration.ofMillis(200)); // until its invalidation waits for the page

          writeBack(mapped, new byte[] {9, 2, 3, 4, 0}, () -> {});

          page.unlock();
          append.join();
          assertThat(read(mapped, 0, 5)).containsExactly(9, 2, 3, 4, 5);
        });
  }

  @Test
  void msyncWaitsUntilAMergedPageIsInvalidated(SimulatedNetwork network) {
    on(
        Linux.V7_3,
        network,
        shared -> {
          KernelFile file = shared.open(O_RDWR);
          cacheFirstPage(file);
          KernelInode.Page page = file.inode.grab(0);
          page.bytes[0] = 9;
          // The recall leaves the page out.
          writeBack(file, new byte[] {9, 2, 3}, () -> shared.writeElsewhere(2, new byte[] {7}));
          CompletableFuture<Void> endOfWriteBack =
              begin(
                  () -> {
                    Cluster.sleep(Duration.ofMillis(500));
                    page.unlock();
                  });

          file.sync();

          assertThat(read(file, 0, 3)).containsExactly(9, 2, 7);
          endOfWriteBack.join();
        });
  }

  @Test
  void anExtendingWriteZeroesNoBytesOfAnotherMount(SimulatedNetwork network) {
    on(
        Linux.V7_3,
        network,
        shared -> {
          KernelFile file = shared.open(O_RDWR);
          shared.writeElsewhere(3, LINE);
          cacheFirstPage(file);

          new KernelChanges(file).write(6, nines(1), () -> {});

          assertThat(read(file, 0, 7)).containsExactly(1, 2, 3, 7, 7, 7, 9);
        });
  }

  @Test
  void aFailedDirectWriteRaisesTheCachedSize(SimulatedNetwork network) {
    on(
        Linux.V6_1,
        network,
        shared -> {
          KernelFile file = shared.open(O_RDWR | O_DIRECT);
          shared.writeElsewhere(PAGE, LINE);

          assertThatThrownBy(() -> new KernelChanges(file).write(4, LINE, this::refuse))
              .isInstanceOf(FsException.class);

          assertThat(file.inode.size).as("to which Linux now truncates").isEqualTo(PAGE + 3);
        });
  }

  @Test
  void aChangeRaisesTheCachedSize(SimulatedNetwork network) {
    on(
        Linux.V7_3,
        network,
        shared -> {
          KernelFile file = shared.open(O_RDWR);
          shared.writeElsewhere(PAGE, LINE);

          new KernelChanges(file).write(0, nines(1), () -> {});

          assertThat(read(file, PAGE, 100)).isEqualTo(LINE);
        });
  }

  @Test
  void aLockRaisesTheCachedSize(SimulatedNetwork network) {
    on(
        Linux.V7_3,
        network,
        shared -> {
          KernelFile file = shared.open(O_RDWR);
          shared.writeElsewhere(PAGE, LINE);

          file.lockBriefly();

          assertThat(read(file, PAGE, 100)).isEqualTo(LINE);
        });
  }

  @Test
  void overtakenReadaheadEndsAtTheNewSize(SimulatedNetwork network) {
    on(
        Linux.V7_3,
        network,
        shared -> {
          KernelFile file = shared.open(O_RDONLY);
          shared.truncateElsewhere(1);
          CompletableFuture<Void> read =
              begin(() -> assertThat(read(file, 0, 3)).containsExactly(1));
          while (file.inode.find(0) == null) {
            Cluster.sleep(Duration.ofNanos(1)); // until the kernel has begun the read
          }

          shared.kernel.files.attributesChanged(shared.id);

          read.join();
        });
  }

  @Test
  void readaheadBeyondTheEndIsRefused(SimulatedNetwork network) {
    on(
        Linux.V7_3,
        network,
        shared -> {
          shared.truncateElsewhere(4L * PAGE);
          KernelFile file = shared.open(O_RDONLY);
          shared.truncateElsewhere(1);
          Cluster.sleep(Duration.ofSeconds(1)); // so that the recall does not overtake it

          CompletableFuture<Integer> readahead =
              file.transfer(
                  2L * PAGE,
                  new byte[2 * PAGE],
                  request -> shared.kernel.files.readPages(file.handle, request));

          assertThatThrownBy(() -> shared.kernel.await(readahead))
              .isInstanceOfSatisfying(
                  FsException.class, e -> assertThat(e.errno()).isEqualTo(Errno.ESTALE));
        });
  }
}
