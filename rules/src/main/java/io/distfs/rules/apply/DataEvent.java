package io.distfs.rules.apply;

import io.distfs.shared.fs.Extent;
import io.distfs.shared.id.BlockId;
import io.distfs.shared.id.InodeId;

/**
 * A change that may give compaction or storage classes work, from {@link Level#SCALE} on. A hint,
 * not part of the state. Immutable.
 */
public sealed interface DataEvent {
  /** A live file has a new extent, or one that was cut or repointed. */
  record ExtentStored(InodeId file, Extent extent) implements DataEvent {}

  /** Inline data was written, or a segment has entered the history or changed there. */
  record SegmentStored(InodeId file, long lastByte) implements DataEvent {}

  /** A block or alias that still exists may belong to other files than before. */
  record OwnersChanged(BlockId block) implements DataEvent {}

  /**
   * A directory, or a file with data, inherits its settings from another directory.
   *
   * @param from the former one; 0 if the inode had no link
   */
  record Moved(InodeId inode, long from) implements DataEvent {}

  /** A directory's own settings for cold data have changed. */
  record PolicyChanged(InodeId directory) implements DataEvent {}
}
