package io.distfs.integration.fsx;

import static io.distfs.integration.syscall.Flags.FALLOC_FL_KEEP_SIZE;
import static io.distfs.integration.syscall.Flags.FALLOC_FL_PUNCH_HOLE;
import static io.distfs.integration.syscall.Flags.FALLOC_FL_ZERO_RANGE;

import io.distfs.integration.syscall.FailedCall;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;

/**
 * The operations of one seed, on new files. One thread makes all calls, so no two overlap and each
 * has exactly one correct result. Confined to that thread.
 */
final class Round implements AutoCloseable {
  private static final int TURNS = 150;
  private static final int OPERATIONS_PER_TURN_MAX = 5;

  /** Faults need several calls on one file, so the mounts stay with it for about this long. */
  private static final int TURNS_PER_FILE = 6;

  private final long seed;
  private final RandomGenerator random;
  private final int mountCount;

  /** Of every two turns, none, one or both end with an fsync. */
  private final int fsyncsInTwoTurns;

  private final List<SharedFile> files = new ArrayList<>();
  private final Ballast ballast;
  private final LocalFile sendfileTarget;
  private final Set<Operation> exercised = EnumSet.noneOf(Operation.class);
  private SharedFile file;

  /**
   * Creates the files.
   *
   * @param directories one directory as each mount sees it, with a {@link FileKind#quotaDirectory}
   *     in it; the seed decides how many of the mounts take part
   * @param local a directory for the oracles
   */
  Round(long seed, List<Path> directories, Path local) {
    this.seed = seed;
    this.random = new SplittableRandom(seed);
    this.mountCount = random.nextInt(Math.min(2, directories.size()), directories.size() + 1);
    this.fsyncsInTwoTurns = random.nextInt(3);
    this.ballast = new Ballast(FileKind.quotaDirectory(directories.getFirst()));
    this.sendfileTarget = new LocalFile(local);
    for (FileKind kind : FileKind.values()) {
      List<Path> paths =
          directories.stream().limit(mountCount).map(seen -> kind.path(seen, seed)).toList();
      files.add(new SharedFile(kind, paths, new LocalFile(local), random));
    }
    this.file = files.getFirst();
  }

  /** Returns a report of the first deviation from the oracle, which ends the round. */
  Optional<String> play() {
    try {
      for (SharedFile unshared : files) {
        file = unshared;
        takeTurn(0);
      }
      for (int turn = 0; turn < TURNS; turn++) {
        if (random.nextInt(TURNS_PER_FILE) == 0) {
          file = anyFile();
        }
        takeTurn(random.nextInt(mountCount));
      }
      compareAll();
      return Optional.empty();
    } catch (Mismatch | FailedCall e) {
      return Optional.of(
          "seed %d, file %s: %s, in the last of these calls:\n%s\n"
              .formatted(seed, file.kind(), e.getMessage(), file.lastCalls()));
    }
  }

  /** The operations that took effect at least once. */
  Set<Operation> exercised() {
    return exercised;
  }

  private void takeTurn(int mount) {
    for (int left = random.nextInt(OPERATIONS_PER_TURN_MAX); left >= 0; left--) {
      Operation operation = nextOperation();
      FileView view = file.openOn(mount);
      boolean isBetweenReads = operation.changesContent() && random.nextInt(3) == 0;
      if (isBetweenReads ? performBetweenReads(operation, view) : perform(operation, view)) {
        exercised.add(operation);
      }
      if (operation == Operation.REOPEN) {
        return;
      }
    }
    if (random.nextInt(2) < fsyncsInTwoTurns) {
      new Changes(file, file.openOn(mount), random).fsync();
    }
  }

  /** A file at its greatest size cannot be extended, which is where most faults lie. */
  private Operation nextOperation() {
    boolean isFull = file.size() == file.kind().sizeMax();
    return isFull && random.nextInt(3) == 0 ? Operation.TRUNCATE : Operation.draw(random);
  }

  /** A change can damage only cached pages, and the next recall would hide the damage. */
  private boolean performBetweenReads(Operation operation, FileView view) {
    Reads reads = new Reads(file, view);
    reads.readBuffered(file.ranges().startOfLastPage());
    boolean tookEffect = perform(operation, view);
    reads.readBuffered(file.ranges().upToLastChange());
    return tookEffect;
  }

  /** False if the operation does not apply to this file and view, or had no effect. */
  private boolean perform(Operation operation, FileView view) {
    Reads reads = new Reads(file, view);
    Changes changes = new Changes(file, view, random);
    return switch (operation) {
      case READ -> always(reads::read);
      case WRITE -> always(changes::write);
      case APPEND -> changes.append();
      case TRUNCATE -> always(changes::truncate);
      case ALLOCATE -> always(() -> changes.allocate(maybeKeepSize()));
      case PUNCH_HOLE -> always(() -> changes.allocate(FALLOC_FL_PUNCH_HOLE | FALLOC_FL_KEEP_SIZE));
      case ZERO_RANGE -> always(() -> changes.allocate(FALLOC_FL_ZERO_RANGE | maybeKeepSize()));
      case COPY_FILE_RANGE -> changes.copyTo(anyFile());
      case SENDFILE -> always(() -> reads.sendfile(sendfileTarget));
      case READ_KEPT_MAPPING -> reads.readKeptMapping();
      case READ_NEW_MAPPING -> always(reads::readNewMapping);
      case MAPPED_WRITES ->
          new MappedWrites(
                  file, IntStream.range(0, mountCount).mapToObj(file::openOn).toList(), random)
              .perform();
      case REFUSED_WRITE -> file.kind().hasQuota() && changes.writeUnderFullQuota(ballast);
      case REOPEN -> always(changes::closeSome);
    };
  }

  private static boolean always(Runnable operation) {
    operation.run();
    return true;
  }

  private int maybeKeepSize() {
    return random.nextInt(4) == 0 ? FALLOC_FL_KEEP_SIZE : 0;
  }

  private SharedFile anyFile() {
    return files.get(random.nextInt(files.size()));
  }

  private void compareAll() {
    for (SharedFile each : files) {
      file = each;
      for (int mount = 0; mount < mountCount; mount++) {
        new Reads(file, file.openOn(mount)).readAllThenStat();
      }
    }
  }

  @Override
  public void close() {
    try (ballast;
        sendfileTarget) {
      files.forEach(SharedFile::close);
    }
  }
}
