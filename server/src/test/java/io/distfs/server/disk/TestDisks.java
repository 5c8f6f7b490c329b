package io.distfs.server.disk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.distfs.server.block.BlockData;
import io.distfs.server.block.BlockPlace;
import io.distfs.server.block.BlockStoreSettings;
import io.distfs.server.block.medium.BlockFileDirectory;
import io.distfs.server.block.medium.BlockFileMedium;
import io.distfs.server.block.medium.DataRange;
import io.distfs.server.block.medium.MappedDirectory;
import io.distfs.server.cluster.FolderLayout;
import io.distfs.shared.checksum.Crc32c;
import io.distfs.shared.fs.BlockInfo;
import io.distfs.shared.fs.Checksums;
import io.distfs.shared.health.DiskStatus;
import io.distfs.shared.id.BlockId;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.id.ServerId;
import io.distfs.shared.maintenance.DiskRequest;
import io.distfs.shared.maintenance.JobProgress;
import io.distfs.shared.message.BlockPiece;
import io.distfs.shared.message.BlockRead;
import io.distfs.shared.metrics.Metrics;
import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.LongStream;

/** A server's disks in directories, with a hand-driven timer and injected faults. */
public final class TestDisks implements AutoCloseable {
  static final int BLOCK_BYTES = 8192;
  static final int FILE_BYTES = 256 << 10;

  final Path data;
  final UUID server = UUID.randomUUID();
  volatile List<Path> configured = List.of();

  volatile long capacityBytes = 8 * FILE_BYTES;

  /** What the filesystem under all disks has free. */
  volatile long usableBytes = 1L << 30;

  volatile long nextBlock;

  /** Writes and fsyncs of block files on these disks fail, or wait. */
  final Set<Path> broken = ConcurrentHashMap.newKeySet();

  final Map<Path, CompletableFuture<Boolean>> hanging = new ConcurrentHashMap<>();

  /** Is given the disk before each read from the page cache. */
  volatile Consumer<Path> loadBegins = _ -> {};

  /** Is given the disk before each wait for data. */
  public volatile Consumer<Path> readBegins = _ -> {};

  public DiskArray array;
  private DiskMover mover;
  private long nanos;

  public TestDisks(Path data) throws IOException {
    this.data = Files.createDirectory(data);
    open();
    awaitOpen();
  }

  private void open() {
    RollbackGuard guard = new RollbackGuard(new FolderLayout(data), server, configured);
    guard.begin(0, new RollbackGuard.Progress(() -> 0, () -> nextBlock));
    array =
        new DiskArray(
            new Disks(
                new Disks.Parts(
                    new FolderLayout(data),
                    server,
                    guard,
                    () -> configured,
                    (_, _) -> new BlockStoreSettings(capacityBytes, FILE_BYTES, 4096, 0),
                    (blocks, record) ->
                        faulty(
                            BlockFileDirectory.class,
                            MappedDirectory.take(blocks, record),
                            Objects.requireNonNull(blocks.getParent())),
                    new Metrics())));
    mover = new DiskMover(array, TestDisks::row, () -> nanos);
  }

  private <T> T faulty(Class<T> type, T real, Path disk) {
    return type.cast(
        Proxy.newProxyInstance(
            type.getClassLoader(),
            new Class<?>[] {type},
            (_, method, arguments) -> {
              if (Set.of("write", "writeDirect", "force").contains(method.getName())) {
                hanging.getOrDefault(disk, CompletableFuture.completedFuture(true)).join();
                if (broken.contains(disk)) {
                  throw new IOException("the device is dead");
                }
              }
              if (method.getName().equals("load")) {
                loadBegins.accept(disk);
              }
              if (method.getName().equals("usableBytes")) {
                return usableBytes;
              }
              try {
                Object result = method.invoke(real, arguments);
                if (result instanceof DataRange.Pending read) {
                  return (DataRange.Pending)
                      () -> {
                        readBegins.accept(disk);
                        return read.await();
                      };
                }
                return result instanceof BlockFileMedium medium
                    ? faulty(BlockFileMedium.class, medium, disk)
                    : result;
              } catch (InvocationTargetException e) {
                throw e.getCause();
              }
            }));
  }

