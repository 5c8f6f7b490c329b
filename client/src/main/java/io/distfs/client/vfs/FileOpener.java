package io.distfs.client.vfs;

import io.distfs.client.file.OpenDescriptor;
import io.distfs.client.file.OpenFiles;
import io.distfs.client.lock.Locks;
import io.distfs.client.meta.MetadataClient;
import io.distfs.client.namespace.NodeChanges;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.fs.Attributes;
import io.distfs.shared.fs.Credentials;
import io.distfs.shared.fs.FileName;
import io.distfs.shared.fs.InodeFlags;
import io.distfs.shared.fs.NewMode;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.id.SnapshotIds;
import io.distfs.shared.libc.OpenFlags;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Opens regular files, made or found. Thread-safe; blocks its callers. */
final class FileOpener {
  private final MetadataClient metadata;
  private final OpenFiles opens;
  private final Locks locks;
  private final NodeChanges changes;
  private final RefusedOpens refusedOpens;
  private final Function<InodeId, @Nullable Attributes> believed;

  /**
   * Over these files.
   *
   * @param believed attributes on which an open may rely, or null
   */
  FileOpener(
      MetadataClient metadata,
      OpenFiles opens,
      Locks locks,
      NodeChanges changes,
      RefusedOpens refusedOpens,
      Function<InodeId, @Nullable Attributes> believed) {
    this.metadata = metadata;
    this.opens = opens;
    this.locks = locks;
    this.changes = changes;
    this.refusedOpens = refusedOpens;
    this.believed = believed;
  }

  /** As {@link Vfs#create}. */
  OpenHandle create(
      InodeId parent, FileName name, NewMode mode, int openFlags, Credentials credentials) {
    NodeChanges.Created created = changes.create(parent, name, mode, openFlags, credentials);
    OpenDescriptor descriptor = created.descriptor();
    if (descriptor != null) {
      return opened(descriptor, openFlags);
    }
    if (!credentials.isRoot()) {
      refusedOpens.add(created.attributes().inode());
      throw new FsException(
          Errno.ESTALE,
          "'" + name + "' in inode " + parent + " was just created by another client");
    }
    return open(created.attributes().inode(), openFlags, credentials, () -> {});
  }

  /** As {@link Vfs#createUnnamed}. */
  OpenHandle createUnnamed(
      InodeId directory, NewMode mode, int openFlags, Credentials credentials) {
    boolean linkable = !OpenFlags.has(openFlags, OpenFlags.O_EXCL);
    OpenDescriptor descriptor = changes.createUnnamed(directory, mode, linkable, credentials);
    return opened(descriptor, openFlags);
  }

  /** As {@link Vfs#open}. The step runs if the file is opened for writing or truncated. */
  OpenHandle open(InodeId inode, int openFlags, Credentials credentials, Runnable beforeWriting) {
    boolean writes = !OpenFlags.isReadOnly(openFlags);
    requirePermitted(inode, openFlags);
    try {
      if (OpenFlags.has(openFlags, OpenFlags.O_TRUNC)) {
        return opened(opens.openTruncated(inode, writes, credentials, beforeWriting), openFlags);
      }
      if (writes) {
        beforeWriting.run();
      }
      return opened(opens.open(inode, writes, () -> believed.apply(inode)), openFlags);
    } catch (FsException e) {
      if (e.errno() == Errno.ESTALE) {
        refusedOpens.add(inode); // the kernel looks the name up again, and shall find the truth
      }
      throw e;
    }
  }

  /** As {@link Vfs#openNameless}. */
  OpenHandle openNameless(InodeId inode, int openFlags, Credentials credentials) {
    requirePermitted(inode, openFlags);
    boolean truncates = OpenFlags.has(openFlags, OpenFlags.O_TRUNC);
    return opened(opens.openNameless(inode, truncates, credentials), openFlags);
  }

  /** Writes are buffered, so the server's refusal would come too late. */
  private void requirePermitted(InodeId inode, int openFlags) {
    if (!OpenFlags.modifies(openFlags)) {
      return;
    }
    metadata.requireWritable();
    if (SnapshotIds.isVirtual(inode)) {
      throw new FsException(Errno.EROFS, "inode " + inode + " is in a snapshot");
    }
  }

  private OpenHandle opened(OpenDescriptor descriptor, int openFlags) {
    InodeId inode = descriptor.inode();
    int inodeFlags = descriptor.inodeFlags();
    if (isForbidden(openFlags, inodeFlags)) {
      opens.letGo(inode);
      throw new FsException(Errno.EPERM, "inode " + inode + " is immutable or append-only");
    }
    boolean onlyAppends = (inodeFlags & InodeFlags.APPEND_ONLY) != 0;
    long number = locks.nextHandle(inode);
    descriptor.recordAs(number);
    return OpenHandle.of(descriptor, number, openFlags, onlyAppends);
  }

  /** Whether the flags of an inode forbid an open, as the kernel's {@code may_open} has it. */
  private static boolean isForbidden(int openFlags, int inodeFlags) {
    int forbidding =
        OpenFlags.has(openFlags, OpenFlags.O_APPEND)
            ? InodeFlags.IMMUTABLE
            : InodeFlags.IMMUTABLE | InodeFlags.APPEND_ONLY;
    return !OpenFlags.isReadOnly(openFlags) && (inodeFlags & forbidding) != 0;
  }
}
