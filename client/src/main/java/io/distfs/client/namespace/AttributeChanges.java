package io.distfs.client.namespace;

import static io.distfs.rules.inode.CacheView.CAPABILITY;

import io.distfs.client.behind.WriteBehind;
import io.distfs.client.file.FileIo;
import io.distfs.client.file.FileServices;
import io.distfs.client.file.OpenDescriptor;
import io.distfs.client.meta.MetadataClient;
import io.distfs.rules.inode.Effect;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.fs.AttributeChange;
import io.distfs.shared.fs.Attributes;
import io.distfs.shared.fs.Credentials;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.message.Mutation;
import java.util.List;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Changes attributes, flags and xattrs through the {@link Mutator}. Truncations, and other changes
 * that must be ordered with buffered writes, go through {@link FileIo}. Thread-safe.
 */
public final class AttributeChanges {
  private static final Logger LOG = LoggerFactory.getLogger(AttributeChanges.class);

  private static final int SET_UID = 04000;
  private static final int SET_GID = 02000;
  private static final int GROUP_EXECUTE = 0010;

  private final Mutator mutator;
  private final Resolver resolver;
  private final XattrValues xattrs;
  private final FileServices files;
  private final WriteBehind behind;
  private final Claimer claimer;

  AttributeChanges(
      Mutator mutator,
      Resolver resolver,
      XattrValues xattrs,
      FileServices files,
      WriteBehind behind,
      Claimer claimer) {
    this.mutator = mutator;
    this.resolver = resolver;
    this.xattrs = xattrs;
    this.files = files;
    this.behind = behind;
    this.claimer = claimer;
  }

  /** A file is about to be opened for writing; may claim its write lease. ETIMEDOUT. */
  public void beforeWriting(InodeId inode) {
    claimer.beforeUpdate(inode);
  }

  /** setxattr, removexattr. */
  public void xattr(InodeId inode, Mutation mutation) {
    if (mutator.tryWriteBehind(inode, mutation, () -> {}) == null) {
      files
          .sync()
          .emptyBuffers(List.of(inode)); // bytes that came later would take a capability away
      Effect _ = mutator.send(mutation);
    }
  }

  /** chmod, chown, truncate, utimens of an inode that a name led to. */
  public Attributes setAttributes(InodeId inode, AttributeChange change, Credentials credentials) {
    Effect predicted =
        mutator.tryWriteBehind(
            inode,
            new Mutation.SetAttributes(inode, change, credentials),
            () -> claimer.beforeAttributes(inode));
    if (predicted != null) {
      return files.io().merged(predicted.subject());
    }
    try {
      return files.io().setAttributes(inode, change, credentials);
    } finally {
      invalidateXattrs(inode, change);
    }
  }

  /** As {@link FileIo#setAttributes(OpenDescriptor, AttributeChange, Credentials, Runnable)}. */
  public Attributes setAttributes(
      OpenDescriptor through, AttributeChange change, Credentials credentials, Runnable check) {
    try {
      return files.io().setAttributes(through, change, credentials, check);
    } finally {
      invalidateXattrs(through.inode(), change);
    }
  }

  /** The mode is part of an ACL; a new owner or size removes capabilities. */
  private void invalidateXattrs(InodeId inode, AttributeChange change) {
    MetadataCache cache = resolver.cache();
    boolean dropsCapability = change.uid() != null || change.gid() != null || change.size() != null;
    if (change.mode() != null || (dropsCapability && !cache.hasNegativeXattr(inode, CAPABILITY))) {
      cache.invalidateXattrs(inode);
    }
  }

  /** chattr(1). */
  public void setFlags(InodeId inode, int flags, Credentials credentials) {
    // The flags may forbid the writes that are still buffered.
    Effect _ =
        mutator.change(
            new Mutation.SetFlags(inode, flags, credentials),
            () -> files.sync().emptyBuffers(List.of(inode)));
  }

  /**
   * Takes set-id bits and capabilities from a file somebody without CAP_FSETID writes to. The
   * kernel says so of every write(2) by ordinary users: what is known not to be there costs
   * nothing. It has asked for capabilities just before, another front end may not have.
   *
   * @return false where there was nothing to take
   */
  public boolean dropPrivileges(InodeId inode, Supplier<Credentials> writer) {
    // Not what the file had when it was opened: another mount may have set the bits since.
    Attributes known = resolver.getAttributes(inode);
    if (!loses(known, writer) && xattrs.get(inode, CAPABILITY).isEmpty()) {
      return false;
    }
    Effect _ = mutator.change(new Mutation.DropPrivileges(inode, writer.get()), () -> {});
    return true;
  }

  /** As {@link #dropPrivileges} for a writer who may keep set-id bits. */
  public void dropCapability(InodeId inode) {
    if (behind.leases().areRequired() && !behind.leases().isHeld(inode)) {
      // The write is synchronous, and the server removes the capability with it.
      resolver.cache().invalidateXattrs(inode);
    } else if (xattrs.get(inode, CAPABILITY).isPresent()) {
      try {
        xattr(inode, new Mutation.RemoveXattr(inode, CAPABILITY, Credentials.ROOT));
      } catch (FsException e) {
        // The close barrier reports a closed file that found no space only once.
        boolean lacksSpace = e.errno() == Errno.ENOSPC || e.errno() == Errno.EDQUOT;
        if (lacksSpace || !MetadataClient.isRefusal(e)) {
          throw e;
        }
        LOG.debug("capabilities are gone, or go with the written bytes: {}", e.getMessage());
      }
    }
  }

  /** The groups of the writer are looked at only where they decide. */
  private static boolean loses(Attributes attributes, Supplier<Credentials> writer) {
    int mode = attributes.mode();
    if ((mode & SET_UID) != 0) {
      return true;
    }
    if ((mode & SET_GID) == 0) {
      return false;
    }
    return (mode & GROUP_EXECUTE) != 0 || !writer.get().inGroupOrRoot(attributes.gid());
  }
}
