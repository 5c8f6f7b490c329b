package io.distfs.server.disk;

import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.json.JsonFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The runs of a server from start to stop, as {@code runs.json} keeps them. Immutable.
 *
 * <p>A log index alone would not expose a rollback for long: while a disk is absent, the restored
 * metadata passes the index on that disk. But it never learns of the runs that it has lost.
 *
 * @param acceptedBelow marks of runs with lower numbers are not checked
 * @param runs oldest first
 */
record RunHistory(int formatVersion, long acceptedBelow, List<Run> runs) {
  private static final Logger LOG = LoggerFactory.getLogger(RunHistory.class);
  private static final int FORMAT_VERSION = 1;
  static final RunHistory EMPTY = new RunHistory(FORMAT_VERSION, 0, List.of());
  static final int RUNS_MAX = 256;

  /** More starts than a lost future can have had, for the disks that are absent meanwhile. */
  private static final long RUNS_SKIPPED = 1_000_000;

  /** The nonce tells apart the runs of one number before and after a rollback. */
  record RunId(long number, long nonce) {}

  /** {@code end} is the last log entry that the run left; unlimited until the next one begins. */
  record Run(RunId id, long end) {}

  /** A damaged file vouches for no disk. EPROTO for an unknown format. */
  static RunHistory read(Path file) {
    if (Files.notExists(file)) {
      return EMPTY;
    }
    RunHistory stored;
    try {
      stored = JsonFile.read(file, RunHistory.class);
    } catch (FsException e) {
      LOG.warn("the disks cannot be matched with earlier runs: {}", e.detail());
      return EMPTY;
    }
    if (stored.formatVersion() != FORMAT_VERSION) {
      throw new FsException(
          Errno.EPROTO,
          "%s has format %d, this program reads %d"
              .formatted(file, stored.formatVersion(), FORMAT_VERSION));
    }
    return stored;
  }

  boolean hasAccepted(ProgressMark mark) {
    return mark.run().number() < acceptedBelow;
  }

  /** Whether metadata with this history, whose log ends there, is at least as new as the mark. */
  boolean covers(ProgressMark mark, long logEnd) {
    return hasAccepted(mark)
        || runs.stream()
            .anyMatch(
                run -> run.id().equals(mark.run()) && mark.index() <= Math.min(run.end(), logEnd));
  }

  /** With one more run, which begins where the log ends. */
  RunHistory begin(long nonce, long logEnd) {
    List<Run> next = new ArrayList<>();
    runs.forEach(run -> next.add(new Run(run.id(), Math.min(run.end(), logEnd))));
    next.add(new Run(new RunId(nextNumber(), nonce), Long.MAX_VALUE));
    long accepted = next.size() > RUNS_MAX ? next.removeFirst().id().number() + 1 : acceptedBelow;
    return new RunHistory(FORMAT_VERSION, accepted, List.copyOf(next));
  }

  /** One that covers these marks and all others written so far. */
  RunHistory accepting(Collection<ProgressMark> marks) {
    long newest = marks.stream().mapToLong(mark -> mark.run().number()).max().orElse(0);
    return new RunHistory(FORMAT_VERSION, Math.max(newest, nextNumber()) + RUNS_SKIPPED, List.of());
  }

  private long nextNumber() {
    return runs.isEmpty() ? acceptedBelow : runs.getLast().id().number() + 1;
  }
}
