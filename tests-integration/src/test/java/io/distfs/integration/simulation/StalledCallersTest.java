package io.distfs.integration.simulation;

import static io.distfs.integration.simulation.SimulatedKernel.APPEND;
import static io.distfs.integration.simulation.SimulatedKernel.READ_ONLY;
import static io.distfs.integration.simulation.SimulatedKernel.READ_WRITE;
import static io.distfs.integration.simulation.SimulatedKernel.ROOT;
import static org.assertj.core.api.Assertions.assertThat;

import io.distfs.client.vfs.Vfs;
import io.distfs.shared.fs.AttributeChange;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.runtime.Scheduler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** One thread gets no processor while it applies a response, and the file's size changes. */
@InSimulatedTime
class StalledCallersTest {
  private static final int STALLED = 1;
  private static final int READER = 2;
  private static final byte[] LINE = {7, 7, 7};

  @TempDir private Path directory;

  /** How the kernel learns a larger size. */
  enum Growth {
    ATTRIBUTES,
    NOTIFICATION,
    LOCAL_APPEND
  }

  /** What makes the mount send an invalidation. */
  enum Disturbance {
    TRUNCATION,
    CHANGE_OF_MODE,
    LOCK
  }

  /** A file of three bytes, one mount's kernel, and another mount that changes the file. */
  private record Log(InodeId id, KernelConnection kernel, CrowdMember other) {
    void append() {
      other.run(
          vfs -> {
            Vfs.OpenFile file = vfs.open(id, READ_WRITE, ROOT);
            int _ = vfs.write(file, Vfs.AT_END, ByteBuffer.wrap(LINE));
            vfs.sync(file, false);
            vfs.release(file);
          });
    }

    void truncate(long size) {
      change(AttributeChange.ofSize(size));
    }

    void change(AttributeChange change) {
      var _ = other.call(vfs -> vfs.setAttributes(id, null, change, ROOT));
    }

    /** Returns when the call has stalled for the first time. */
    CompletableFuture<Void> stall(Duration each, Runnable call) {
      CompletableFuture<Void> hasStalled = new CompletableFuture<>();
      kernel.preemptions.put(
          STALLED,
          () -> {
            hasStalled.complete(null);
            Cluster.sleep(each);
          });
      CompletableFuture<Void> end = Cluster.inThread(Scheduler.current(), "stalled", call);
      hasStalled.join();
      return end;
    }
  }

  private void withLog(SimulatedNetwork network, Consumer<Log> test) {
    withLog(network, UnaryOperator.identity(), test);
  }

  private void withLog(SimulatedNetwork network, UnaryOperator<Vfs> wrapper, Consumer<Log> test) {
    Cluster cluster = Cluster.started(network, directory, "session_seconds 20");
    CrowdMember other = new CrowdMember(cluster, 0, CrowdMember.Type.MOUNT);
    InodeId id = other.create(InodeId.ROOT, "log");
    new CrowdMember(cluster, 1, CrowdMember.Type.WITHOUT_LEASES)
        .run(
            vfs -> {
              KernelConnection kernel = new KernelConnection(wrapper.apply(vfs), Linux.V7_3);
              vfs.onInvalidate(kernel.listener);
              Cluster.sleep(Duration.ofSeconds(3)); // until it gets leases
              test.accept(new Log(id, kernel, other));
            });
  }

  @ParameterizedTest
  @EnumSource
  void aThreadThatAppliesAnOlderSizeZeroesNothingReadable(Growth growth, SimulatedNetwork network) {
    withLog(
        network,
        log -> {
          int flags = growth == Growth.ATTRIBUTES ? READ_ONLY : READ_WRITE;
          KernelFile file = new KernelFile(log.kernel, log.id, flags, READER);
          KernelFile appender = new KernelFile(log.kernel, log.id, flags | APPEND, READER);
          KernelReads reads = new KernelReads(file);
          log.append();
          CompletableFuture<Void> stat =
              log.stall(
                  Duration.ofMillis(growth == Growth.LOCAL_APPEND ? 140 : 1000),
                  () -> assertThat(log.kernel.updateAttributes(file.inode, STALLED)).isTrue());

          if (growth == Growth.LOCAL_APPEND) {
            new KernelChanges(appender).write(0, LINE, () -> {});
          } else {
            log.append();
          }

          while (!stat.isDone()) {
            byte[] bytes = growth == Growth.ATTRIBUTES ? reads.read(0, 100) : reads.splice(0, 100);
            assertThat(bytes).doesNotContain(0);
            Cluster.sleep(Duration.ofMillis(10));
          }
          stat.join();
          assertThat(reads.read(0, 100)).containsExactly(1, 2, 3, 7, 7, 7, 7, 7, 7);
        });
  }

