package io.distfs.rules.apply;

import io.distfs.rules.query.StateFacts;
import io.distfs.rules.row.Inode;
import io.distfs.rules.row.MetaReader;
import io.distfs.rules.row.Records;
import io.distfs.rules.row.TrashRecord;
import io.distfs.rules.row.TrashTable;
import io.distfs.rules.row.Written;
import io.distfs.shared.id.InodeId;

/** Shows tests of other packages what has not arrived in the trash. */
public final class PendingRemovals {
  private PendingRemovals() {}

  /**
   * The pending removals from a directory, less those that a stale session may have open. That is
   * any file in its {@link Written} rows, even one that it has only claimed in advance.
   */
  public static long from(MetaReader rows, InodeId directory) {
    long held =
        new StateFacts(rows)
            .staleSessions().keySet().stream()
                .flatMap(session -> Written.of(rows, session).stream())
                .flatMap(row -> row.inodes().stream())
                .distinct()
                .filter(inode -> isPendingFrom(rows, inode, directory))
                .count();
    return TrashTable.pendingChildren(rows, directory) - held;
  }

  private static boolean isPendingFrom(MetaReader rows, InodeId id, InodeId directory) {
    Inode inode = new Records(rows).inode(id);
    TrashRecord removal = inode == null ? null : TrashTable.pending(rows, id, inode.orphanSequence);
    return removal != null && removal.directory().equals(directory);
  }
}
