package io.distfs.integration.simulation;

import static io.distfs.integration.simulation.KernelInode.PAGE;
import static io.distfs.integration.simulation.SimulatedKernel.APPEND;
import static io.distfs.integration.simulation.SimulatedKernel.FILE;
import static io.distfs.integration.simulation.SimulatedKernel.READ_ONLY;
import static io.distfs.integration.simulation.SimulatedKernel.READ_WRITE;
import static io.distfs.integration.simulation.SimulatedKernel.ROOT;
import static io.distfs.integration.simulation.SimulatedKernel.TRUNCATE;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.distfs.integration.simulation.SimulatedMount.Daemon;
import io.distfs.integration.simulation.Violation.Invariant;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.fs.FileName;
import io.distfs.shared.id.InodeId;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;

/**
 * Files that all mounts use through their page caches, with descriptors that stay open. Callers
 * take turns on a file, as under a lock that the filesystem does not know of. Only a follower reads
 * out of turn.
 */
final class PagedFiles {
  private static final int FILES = 2;
  private static final int BYTES_MAX = 12 * PAGE;
  private static final int FOLLOWING_READS = 40;
  private static final long WORK_MILLIS = 80;
  private static final int ROTATIONS = 6;

  private final Cluster cluster;
  private final List<Shared> files;

  private static final class Shared {
    final InodeId inode;
    final FileVersions versions;
    final ReentrantLock turn = new ReentrantLock(true);

    /** A change has failed with an unknown outcome, so nothing more can be checked. */
    boolean isInDoubt;

    Shared(InodeId inode, String name) {
      this.inode = inode;
      this.versions = new FileVersions(name);
    }
  }

  PagedFiles(Cluster cluster, SimulatedKernel setUp) {
    this.cluster = cluster;
    this.files =
        IntStream.range(0, FILES)
            .mapToObj(number -> "paged" + number)
            .map(
                name ->
                    new Shared(
                        setUp.vfs.makeNode(InodeId.ROOT, FileName.of(name), FILE, 0, ROOT).inode(),
                        name))
            .toList();
  }

  private boolean isKnown(Shared file) {
    return !file.isInDoubt
        && cluster.mounts.stream()
            .map(SimulatedMount::daemon)
            .noneMatch(
                daemon ->
                    daemon == null
                        || daemon.hasLostSession()
                        || daemon.hasReportedLoss()
                        || daemon.mayBeMissedSince(0));
  }

  /** At the end: the servers have what the callers have seen. */
  void check(Daemon daemon) {
    for (Shared file : files) {
      if (!Arrays.equals(daemon.kernel.content(file.inode), file.versions.content())
          && isKnown(file)) {
        throw new Violation(Invariant.DURABILITY, "the stored content differs of " + file.inode);
      }
    }
  }

  /** One thread, and its descriptors. */
  final class Caller {
    private final KernelConnection kernel;
    private final int thread;
    private final Map<Use, KernelFile> open = new HashMap<>();

    private record Use(InodeId inode, int flags) {}

    Caller(Daemon daemon, int number) {
      this.kernel = daemon.kernel.pageCache();
      this.thread = number + 1;
    }

    void run(Step step) {
      Shared file = files.get(step.target() % FILES);
      var call = new Call(file, step, step.random());
      switch (step.action()) {
        case FOLLOW_PAGED -> call.follow();
        case ROTATE_PAGED -> call.rotate();
        default -> call.inTurn(call::carryOut);
      }
    }

    /** The program ends. */
    void closeAll() {
      for (Use use : List.copyOf(open.keySet())) {
        Objects.requireNonNull(open.remove(use)).close();
      }
    }

    private final class Call {
      private final Shared file;
      private final FileVersions versions;
      private final Step step;
      private final RandomGenerator random;

      Call(Shared file, Step step, RandomGenerator random) {
        this.file = file;
        this.versions = file.versions;
        this.step = step;
        this.random = random;
      }

      void inTurn(Runnable call) {
        file.turn.lock();
        try {
          call.run();
        } finally {
          file.turn.unlock();
        }
      }

