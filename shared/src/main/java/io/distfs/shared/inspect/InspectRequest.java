package io.distfs.shared.inspect;

import io.distfs.shared.fs.FileName;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.id.SessionId;
import java.util.List;

/** A request of kind INSPECT. None recalls a lease, so none waits for a mount. Immutable. */
public sealed interface InspectRequest {
  /** The next page of sessions by ID; an empty page ends the list. */
  record Sessions(SessionId after, Detail detail) implements InspectRequest {}

  /** How much of a session the sender can decode. Each includes those before it. */
  enum Detail {
    BASIC,
    SCOPES,
    WRITE_MODES
  }

  /** The next page of locked files by inode number; an empty page ends the list. */
  record LockedFiles(long after) implements InspectRequest {}

  /** The file that names lead to, without following symlinks; ENOENT if there is none. */
  record OneFile(InodeId base, List<FileName> names) implements InspectRequest {
    public OneFile {
      names = List.copyOf(names);
    }
  }

  /** Asks the holder of a file's lock delegation to return it; never revokes it. */
  record RecallDelegation(InodeId inode) implements InspectRequest {}
}
