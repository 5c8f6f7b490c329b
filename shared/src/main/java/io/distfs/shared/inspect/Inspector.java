package io.distfs.shared.inspect;

import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.fs.FileName;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.id.SessionId;
import io.distfs.shared.message.HeldLock;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Lists the leader's sessions and locks, page by page. Each call blocks, and may throw FsException.
 */
public final class Inspector {
  private final Function<InspectRequest, ByteBuffer> leader;

  /** The function sends a request of kind INSPECT to the leader and returns its response. */
  public Inspector(Function<InspectRequest, ByteBuffer> leader) {
    this.leader = leader;
  }

  /** Every session, in order of ID. */
  public List<SessionInfo> mounts() {
    return mounts(InspectRequest.Detail.SCOPES);
  }

  /** As {@link #mounts()}, with the write modes if the leader knows of such. */
  public List<SessionInfo> mountsWithModes() {
    try {
      return mounts(InspectRequest.Detail.WRITE_MODES);
    } catch (FsException e) {
      if (e.errno() != Errno.EBADMSG) {
        throw e;
      }
      return mounts(); // a leader of 0.4.0
    }
  }

  private List<SessionInfo> mounts(InspectRequest.Detail detail) {
    List<SessionInfo> all = new ArrayList<>();
    SessionId after = SessionId.SYSTEM;
    while (all.addAll(
        InspectCodec.SESSIONS.decode(ask(new InspectRequest.Sessions(after, detail))))) {
      after = all.getLast().holder().session();
    }
    return all;
  }

  /** The first locks of the filesystem, in order of inode. */
  public List<LockInfo> locks(int limit) {
    List<FileLocks> files = new ArrayList<>();
    long after = 0;
    long count = 0;
    while (count < limit) {
      List<FileLocks> page = InspectCodec.LOCKS.decode(ask(new InspectRequest.LockedFiles(after)));
      if (!files.addAll(page)) {
        break;
      }
      count += page.stream().mapToInt(FileLocks::count).sum();
      after = page.getLast().inode().value();
    }
    return files.isEmpty() ? List.of() : named(files, mounts()).stream().limit(limit).toList();
  }

  /** The locks of these files with their sessions' names; those of ended sessions are left out. */
  public static List<LockInfo> named(List<FileLocks> files, List<SessionInfo> sessions) {
    Map<SessionId, Holder> holders = new HashMap<>();
    sessions.forEach(session -> holders.put(session.holder().session(), session.holder()));
    List<LockInfo> locks = new ArrayList<>();
    for (FileLocks file : files) {
      Holder delegate = holders.get(file.delegate());
      if (delegate != null) {
        locks.add(LockInfo.delegation(file, delegate));
      }
      for (boolean waiting : List.of(false, true)) {
        for (HeldLock held : waiting ? file.waiting() : file.granted()) {
          Holder holder = holders.get(held.session());
          if (holder != null) {
            locks.add(new LockInfo(file, holder, held.lock(), waiting));
          }
        }
      }
    }
    return locks;
  }

  /** The file that names lead to; null if the leader knows none, as before its creation is sent. */
  public @Nullable FileState file(InodeId base, List<FileName> names) {
    try {
      return InspectCodec.FILE.decode(ask(new InspectRequest.OneFile(base, names)));
    } catch (FsException e) {
      if (e.errno() != Errno.ENOENT) {
        throw e;
      }
      return null;
    }
  }

  /** Has a file's locks returned to the leader soon, if the mount that decides them responds. */
  public void recallDelegation(InodeId inode) {
    ByteBuffer _ = ask(new InspectRequest.RecallDelegation(inode));
  }

  private ByteBuffer ask(InspectRequest request) {
    return leader.apply(request);
  }
}
