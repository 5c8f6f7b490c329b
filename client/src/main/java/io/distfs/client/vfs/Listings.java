package io.distfs.client.vfs;

import io.distfs.client.clock.ClientClock;
import io.distfs.client.journal.StateRecord;
import io.distfs.client.meta.MetadataClient;
import io.distfs.client.namespace.Resolver;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.fs.Attributes;
import io.distfs.shared.fs.FileType;
import io.distfs.shared.id.InodeId;
import java.util.function.UnaryOperator;

/** Opens folders to list them, and closes them. Thread-safe; blocks its callers. */
final class Listings {
  private final MetadataClient metadata;
  private final Resolver resolver;
  private final OpenFolders folders;
  private final ClientClock clock;
  private final UnaryOperator<Attributes> merge;

  /**
   * Over these folders.
   *
   * @param merge adds to attributes what only this client knows
   */
  Listings(
      MetadataClient metadata,
      Resolver resolver,
      OpenFolders folders,
      ClientClock clock,
      UnaryOperator<Attributes> merge) {
    this.metadata = metadata;
    this.resolver = resolver;
    this.folders = folders;
    this.clock = clock;
    this.merge = merge;
  }

  DirectoryStream open(InodeId inode) {
    // Before the question, so that no report lets go of a folder that is about to be open.
    folders.open(inode);
    boolean opened = false;
    try {
      Attributes attributes = resolver.getAttributes(inode);
      if (attributes.type() != FileType.DIRECTORY) {
        throw new FsException(Errno.ENOTDIR, "inode " + inode + " is a " + attributes.type());
      }
      opened = true;
    } finally {
      if (!opened) {
        close(inode);
      }
    }
    return new DirectoryStream(inode, resolver, clock, merge);
  }

  /** Registers a predecessor's open, without a query. */
  DirectoryStream reopen(StateRecord.LossCursor left) {
    folders.reopen(left);
    return new DirectoryStream(left.inode(), resolver, clock, merge);
  }

  void close(InodeId inode) {
    if (folders.close(inode)) {
      metadata.released(inode);
    }
  }

  /** fsync(2): throws if changes were lost while it was open, once. */
  void reportLosses(InodeId inode) {
    metadata.awaitLossHandled();
    folders.reportToFsync(inode);
  }
}
