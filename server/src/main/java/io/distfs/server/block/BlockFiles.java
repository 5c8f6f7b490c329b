package io.distfs.server.block;

import io.distfs.server.block.format.Geometry;
import io.distfs.server.block.space.BlockLocation;
import io.distfs.server.block.space.UnitAllocator;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.runtime.Futures;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The block files of a store: where a new block goes, and when a new file is made. Thread-safe.
 *
 * <p>Order of search: free space of existing files, lowest number first; then space of deleted
 * blocks that only waits for a force; then a new file, made by one thread while others wait for it.
 * It begins anew a few times before there is no space.
 */
final class BlockFiles {
  private static final Logger LOG = LoggerFactory.getLogger(BlockFiles.class);

  /** How long a writer waits for another's making of a file or for a force. */
  private static final long WAIT_SECONDS_MAX = 30;

  /** How often a search forces one file for the space of deleted blocks. */
  private static final int FORCES_MAX = 4;

  /**
   * Searches of all files before there is no space: others free in one what they take in another.
   */
  private static final int SEARCHES_MAX = 4;

  /** Of each second, so that lists take about a tenth of a busy disk's time. */
  private static final long LISTING_NANOS_MAX = TimeUnit.MILLISECONDS.toNanos(100);

  private static final int NEARLY_EMPTY_PART = 8;

  private final StoreContext context;
  private volatile BlockStoreSettings settings;
  private volatile DeviceShare share = DeviceShare.WHOLE;
  private final BlockFileOpening opening;
  private final ConcurrentSkipListMap<Integer, BlockFile> files = new ConcurrentSkipListMap<>();

  private final AtomicReference<@Nullable CompletableFuture<Boolean>> growing =
      new AtomicReference<>();

  /**
   * Of the next file to be made; confined to who has {@link #growing}. No number is given twice in
   * one life: readers on this machine may still have a removed file open by its name.
   */
  private int nextNumber;

  BlockFiles(StoreContext context, BlockStoreSettings settings) {
    this.context = context;
    this.settings = settings;
    this.opening = new BlockFileOpening(context);
  }

  /**
   * Recovers all files and fills the index.
   *
   * @param isStopped whether nobody wants them any more: what is not begun is left out then
   */
  void open(BooleanSupplier isStopped) {
    List<Integer> numbers = context.directory().numbers();
    nextNumber = numbers.isEmpty() ? 0 : numbers.getLast() + 1; // also where it is left out
    new FileOpenings(this::open, isStopped).run(numbers);
  }

  private void open(int number) {
    BlockFileOpening.Recovered recovered = opening.open(number);
    if (recovered != null) {
      files.put(number, recovered.file());
      opening.index(recovered, this::file);
    }
  }

  /** The file of a number, or null: it is gone as soon as it has no block. */
  @Nullable BlockFile find(int number) {
    return files.get(number);
  }

  /** The file of a block that is in the index, or was until the caller took it out. */
  BlockFile file(int number) {
    BlockFile file = files.get(number);
    if (file == null) {
      throw new IllegalStateException("no block file of number " + number);
    }
    return file;
  }

  Collection<BlockFile> all() {
    return files.values();
  }

  /** A reserved run: pinned units of a file. */
  record Run(BlockFile file, int unit, int units) {}

  /**
   * Space for a block.
   *
   * @throws FsException ENOSPC when there is none, EFBIG when it would fit no block file
   */
  Run reserve(int length) {
    Geometry largest = Geometry.of(settings.blockFileBytes(), settings.unitBytes());
    if (length > largest.dataBytes()) {
      throw new FsException(
          Errno.EFBIG,
          "block of %d bytes, a block file holds %d".formatted(length, largest.dataBytes()));
    }
    int searches = 0;
    while (true) {
      int known = files.size();
      Run run = reserveFree(length);
      if (run == null) {
        run = reserveDeleted(length);
      }
      if (run != null) {
        return run;
      }
      boolean grown = grow() || files.size() > known;
      if (!grown && ++searches == SEARCHES_MAX) {
        throw new FsException(
            Errno.ENOSPC,
            "no space for a block of %d bytes: %s, %d bytes usable on the device"
                .formatted(length, usage(), context.directory().usableBytes()));
      }
    }
  }

  private @Nullable Run reserveFree(int length) {
    for (BlockFile file : files.values()) {
      int units = file.geometry().units(length);
      int unit = file.mayHold(units) ? file.reserve(units) : UnitAllocator.NONE;
      if (unit >= 0) {
        return new Run(file, unit, units);
      }
    }
    return null;
  }