  private void awaitOpen() {
    tickUntil(() -> array.isOpen());
  }

  void restart() {
    close();
    open();
    awaitOpen();
  }

  /** Configures these disks, and waits until they are in use. */
  void configure(Path... disks) throws IOException {
    for (Path disk : disks) {
      Files.createDirectories(disk);
    }
    configured = List.of(disks);
    configured.forEach(disk -> awaitState(disk, "ok"));
  }

  void tickUntil(BooleanSupplier condition) {
    await()
        .atMost(Duration.ofMinutes(1))
        .pollDelay(Duration.ZERO)
        .pollInterval(Disks.TICK)
        .pollInSameThread()
        .until(
            () -> {
              array.disks().tick();
              return condition.getAsBoolean();
            });
  }

  void moveUntil(BooleanSupplier condition) {
    tickUntil(
        () -> {
          nanos += TimeUnit.MINUTES.toNanos(1);
          boolean more = true;
          while (more) {
            more = mover.step();
          }
          return condition.getAsBoolean();
        });
  }

  Optional<DiskStatus> status(Path disk) {
    return array.disks().status().stream()
        .filter(each -> each.path().equals(disk.toString()))
        .findFirst();
  }

  void awaitState(Path disk, String state) {
    tickUntil(() -> status(disk).filter(each -> each.state().word().equals(state)).isPresent());
  }

  long blocksOn(Path disk) {
    return status(disk).orElseThrow().usedBytes() / BLOCK_BYTES;
  }

  JobProgress command(DiskRequest.Action action, Path disk) {
    return new DiskCommands(array.disks())
        .execute(new DiskRequest(action, new ServerId(1), disk.toString()));
  }

  public static ByteBuffer content(BlockId block) {
    byte[] bytes = new byte[BLOCK_BYTES];
    new SplittableRandom(block.value()).nextBytes(bytes);
    return ByteBuffer.wrap(bytes);
  }

  static BlockInfo row(BlockId block) {
    Crc32c crc = new Crc32c();
    return new BlockInfo(
        block,
        BLOCK_BYTES,
        crc.ofChecksums(Checksums.wrap(crc.units(content(block)))),
        List.of(new ServerId(1)),
        1);
  }

  static List<BlockId> blocks(int first, int last) {
    return LongStream.rangeClosed(first, last).mapToObj(BlockId::new).toList();
  }

  public void write(int first, int last) {
    for (BlockId block : blocks(first, last)) {
      array.write(
          block,
          BLOCK_BYTES,
          new BlockPiece.Hint(InodeId.ROOT, 0, 0),
          writer -> {
            writer.write(0, content(block));
            return writer.commit().join();
          });
    }
  }

  void assertReadable(int first, int last) {
    for (BlockId block : blocks(first, last)) {
      List<BlockRead> whole = List.of(new BlockRead(block, 0, BLOCK_BYTES));
      try (BlockData read = array.readTogether(whole, () -> true).getFirst().join()) {
        assertThat(read.buffer()).isEqualTo(content(block));
      }
    }
  }

  /** Flips the first byte of a block. */
  public void damage(BlockId block) throws IOException {
    BlockPlace place = array.place(block);
    try (FileChannel file = FileChannel.open(place.file(), StandardOpenOption.WRITE)) {
      file.write(ByteBuffer.wrap(new byte[] {(byte) ~content(block).get()}), place.offset());
    }
  }

  void thaw() {
    hanging.values().forEach(gate -> gate.complete(true));
  }

  @Override
  public void close() {
    thaw();
    array.disks().close();
  }
}
