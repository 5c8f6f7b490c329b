package io.distfs.rules.apply;

import io.distfs.rules.row.MetaReader;
import io.distfs.rules.row.TrashTable;
import io.distfs.shared.id.InodeId;

/** Shows tests of other packages what has not arrived in the trash. */
public final class PendingRemovals {
  private PendingRemovals() {}

  public static long from(MetaReader rows, InodeId directory) {
    return TrashTable.pendingChildren(rows, directory);
  }
}