      void carryOut() {
        switch (step.action()) {
          case READ_PAGED -> read(reader(), offset(), length());
          case SPLICE_PAGED -> splice();
          case FAULT_PAGED -> fault();
          case WRITE_PAGED -> write(descriptor(READ_WRITE), offset(), length());
          case APPEND_PAGED -> appendAndReadBack();
          case ADD_RECORD_PAGED -> addRecord();
          case REFUSE_PAGED -> refuseWrite();
          case TRUNCATE_PAGED -> truncate(random.nextInt(3) == 0 ? 0 : offset());
          case ALLOCATE_PAGED -> allocate(offset(), length());
          case PUNCH_PAGED -> punchHole(offset(), length());
          case STAT_PAGED -> kernel.updateAttributes(reader().inode, thread);
          case SYNC_PAGED -> descriptor(READ_WRITE).sync();
          case LOCK_PAGED -> reader().lockBriefly();
          case EVICT_PAGED -> kernel.inode(file.inode).evict(offset());
          case CLOSE_PAGED -> closeAll();
          default -> throw new IllegalArgumentException(step.toString());
        }
      }

      private KernelFile descriptor(int flags) {
        return open.computeIfAbsent(
            new Use(file.inode, flags), _ -> new KernelFile(kernel, file.inode, flags, thread));
      }

      private KernelFile reader() {
        return descriptor(random.nextInt(3) == 0 ? READ_WRITE : READ_ONLY);
      }

      /** Often near the end, where mounts disagree, and at the edges of pages. */
      private int offset() {
        int size = versions.content().length;
        int offset =
            switch (random.nextInt(6)) {
              case 0 -> 0;
              case 1 -> size;
              case 2 -> size + random.nextInt(-300, 300);
              case 3 -> (int) KernelInode.pageOf(random.nextInt(size + PAGE));
              default -> random.nextInt(size + 1);
            };
        return Math.clamp(offset, 0, BYTES_MAX);
      }

      private int length() {
        return switch (random.nextInt(5)) {
          case 0 -> PAGE * random.nextInt(1, 4);
          case 1 -> random.nextInt(1, 5 * PAGE);
          default -> random.nextInt(1, 200);
        };
      }

      /** Without zeros, so that they show. */
      private byte[] data(int length) {
        byte[] bytes = new byte[length];
        IntStream.range(0, length).forEach(i -> bytes[i] = (byte) random.nextInt(1, 256));
        return bytes;
      }

      private int read(KernelFile descriptor, long offset, int length) {
        KernelReads reads = new KernelReads(descriptor);
        FileVersions.Seen seen = look(offset, false, () -> reads.read(offset, length));
        if (!reads.usedCachedSize && isKnown(file)) {
          versions.checkCount(seen, length, step);
        }
        return seen.bytes().length;
      }

      private void splice() {
        KernelReads reads = new KernelReads(reader());
        int offset = offset();
        look(offset, false, () -> reads.splice(offset, length()));
      }

      private void fault() {
        KernelReads reads = new KernelReads(reader());
        int offset = offset();
        look(offset, true, () -> reads.fault(offset, random.nextBoolean()));
      }

      @CanIgnoreReturnValue
      private FileVersions.Seen look(long offset, boolean isMapped, Supplier<byte[]> read) {
        var seen = new FileVersions.Seen(versions.now(), offset, read.get(), isMapped);
        if (isKnown(file)) {
          versions.checkBytes(seen, step);
        }
        return seen;
      }

      private void change(byte[] after, Runnable call) {
        versions.beginChange(after);
        try {
          call.run();
        } catch (FsException e) {
          file.isInDoubt = true;
          throw e;
        } finally {
          versions.endChange(true);
        }
      }

      private void write(KernelFile descriptor, int offset, int length) {
        byte[] data = data(length);
        change(
            versions.overwritten(offset, data),
            () -> new KernelChanges(descriptor).write(offset, data, () -> {}));
      }

      private void append(int length) {
        write(descriptor(READ_WRITE | APPEND), versions.content().length, length);
      }