  private @Nullable Run reserveDeleted(int length) {
    for (BlockFile file : files.values()) {
      int units = file.geometry().units(length);
      int unit = file.reserve(units);
      // Again, because others may take what our force freed, and leave theirs to be forced.
      for (int forces = 0; unit == BlockFile.AFTER_SYNC && forces < FORCES_MAX; forces++) {
        unit = syncs(file) ? file.reserve(units) : UnitAllocator.NONE;
      }
      if (unit >= 0) {
        return new Run(file, unit, units);
      }
    }
    return null;
  }

  /** Forces a file; false when it cannot be, and is sealed: others may have space. */
  private static boolean syncs(BlockFile file) {
    try {
      file.awaitSync();
      return true;
    } catch (FsException e) {
      if (e.errno() != Errno.EIO) {
        throw e;
      }
      LOG.warn("{}: cannot reclaim its space: {}", file.name(), e.getMessage());
      return false;
    }
  }

  /** Makes one more file, or waits for the one being made; false when none may be made. */
  private boolean grow() {
    CompletableFuture<Boolean> mine = new CompletableFuture<>();
    CompletableFuture<Boolean> others = growing.compareAndExchange(null, mine);
    if (others != null) {
      return await(others, "a new block file");
    }
    boolean grown = false;
    FsException failure = null;
    try {
      grown = makeFile();
      return grown;
    } catch (FsException e) {
      failure = e;
      throw e;
    } finally {
      growing.set(null);
      if (failure == null) {
        mine.complete(grown);
      } else {
        mine.completeExceptionally(failure);
      }
    }
  }

  private boolean makeFile() {
    int number = nextNumber;
    if (number > BlockLocation.FILE_MAX
        || filesPossible(context.directory().usableBytes(), DeviceShare.WHOLE) == 0) {
      return false;
    }
    BlockFile file = opening.create(number, settings.blockFileBytes(), settings.unitBytes());
    nextNumber = number + 1; // first of all: a file of the same number would replace this one
    LOG.info("{}: created, {} bytes", file.name(), file.geometry().fileBytes());
    files.put(number, file);
    return true;
  }

  /**
   * Gives files without a block back to the device while it has less than its reserve, in which
   * metadata and its log live. The last ones first: new blocks go to the first. So much room for
   * blocks stays.
   */
  void giveBackEmpty(long keptBytes) {
    if (isReserveTouched()) {
      removeEmpty(
          file ->
              isReserveTouched() && usage().freeBytes() - file.geometry().dataBytes() >= keptBytes);
    }
  }

  void removeEmpty(Predicate<BlockFile> isSpare) {
    CompletableFuture<Boolean> mine = new CompletableFuture<>();
    if (!growing.compareAndSet(null, mine)) {
      return;
    }
    try {
      for (BlockFile file : files.descendingMap().values()) {
        boolean empty = file.vacantUnits() == file.geometry().unitCount();
        if (empty && isSpare.test(file) && syncs(file) && file.reserveAll()) {
          remove(file);
        }
      }
    } finally {
      growing.set(null);
      mine.complete(true); // who waited for a new file looks again
    }
  }

  /**
   * Whether a file is sealed, nearly empty on a full disk, or the emptiest when half of the reserve
   * is used up, and the others can take its blocks.
   */
  boolean isWorthEvacuating(BlockFile file, long keptBytes) {
    if (file.isSealed()) {
      return usage().freeBytes() > keptBytes;
    }
    int units = file.geometry().unitCount();
    int used = units - file.vacantUnits();
    return used > 0
        && isReserveTouched()
        && (used <= units / NEARLY_EMPTY_PART || isLastResort(file))
        && usage().freeBytes() - file.geometry().dataBytes() >= keptBytes;
  }

  private boolean isLastResort(BlockFile file) {
    return context.directory().usableBytes() <= settings.reserveBytes() / 2
        && files.values().stream()
            .noneMatch(other -> !other.isSealed() && other.vacantUnits() > file.vacantUnits());
  }

  /** Removes a sealed file that has no block and no user. */
  void removeSealed(BlockFile file) {
    context.directory().remove(file.number());
    files.remove(file.number());
    file.end();
    LOG.info("{}: sealed, removed after its blocks were moved", file.name());
  }

  /** Frees a location that the caller has taken out of the index. */
  void delete(long location) {
    BlockFile file = find(BlockLocation.file(location));
    if (file != null) { // a sealed one goes with its last index entry
      file.delete(BlockLocation.unit(location), BlockLocation.length(location));
    }
  }

