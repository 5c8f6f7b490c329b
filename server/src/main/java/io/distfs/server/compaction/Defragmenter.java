package io.distfs.server.compaction;

import io.distfs.rules.apply.DataEvent;
import io.distfs.rules.row.FileRange;
import io.distfs.server.leader.DueRanges;
import io.distfs.server.leader.LeaderContext;
import io.distfs.server.leader.WalkSchedule;
import io.distfs.shared.error.FsException;
import io.distfs.shared.fs.Attributes;
import io.distfs.shared.fs.ByteString;
import io.distfs.shared.fs.Extent;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.id.SnapshotIds;
import io.distfs.shared.message.Walk;
import io.distfs.shared.runtime.Scheduler;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Queue;
import java.util.function.BiConsumer;

/**
 * Finds the fragmented windows of idle files for the survey. Short writes name their windows, and a
 * walk over all extents finds the rest. Confined to the survey's lane, but for {@link #note}.
 */
final class Defragmenter {
  /** Merging the extents of a file that is still being written would be undone at once. */
  private static final Duration IDLE = Duration.ofMinutes(1);

  /** A window without shorter extents is below the threshold. */
  private static final int SHORT_BYTES = Extent.BLOCK_BYTES_MAX / FragmentPlanner.LAZY_EXTENTS;

  private final LeaderContext context;
  private final Scheduler clock;
  private final Runnable onWork;
  private final WalkSchedule walk;

  /** A server that has never led collects nothing. */
  private volatile boolean isListening;

  private final DueRanges suspects = new DueRanges();

  /** With what to tell when there are new windows to look at. */
  Defragmenter(LeaderContext context, Scheduler clock, Runnable onWork) {
    this.context = context;
    this.clock = clock;
    this.onWork = onWork;
    this.walk = new WalkSchedule(context, Walk.COMPACTION, clock);
  }

  /** The first extent of a file is left out: most small files have no other. */
  void note(DataEvent event) {
    walk.noteChange();
    if (isListening
        && event instanceof DataEvent.ExtentStored(InodeId file, Extent extent)
        && extent.length() < SHORT_BYTES
        && extent.offset() > 0) {
      add(FragmentPlanner.window(new OwnedExtent(file, extent)), IDLE);
      onWork.run();
    }
  }

  void reset() {
    walk.reset();
  }

  /** Reads a page of the walk if that is due, and rests as long. Returns whether it goes on. */
  boolean stepWalk() {
    isListening = true;
    ByteString position = walk.position();
    if (position == null) {
      return false;
    }
    long began = clock.nanos();
    FileRange rest =
        position.length() == 0
            ? FileRange.ALL
            : FileRange.ALL.startingAt(FileRange.Position.ofKey(position.toByteArray()));
    var found =
        context.read(
            reader -> FragmentPlanner.nextFiles(reader, rest, FragmentPlanner.LAZY_EXTENTS));
    for (InodeId file : found.items().keySet()) {
      add(new FileRange(rest.from(), found.rest().from()).within(file), Duration.ZERO);
      onWork.run();
    }
    long nanos = clock.nanos() - began;
    if (found.rest().isEmpty()) {
      walk.complete(nanos);
      return false;
    }
    walk.advance(ByteString.wrap(found.rest().from().key()), nanos);
    context.rest(nanos);
    return true;
  }

  /** Rewrites the windows that are due. Those that fail or have to wait stay queued. */
  void run(CompactionPass pass, BiConsumer<InodeId, FsException> onFailure) {
    Queue<FileRange> due = new ArrayDeque<>(suspects.take(clock.nanos()));
    pass.onFailure(
        onFailure.andThen(
            (file, _) -> add(due.element().within(SnapshotIds.live(file)), Duration.ZERO)));
    Duration pause = Duration.ZERO;
    try {
      while (!due.isEmpty() && defragment(pass, due.element())) {
        due.remove();
      }
      pause = IDLE; // the others wait for space
    } finally {
      for (FileRange range : due) {
        add(range, pause);
      }
    }
  }

  private boolean defragment(CompactionPass pass, FileRange range) {
    if (range.isOneFile() && !admit(new InodeId(range.from().inode()), range)) {
      return true;
    }
    return pass.defragment(range, FragmentPlanner.LAZY_EXTENTS, file -> admit(file, range));
  }

  /** Returns whether a file is idle. One that is in use is queued again. */
  private boolean admit(InodeId file, FileRange range) {
    Attributes attributes =
        context.extents(table -> Optional.ofNullable(table.attributes(file))).orElse(null);
    if (attributes == null) {
      return false;
    }
    Duration age =
        Duration.ofSeconds(
            Math.abs(clock.now().getEpochSecond() - attributes.times().ctime().seconds()));
    if (age.compareTo(IDLE) < 0) {
      add(range.within(file), IDLE);
      return false;
    }
    return true;
  }

  /** The time until {@link #run} has work; empty if nothing is queued. */
  OptionalLong delayNanos() {
    return suspects.delay(clock.nanos());
  }

  private void add(FileRange range, Duration delay) {
    suspects.add(range, clock.nanos() + delay.toNanos());
  }
}
