package io.distfs.client.vfs;

import io.distfs.client.behind.WriteBehind;
import io.distfs.client.clock.ClientClock;
import io.distfs.client.file.Files;
import io.distfs.client.meta.MetadataClient;
import io.distfs.shared.error.FsException;
import io.distfs.shared.fs.AttributeChange;
import io.distfs.shared.fs.Attributes;
import io.distfs.shared.fs.ByteString;
import io.distfs.shared.fs.Credentials;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.message.Mutation;
import io.distfs.shared.message.Result;
import java.util.List;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Changes of what an inode says of itself: ahead where the {@link Judge} can tell what becomes of
 * them, else by one command each, whose outcome enters the caches. Thread-safe.
 */
final class AttributeChanges {
  private static final Logger LOG = LoggerFactory.getLogger(AttributeChanges.class);

  private static final int SET_UID = 04000;
  private static final int SET_GID = 02000;
  private static final int GROUP_EXECUTE = 0010;
  private static final ByteString CAPABILITY = ByteString.of("security.capability");

  private final MetadataClient metadata;
  private final Files files;
  private final NameSpace space;
  private final XattrValues xattrs;
  private final WriteBehind behind;
  private final ClientClock clock;
  private final Judge judge;

  AttributeChanges(
      MetadataClient metadata,
      Files files,
      NameSpace space,
      XattrValues xattrs,
      WriteBehind behind,
      ClientClock clock) {
    this.metadata = metadata;
    this.files = files;
    this.space = space;
    this.xattrs = xattrs;
    this.behind = behind;
    this.clock = clock;
    this.judge = new Judge(behind, space, files, clock);
  }

  /** setxattr, removexattr. */
  void xattr(InodeId inode, Mutation mutation) {
    if (behind.<Attributes>ahead(() -> judge.setList(inode, mutation)) != null) {
      return;
    }
    files.emptyBuffers(List.of(inode)); // bytes that came later would take a capability away
    behind.waitFor(
        List.of(inode),
        () -> {
          try {
            Result _ = metadata.mutate(mutation);
          } finally {
            xattrs.forget(inode);
            space.invalidate(inode);
          }
        });
  }

  /** chmod, chown, truncate, utimens of an inode that a name led to. */
  Attributes setAttributes(InodeId inode, AttributeChange change, Credentials credentials) {
    var wish = new Mutation.SetAttributes(inode, change, credentials);
    Attributes told = behind.<Attributes>ahead(() -> judge.set(wish));
    return told != null ? files.merged(told) : files.setAttributes(inode, change, credentials);
  }

  void setFlags(InodeId inode, int flags, Credentials credentials) {
    files.emptyBuffers(List.of(inode)); // the flags may forbid what waits there
    change(inode, new Mutation.SetFlags(inode, flags, credentials));
  }

  private void change(InodeId inode, Mutation mutation) {
    behind.waitFor(
        List.of(inode),
        () -> {
          long asked = clock.nanos();
          Result result = metadata.mutate(mutation);
          if (!(result instanceof Result.Changed changed)) {
            throw NodeChanges.unexpected(result);
          }
          space.learned(changed.attributes(), asked);
        });
  }

  /**
   * Takes set-id bits and capabilities from a file somebody without CAP_FSETID writes to. The
   * kernel says so of every write(2) by ordinary users: what is known not to be there costs
   * nothing. It has asked for capabilities just before, another front end may not have.
   *
   * @return false where there was nothing to take
   */
  boolean dropPrivileges(InodeId inode, Supplier<Credentials> writer) {
    // Not what the file had when it was opened: another mount may have set the bits since.
    Attributes known = space.getAttributes(inode);
    if (!loses(known, writer) && xattrs.get(inode, CAPABILITY).isEmpty()) {
      return false;
    }
    change(inode, new Mutation.DropPrivileges(inode, writer.get()));
    xattrs.forget(inode);
    return true;
  }

  /** As {@link #dropPrivileges} for a writer who may keep set-id bits. */
  void dropCapability(InodeId inode) {
    if (behind.leases().areRequired() && !behind.leases().isHeld(inode)) {
      xattrs.forget(inode); // his write is committed before it returns, and takes it there
    } else if (xattrs.get(inode, CAPABILITY).isPresent()) {
      try {
        xattr(inode, new Mutation.RemoveXattr(inode, CAPABILITY, Credentials.ROOT));
      } catch (FsException e) {
        if (!MetadataClient.isRefusal(e)) {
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