      /** A write within the cached size brings a lease, but not the size that others have left. */
      private void appendAndReadBack() {
        KernelFile descriptor = descriptor(READ_WRITE | APPEND);
        if (random.nextBoolean()) {
          write(descriptor(READ_WRITE), 0, 1);
        }
        long cachedSize = descriptor.inode.size;
        int length = length();
        append(length);
        if (random.nextBoolean()) {
          int _ = read(descriptor, cachedSize, length);
        }
      }

      /** Reads a header within the cached size, works, extends the file, and reads it back. */
      private void addRecord() {
        KernelFile descriptor = descriptor(READ_WRITE);
        long header = KernelInode.pageOf(Math.max(0, descriptor.inode.size - 1));
        int _ = read(reader(), header, 1);
        Cluster.sleep(Duration.ofMillis(random.nextInt(3) * WORK_MILLIS));
        int end = versions.content().length;
        if (random.nextInt(3) == 0) {
          allocate(end, length());
        } else {
          write(descriptor, end, length());
        }
        int _ = read(descriptor, header, PAGE);
      }

      private void refuseWrite() {
        KernelFile descriptor =
            descriptor(random.nextInt(4) == 0 ? READ_WRITE | APPEND : READ_WRITE);
        var refusal = new FsException(random.nextBoolean() ? Errno.EDQUOT : Errno.EIO, "refused");
        try {
          new KernelChanges(descriptor)
              .write(
                  offset(),
                  data(length()),
                  () -> {
                    throw refusal;
                  });
          throw new Violation(Invariant.ERRORS, "a refused write has succeeded: " + step);
        } catch (FsException e) {
          if (!e.equals(refusal)) {
            throw e;
          }
        }
      }

      private void truncate(int size) {
        KernelFile descriptor = descriptor(READ_WRITE);
        change(
            Arrays.copyOf(versions.content(), size),
            () -> {
              if (size == 0 && random.nextBoolean()) {
                new KernelFile(kernel, file.inode, READ_WRITE | TRUNCATE, thread).close();
              } else {
                new KernelChanges(descriptor).truncate(size);
              }
            });
      }

      private void allocate(int offset, int length) {
        KernelChanges changes = new KernelChanges(descriptor(READ_WRITE));
        change(
            versions.overwritten(offset + length, new byte[0]),
            () -> changes.allocate(offset, length));
      }

      private void punchHole(int offset, int length) {
        KernelChanges changes = new KernelChanges(descriptor(READ_WRITE));
        change(
            Arrays.copyOf(
                versions.overwritten(offset, new byte[length]), versions.content().length),
            () -> changes.punchHole(offset, length));
      }

      /** As tail -f does, or a program that reads the file again and again without a stat. */
      void follow() {
        KernelFile descriptor = descriptor(READ_ONLY);
        boolean isTail = random.nextBoolean();
        int length = isTail ? 2 * PAGE : length();
        int pauseMicros = 1 << random.nextInt(15);
        long position = 0;
        for (int reads = 0; reads < FOLLOWING_READS; reads++) {
          if (isTail
              && kernel.updateAttributes(descriptor.inode, thread)
              && descriptor.inode.size < position) {
            position = 0;
          }
          int count = read(descriptor, position, length);
          position = count == 0 && !isTail ? 0 : position + count;
          Cluster.sleep(Duration.ofNanos(1000L * random.nextInt(pauseMicros)));
        }
      }

      /** Appends to a log, and truncates it. */
      void rotate() {
        int pauseMicros = 1 << random.nextInt(15);
        for (int rotation = 0; rotation < ROTATIONS; rotation++) {
          for (int lines = random.nextInt(1, 5); lines >= 0; lines--) {
            boolean isLast = lines == 0;
            inTurn(
                () -> {
                  if (isLast) {
                    truncate(random.nextInt(4) == 0 ? offset() : 0);
                  } else {
                    append(length());
                  }
                });
            Cluster.sleep(Duration.ofNanos(1000L * random.nextInt(pauseMicros)));
          }
        }
      }
    }
  }
}
