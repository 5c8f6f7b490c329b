package io.distfs.server.disk;

import io.distfs.server.cluster.FolderLayout;
import io.distfs.server.damage.MetadataDamage;
import io.distfs.server.raft.StoppedMember;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.error.Reasons;
import io.distfs.shared.json.JsonFile;
import io.distfs.shared.runtime.Scheduler;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.LongSupplier;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Notices metadata that is older than the server's disks, as after its system disk was restored
 * from an image. Such metadata would grant the IDs of newer blocks again, and have those blocks
 * swept. Thread-safe.
 *
 * <p>At a start: {@link #detect}, open the disks, start Raft, {@link #begin}. A mark never claims
 * more than was fsynced in the data directory before it, so no crash looks like a rollback.
 */
public final class RollbackGuard {
  private static final Logger LOG = LoggerFactory.getLogger(RollbackGuard.class);

  private final ReentrantLock lock = Scheduler.current().newLock();
  private final FolderLayout layout;
  private final UUID server;
  private final Map<Path, ProgressMark> marks;
  private volatile RunHistory history;

  /** The log went at least this far at the start. */
  private volatile long logEnd;

  private volatile @Nullable Progress progress;
  private volatile RunHistory.@Nullable RunId run;

  /**
   * How far the running server's metadata has got.
   *
   * @param index an entry that is applied, and fsynced in this server's log
   * @param nextBlock the first block ID that is not granted
   */
  public record Progress(LongSupplier index, LongSupplier nextBlock) {}

  /**
   * Reads the marks of the disks that respond.
   *
   * @param server the UUID of the data directory, which the caller holds
   * @param configured the value of {@code disks}
   */
  public RollbackGuard(FolderLayout layout, UUID server, List<Path> configured) {
    this.layout = layout;
    this.server = server;
    this.history = RunHistory.read(layout.runs());
    this.marks = MarkSurvey.read(layout, server, configured);
  }

  /**
   * Why the metadata is older than a disk records, without a remedy; empty if it is not. Raft must
   * not be running, because its log may be read.
   *
   * @param appliedIndex of the stored state
   */
  public Optional<String> detect(long appliedIndex) {
    return detect(appliedIndex, RollbackGuard::storedLogEnd);
  }

  /** As {@link #detect(long)}, with the reader of a log's directory. */
  public Optional<String> detect(long appliedIndex, ToLongFunction<Path> storedLogEnd) {
    logEnd = appliedIndex;
    if (evidence().isPresent()) { // after a crash, the newest changes are only in the log
      logEnd = Math.max(appliedIndex, storedLogEnd.applyAsLong(layout.raft()));
    }
    return evidence();
  }

  /** The last entry of a stopped member's log; {@link Long#MAX_VALUE} if it cannot be read. */
  public static long storedLogEnd(Path directory) {
    try (StoppedMember member = StoppedMember.open(directory)) {
      return member == null ? 0 : member.end().index();
    } catch (FsException e) {
      LOG.debug("the Raft engine reports this, or begin() checks again: {}", e.detail());
      return Long.MAX_VALUE;
    }
  }

  private Optional<String> evidence() {
    return marks.entrySet().stream()
        .filter(disk -> !history.covers(disk.getValue(), logEnd))
        .findFirst()
        .map(disk -> describe(disk.getKey(), disk.getValue()));
  }

  private String describe(Path disk, ProgressMark mark) {
    return ("the metadata in %s was rolled back: disk %s was used until %s, at log entry %d, with"
            + " metadata that is newer")
        .formatted(
            layout.root().toAbsolutePath(),
            disk,
            Instant.ofEpochSecond(mark.timeMillis() / 1000),
            mark.index());
  }

  /** The error with which a server refuses to start for what {@link #detect} has found. */
  public static FsException refusal(String evidence) {
    return new FsException(
        Errno.EPROTO,
        evidence
            + ". No block was changed. Put the newest data directory back, or give up the newer"
            + " changes with 'distfs-server recover --as-new-cluster': see docs/operations/recovery.md",
        MetadataDamage.outdated(evidence));
  }

  /** The first block ID that no metadata known to the disks has granted; 0 without marks. */
  public long nextBlock() {
    return marks.values().stream().mapToLong(ProgressMark::nextBlock).max().orElse(0);
  }

  /**
   * Lets the metadata decide on all blocks again, also on disks that are absent now. Required
   * whenever {@code meta/} and {@code raft/} are replaced by ones that may be behind, even if they
   * will catch up.
   *
   * @param target the data directory, or the draft that is about to replace its contents
   */
  public void accept(FolderLayout target) {
    lock.lock();
    try {
      if (!marks.isEmpty() || !history.equals(RunHistory.EMPTY)) {
        store(target, history.accepting(marks.values()));
      }
    } finally {
      lock.unlock();
    }
  }

  private void store(FolderLayout target, RunHistory next) {
    try {
      JsonFile.write(target.runs(), next);
      history = next;
    } catch (IOException e) {
      throw new FsException(Errno.EIO, "cannot write " + target.runs() + ": " + Reasons.of(e), e);
    }
  }

  /**
   * Lets the disks record the progress from now on.
   *
   * @param logEndAtStart the last entry in the log or the state, before this run added any
   * @throws FsException as {@link #refusal}
   */
  public void begin(long logEndAtStart, Progress running) {
    logEnd = logEndAtStart;
    Optional<String> evidence = evidence();
    if (evidence.isPresent()) {
      throw refusal(evidence.get());
    }
    progress = running;
    if (!history.equals(RunHistory.EMPTY)) {
      try {
        RunHistory.RunId _ = currentRun(); // at once: it ends the last run, for absent disks
      } catch (FsException e) {
        LOG.warn("{}; trying again later", e.detail());
      }
    }
  }

  /** Durable before any mark names it. */
  private RunHistory.RunId currentRun() {
    lock.lock();
    try {
      RunHistory.RunId current = run;
      if (current == null) {
        store(layout, history.begin(Scheduler.current().random().nextLong(), logEnd));
        current = history.runs().getLast().id();
        run = current;
      }
      return current;
    } finally {
      lock.unlock();
    }
  }

  /**
   * The mark that a disk is opened with; null if it has none of this server. ENXIO if it is ahead.
   */
  @Nullable ProgressMark admit(Path blocks) throws IOException {
    ProgressMark mark = ProgressMark.read(blocks);
    if (mark == null || !mark.server().equals(server)) {
      return null;
    }
    if (!mark.run().equals(run) && !history.covers(mark, logEnd)) {
      throw new FsException(
          Errno.ENXIO,
          "it was used with newer metadata, so the data directory was rolled back; restart the"
              + " server, and see docs/operations/recovery.md");
    }
    return mark;
  }

  /** Whether block IDs have been granted since a mark, or there is none yet. */
  boolean hasGrantedSince(@Nullable ProgressMark mark) {
    Progress now = progress;
    return now != null && (mark == null || now.nextBlock().getAsLong() > mark.nextBlock());
  }

  /** What is to replace a disk's mark; null if that is up to date, or Raft has yet to start. */
  @Nullable ProgressMark successor(@Nullable ProgressMark mark) {
    Progress now = progress;
    if (now == null) {
      return null;
    }
    long index = now.index().getAsLong();
    long nextBlock = Math.max(now.nextBlock().getAsLong(), mark == null ? 0 : mark.nextBlock());
    if (mark != null && !history.hasAccepted(mark)) {
      if (index <= mark.index() && nextBlock == mark.nextBlock()) {
        return null;
      }
      index = Math.max(index, mark.index());
    }
    return new ProgressMark(server, currentRun(), index, nextBlock, Scheduler.current().millis());
  }
}
