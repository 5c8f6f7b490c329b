package io.distfs.server.frontend;

import io.distfs.rules.query.LockReader;
import io.distfs.rules.query.NamespaceReader;
import io.distfs.rules.query.Space;
import io.distfs.rules.query.StateFacts;
import io.distfs.rules.row.DelegationRow;
import io.distfs.rules.row.MetaStore;
import io.distfs.server.lease.LeaseInspection;
import io.distfs.server.lock.LockService;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.fs.ByteString;
import io.distfs.shared.fs.FileMap;
import io.distfs.shared.fs.FileName;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.inspect.FileLocks;
import io.distfs.shared.inspect.FileState;
import io.distfs.shared.inspect.InspectRequest;
import io.distfs.shared.message.Answer;
import io.distfs.shared.message.Query;
import java.util.ArrayList;
import java.util.List;

/** Reads the locks, leases and layout of files from one snapshot. Confined to one thread. */
final class FileInspection {
  /** With the locks of one more file, a page stays within a frame. */
  private static final int PAGE_LOCKS = 4096;

  private static final int PAGE_FILES = 128;
  private static final Space NO_SPACE = new Space(0, 0);

  private final MetaStore.Snapshot snapshot;
  private final LockService locks;

  FileInspection(MetaStore.Snapshot snapshot, LockService locks) {
    this.snapshot = snapshot;
    this.locks = locks;
  }

  List<FileLocks> lockedFiles(long after) {
    List<FileLocks> page = new ArrayList<>();
    int count = 0;
    InodeId next = LockReader.nextLocked(snapshot, after);
    while (next != null && count < PAGE_LOCKS && page.size() < PAGE_FILES) {
      page.add(locksOf(next));
      count += page.getLast().count();
      next = LockReader.nextLocked(snapshot, next.value());
    }
    return page;
  }

  FileState file(InspectRequest.OneFile request, LeaseInspection leases) {
    InodeId inode = resolve(request);
    return new FileState(
        locksOf(inode), leases.holdersOf(inode), leases.isChangedInTurn(inode), layout(inode));
  }

  private InodeId resolve(InspectRequest.OneFile request) {
    StateFacts facts = new StateFacts(snapshot);
    InodeId inode = request.base();
    for (FileName name : request.names()) {
      inode = facts.named(inode, name);
      if (inode == null) {
        throw new FsException(Errno.ENOENT, "no entry '" + name + "'");
      }
    }
    return inode;
  }

  private FileLocks locksOf(InodeId inode) {
    ByteString path =
        query(new Query.GetPath(inode)) instanceof Answer.Bytes found
            ? found.bytes()
            : ByteString.EMPTY;
    DelegationRow delegation = DelegationRow.of(snapshot, inode);
    return new FileLocks(
        inode,
        path,
        LockReader.held(snapshot, inode),
        locks.waiters(inode),
        delegation == null ? null : delegation.session());
  }

  private FileState.Layout layout(InodeId inode) {
    if (!(query(new Query.GetFileMap(inode, 0, Long.MAX_VALUE))
        instanceof Answer.Map(FileMap map))) {
      return FileState.Layout.EMPTY;
    }
    return new FileState.Layout(
        map.segments().size(),
        map.segments().stream().mapToLong(segment -> segment.end() - segment.offset()).sum(),
        map.blocks().stream()
            .filter(block -> block.servers().size() < block.replicasWanted())
            .count());
  }

  private Answer query(Query query) {
    return new NamespaceReader(snapshot).answer(query, NO_SPACE);
  }
}
