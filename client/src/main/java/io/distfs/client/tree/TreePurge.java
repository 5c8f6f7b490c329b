package io.distfs.client.tree;

import io.distfs.rules.inode.Protection;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.fs.Credentials;
import io.distfs.shared.fs.FileName;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.message.Mutation;
import io.distfs.shared.message.Outcome;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Removes a whole tree, immutable files included, and keeps going where an entry has to stay. Not
 * thread-safe.
 */
public final class TreePurge {
  private static final int BATCH = 256;

  private final TreeAccess access;
  private final List<Mutation> batch = new ArrayList<>();
  private Errno firstRefusal = Errno.OK;

  private TreePurge(TreeAccess access) {
    this.access = access;
  }

  /** Does nothing if there is no such entry. Throws the first refusal if something is left. */
  public static void remove(TreeAccess access, InodeId directory, FileName name) {
    Node top = Node.lookUp(access, directory, name);
    if (top == null) {
      return;
    }
    TreePurge purge = new TreePurge(access);
    TreeRemoval.forEach(access, directory, new Difference(null, name, null, top), purge::add);
    purge.flush();
    if (purge.firstRefusal != Errno.OK) {
      throw new FsException(purge.firstRefusal, TreeAccess.reason(purge.firstRefusal));
    }
  }

  private void add(Difference entry, Mutation removal) {
    unprotect(entry.parent);
    unprotect(entry);
    batch.add(removal);
    if (batch.size() >= BATCH) {
      flush();
    }
  }

  private void unprotect(@Nullable Difference entry) {
    Node node = entry == null ? null : entry.after;
    if (node != null && !Protection.isChangeable(node.flags())) {
      batch.add(new Mutation.SetFlags(node.inode(), 0, Credentials.ROOT));
    }
  }

  private void flush() {
    for (Outcome outcome : access.send(batch)) {
      boolean wasGone = outcome.errno() == Errno.ENOENT || outcome.errno() == Errno.ESTALE;
      if (firstRefusal == Errno.OK && !wasGone) {
        firstRefusal = outcome.errno();
      }
    }
    batch.clear();
  }
}