  private boolean isReserveTouched() {
    return context.directory().usableBytes() < settings.reserveBytes();
  }

  private void remove(BlockFile file) {
    try {
      context.directory().remove(file.number());
    } catch (FsException e) {
      file.releaseAll();
      throw e;
    }
    files.remove(file.number());
    file.end();
    LOG.info("{}: empty block file removed to free disk space", file.name());
  }

  private long filesPossible(long usableBytes, DeviceShare part) {
    long made = 0;
    for (BlockFile file : files.values()) {
      made += file.geometry().fileBytes();
    }
    BlockStoreSettings sizes = settings;
    long allowed = (sizes.capacityBytes() - made) / sizes.blockFileBytes();
    long usable = Math.max(0, usableBytes - sizes.reserveBytes()) / sizes.blockFileBytes();
    return Math.max(0, Math.min(allowed, part.of(usable)));
  }

  /** The reserve never falls: the metadata's limits were derived from it at the start. */
  void resize(BlockStoreSettings next) {
    settings =
        new BlockStoreSettings(
            next.capacityBytes(),
            next.blockFileBytes(),
            next.unitBytes(),
            Math.max(next.reserveBytes(), settings.reserveBytes()));
  }

  void setShare(DeviceShare part) {
    share = part;
  }

  /** Space now; deleted blocks count as free. */
  BlockUsage usage() {
    long total = 0;
    long free = 0;
    for (BlockFile file : files.values()) {
      long units = file.geometry().unitCount();
      long vacant = file.vacantUnits();
      total += units * file.geometry().unitBytes();
      free += file.isSealed() ? 0 : vacant * file.geometry().unitBytes();
      total -= file.isSealed() ? vacant * file.geometry().unitBytes() : 0;
    }
    long used = total - free;
    long more =
        filesPossible(context.directory().lastUsableBytes(), share)
            * Geometry.of(settings.blockFileBytes(), settings.unitBytes()).dataBytes();
    return new BlockUsage(total + more, used, free + more, context.index().size());
  }

  /** See {@link BlockStore#listIdleFiles}. */
  void listIdle(LongSupplier nanoClock) {
    long began = nanoClock.getAsLong();
    // New blocks go to the first files, so the lists of the last ones stay valid longest.
    for (BlockFile file : files.descendingMap().values()) {
      if (file.list().takeTurn(began)) {
        try {
          file.list().write(settings.reserveBytes());
        } catch (FsException e) { // an I/O error has sealed the file, which is logged
          LOG.debug("{}: no block list for now: {}", file.name(), e.detail());
        }
        if (nanoClock.getAsLong() - began > LISTING_NANOS_MAX) {
          return;
        }
      }
    }
  }

  /** See {@link BlockStorage#verifyList}. */
  int verifyList(int number, Consumer<String> findings) {
    BlockFile file = files.get(number);
    if (file != null) {
      try {
        file.list().verify();
      } catch (FsException e) {
        LOG.warn("{}: its block list is not verified: {}", file.name(), e.detail());
        findings.accept("a block list is not verified: " + e.detail() + "; check the disk");
      }
      if (file.list().missesBlocks()) {
        findings.accept(
            file.name()
                + " has blocks that its block list lacks; check the disk and restart the server");
      }
    }
    return Objects.requireNonNullElse(files.higherKey(number), BlockStorage.NO_FILE);
  }

  /** Makes every delete so far durable. */
  void sync() {
    for (BlockFile file : files.values()) {
      long deletes = file.deletesToForce();
      if (deletes >= 0 && !file.isSealed()) {
        file.awaitSync();
        file.deletesForced(deletes);
      }
    }
  }

  /**
   * Leaves every file in order that nobody uses within the time; others stay mapped as they are.
   */
  void close(long nanosMax) {
    new BlockFileClosing(files.values(), settings.reserveBytes(), nanosMax).run();
  }

  /** What a future brings, within {@link #WAIT_SECONDS_MAX}. */
  static <T extends @Nullable Object> T await(CompletableFuture<T> future, String what) {
    try {
      return Futures.get(
          future,
          TimeUnit.SECONDS.toNanos(WAIT_SECONDS_MAX),
          cause ->
              cause instanceof FsException failure
                  ? new FsException(failure.errno(), what, failure)
                  : new IllegalStateException(what, cause));
    } catch (TimeoutException e) {
      throw new FsException(Errno.ETIMEDOUT, what + ": not done in " + WAIT_SECONDS_MAX + " s", e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new FsException(Errno.EINTR, what + ": interrupted", e);
    }
  }
}
