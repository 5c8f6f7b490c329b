package io.distfs.rules.apply;

import io.distfs.rules.row.Inode;
import io.distfs.rules.row.UsageRow;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * An inode before and after a command.
 *
 * @param before null if the command creates it
 */
record InodeChange(@Nullable Inode before, Inode after) {
  /** Whether it is charged to another directory now. */
  boolean isMove() {
    return !Objects.equals(UsageRow.parent(before), UsageRow.parent(after));
  }

  boolean affectsUsage() {
    return before == null
        || isMove()
        || before.allocatedBytes != after.allocatedBytes
        || before.uid != after.uid
        || before.gid != after.gid
        || (before.nlink == 0) != (after.nlink == 0);
  }
}