  @Test
  void aRecallDoesNotOvertakeAShortReadThatCannotBeRefused(SimulatedNetwork network) {
    withLog(
        network,
        log -> {
          KernelFile file = new KernelFile(log.kernel, log.id, READ_WRITE, READER);
          log.truncate(2);
          // This leaves the cached size at 3, and the page present without content.
          new KernelChanges(file).write(0, new byte[] {9}, () -> {});
          Cluster.sleep(Duration.ofSeconds(1));
          KernelInode.Page page = file.inode.grab(0);
          long version = file.inode.version;
          CompletableFuture<Void> truncation =
              Cluster.inThread(Scheduler.current(), "other", () -> log.truncate(1));
          while (file.inode.version == version) {
            Cluster.sleep(Duration.ofMillis(1)); // until the recall waits for the page
          }
          page.unlock();

          byte[] bytes = new KernelReads(file).read(0, 3);

          truncation.join();
          assertThat(bytes).startsWith(9).doesNotContain(0);
        });
  }

  @ParameterizedTest
  @EnumSource
  void anInvalidationWaitsForASlowShortReadThatCannotBeRefused(
      Disturbance disturbance, SimulatedNetwork network) {
    CompletableFuture<Void> isReading = new CompletableFuture<>();
    withLog(
        network,
        vfs -> withSlowFirstRead(vfs, isReading),
        log -> {
          KernelFile file = new KernelFile(log.kernel, log.id, READ_WRITE, STALLED);
          KernelFile locker = new KernelFile(log.kernel, log.id, READ_WRITE, READER);
          log.truncate(2);
          // This leaves the cached size at 3, and the page present without content.
          new KernelChanges(file).write(0, new byte[] {9}, () -> {});
          Cluster.sleep(Duration.ofSeconds(1));
          CompletableFuture<Void> other =
              Cluster.inThread(
                  Scheduler.current(),
                  "other",
                  () -> {
                    isReading.join();
                    switch (disturbance) {
                      case TRUNCATION -> log.truncate(1);
                      case CHANGE_OF_MODE -> log.change(AttributeChange.ofMode(0));
                      case LOCK -> locker.lockBriefly();
                    }
                  });

          byte[] bytes = new KernelReads(file).read(0, 3);

          other.join();
          assertThat(bytes).startsWith(9).doesNotContain(0);
        });
  }

  @Test
  void readaheadBeyondTheEndDoesNotOvertakeTheReadOfTheLastPage(SimulatedNetwork network) {
    CompletableFuture<Void> isReading = new CompletableFuture<>();
    withLog(
        network,
        vfs -> withSlowFirstRead(vfs, isReading),
        log -> {
          log.truncate(8L * KernelInode.PAGE);
          KernelFile file = new KernelFile(log.kernel, log.id, READ_ONLY, STALLED);
          KernelReads beyond =
              new KernelReads(new KernelFile(log.kernel, log.id, READ_ONLY, READER));
          log.truncate(2);
          Cluster.sleep(Duration.ofSeconds(1));
          CompletableFuture<Void> other =
              Cluster.inThread(
                  Scheduler.current(),
                  "other",
                  () -> {
                    isReading.join();
                    var _ = beyond.splice(4L * KernelInode.PAGE, 1);
                  });

          var _ = new KernelReads(file).fault(0, false);

          assertThat(new KernelReads(file).read(0, 5)).containsExactly(1, 2);
          other.join();
        });
  }

  /** The read outlasts the time for which a recall waits for any read. */
  private static Vfs withSlowFirstRead(Vfs vfs, CompletableFuture<Void> isReading) {
    return (Vfs)
        Proxy.newProxyInstance(
            Vfs.class.getClassLoader(),
            new Class<?>[] {Vfs.class},
            (_, method, arguments) -> {
              if (method.getName().equals("read") && isReading.complete(null)) {
                Cluster.sleep(Duration.ofMillis(80));
              }
              try {
                return method.invoke(vfs, arguments);
              } catch (InvocationTargetException e) {
                throw e.getCause();
              }
            });
  }

  @Test
  void aShortReadKeepsItsTurnUntilItsCallerHasRun(SimulatedNetwork network) {
    withLog(
        network,
        log -> {
          KernelFile file = new KernelFile(log.kernel, log.id, READ_ONLY, STALLED);
          log.truncate(1);
          Cluster.sleep(Duration.ofSeconds(1));
          CompletableFuture<Void> read =
              log.stall(
                  Duration.ofMillis(700),
                  () -> assertThat(new KernelReads(file).fault(0, false)).startsWith(1));

          log.append();

          read.join();
          assertThat(file.inode.size).as("the size after the short read").isEqualTo(1);
        });
  }
}
