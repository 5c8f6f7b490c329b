package io.distfs.client.namespace;

import io.distfs.client.behind.WriteBehind;
import io.distfs.client.cache.NameCache;
import io.distfs.client.file.FileServices;
import io.distfs.client.file.OpenDescriptor;
import io.distfs.client.file.OpenFiles;
import io.distfs.rules.inode.Effect;
import io.distfs.rules.inode.TakenName;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.fs.AccessListNames;
import io.distfs.shared.fs.Attributes;
import io.distfs.shared.fs.ByteString;
import io.distfs.shared.fs.Credentials;
import io.distfs.shared.fs.FileName;
import io.distfs.shared.fs.FileType;
import io.distfs.shared.fs.NewMode;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.id.SnapshotIds;
import io.distfs.shared.libc.OpenFlags;
import io.distfs.shared.message.LeasedKeepAlive;
import io.distfs.shared.message.Mutation;
import io.distfs.shared.wire.WireLimits;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Creates, links, renames and removes: builds each mutation, flushes or prefetches what must
 * precede it, and passes it to the {@link Mutator}. Thread-safe.
 */
public final class NodeChanges {
  private static final int KEEPS_BOTH = Mutation.Rename.NO_REPLACE | Mutation.Rename.EXCHANGE;

  private final Mutator mutator;
  private final Resolver resolver;
  private final XattrValues xattrs;
  private final FileServices files;
  private final WriteBehind behind;
  private final Claimer claimer;

  NodeChanges(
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

  /** A file made and open, or with a null descriptor one that existed. */
  public record Created(Attributes attributes, @Nullable OpenDescriptor descriptor) {}

  /** mknod(2), mkdir(2). */
  public Attributes makeNode(
      InodeId parent, FileName name, NewMode mode, long rdev, Credentials credentials) {
    return make(
        parent,
        inode ->
            new Mutation.MakeNode(
                parent,
                name,
                inode,
                mode.mode(),
                rdev,
                ByteString.EMPTY,
                credentials,
                true,
                mode.umask()));
  }

  /** symlink(2). */
  public Attributes makeSymlink(
      InodeId parent, FileName name, ByteString target, Credentials credentials) {
    if (target.length() > WireLimits.TARGET_BYTES_MAX) {
      throw new FsException(Errno.ENAMETOOLONG, "link target of " + target);
    }
    int mode = FileType.SYMLINK.modeBits() | 0777;
    return make(
        parent,
        inode -> new Mutation.MakeNode(parent, name, inode, mode, 0, target, credentials, true));
  }

  /**
   * The file is registered as open before the server hears of it, see {@link OpenFiles#reserve}.
   */
  public Created create(
      InodeId parent, FileName name, NewMode mode, int openFlags, Credentials credentials) {
    boolean exclusive = OpenFlags.has(openFlags, OpenFlags.O_EXCL);
    boolean writes = !OpenFlags.isReadOnly(openFlags);
    int typed = FileType.REGULAR.modeBits() | (mode.mode() & ~FileType.MASK);
    Reservation reservation = new Reservation();
    Function<InodeId, Mutation> make =
        inode ->
            new Mutation.MakeNode(
                parent,
                name,
                inode,
                typed,
                0,
                ByteString.EMPTY,
                credentials,
                exclusive,
                mode.umask());
    try {
      Effect effect = mutator.create(make, reservation::assign, () -> prepareOpen(parent), writes);
      Attributes file = effect.subject();
      if (effect.creates()) {
        behind.opened(file.inode());
        return new Created(file, files.opens().made(file, parent));
      }
      reservation.end();
      return new Created(file, null);
    } catch (FsException e) {
      reservation.end();
      if (e.errno() == Errno.EEXIST && !exclusive) {
        // Somebody has just made a link, a folder or the like: the kernel looks again, and follows.
        throw new FsException(
            Errno.ESTALE, "'" + name + "' in inode " + parent + " is no file by now", e);
      }
      throw e;
    }
  }

  /** A file without a name, open. */
  public OpenDescriptor createUnnamed(
      InodeId directory, NewMode mode, boolean linkable, Credentials credentials) {
    Reservation reservation = new Reservation();
    Function<InodeId, Mutation> make =
        inode ->
            new Mutation.MakeUnnamed(
                directory,
                inode,
                mode.mode() & ~FileType.MASK,
                mode.umask(),
                credentials,
                linkable);
    try {
      Effect effect = mutator.create(make, reservation::assign, () -> {});
      return files.opens().made(effect.subject(), directory);
    } catch (RuntimeException | Error e) {
      reservation.end();
      throw e;
    }
  }

  /** A file registered as open under the id that its command carries. */
  private final class Reservation {
    private final AtomicReference<@Nullable InodeId> reserved = new AtomicReference<>();

    /** Called again, with another id, where a session ended before it made anything. */
    void assign(InodeId inode) {
      files.opens().reserve(inode);
      letGo(reserved.getAndSet(inode));
    }

    void end() {
      letGo(reserved.get());
    }

    private void letGo(@Nullable InodeId inode) {
      if (inode != null) {
        files.opens().letGo(inode);
      }
    }
  }

  /** unlink(2). */
  public void unlink(Mutation.Unlink unlink) {
    Effect _ = mutator.change(unlink, () -> claimer.beforeRemoval(unlink.parent(), unlink.name()));
  }

  /** rmdir(2). */
  public void removeDirectory(Mutation.RemoveDirectory rmdir) {
    Effect _ =
        mutator.change(
            rmdir,
            () -> {
              refuseIfNotEmpty(rmdir);
              claimer.beforeRemoval(rmdir.parent(), rmdir.name());
            });
  }

  /**
   * Node.js and git try rmdir to learn whether a directory is empty. A refusal by the servers would
   * take a commit behind all dirty changes, and recall both directories from other mounts.
   */
  private void refuseIfNotEmpty(Mutation.RemoveDirectory rmdir) {
    MetadataCache cache = resolver.cache();
    Attributes victim = cache.target(rmdir.parent(), rmdir.name());
    if (victim == null
        || victim.type() != FileType.DIRECTORY
        || SnapshotIds.isVirtual(victim.inode())
        || !resolver.isKnownToHaveEntries(victim.inode())) {
      return;
    }
    // Only now, because the listing may have waited while another mount renamed the directory.
    Attributes parent = cache.known(rmdir.parent());
    if (parent != null
        && victim.equals(cache.target(rmdir.parent(), rmdir.name()))
        && TakenName.isAllowed(parent, victim, rmdir.credentials())) {
      claimer.rmdirFailed(rmdir.parent(), victim.inode());
      throw new FsException(Errno.ENOTEMPTY, "'" + rmdir.name() + "' in inode " + rmdir.parent());
    }
  }

  /**
   * What takes another file's place has to be there first: who writes, renames and crashes is left
   * with the old content or the new, as on ext4. Where close(2) does not wait, so it is for any new
   * name.
   */
  private void flushBefore(Mutation.Rename rename) {
    if (!files.sync().hasWritten()) {
      return;
    }
    if (behind.coversAll()) {
      Attributes moved = resolver.lookup(rename.parent(), rename.name());
      if (moved.type() == FileType.DIRECTORY || (rename.flags() & Mutation.Rename.EXCHANGE) != 0) {
        files.sync().emptyBuffers(); // which files lie below is not known
      } else {
        files.sync().emptyBuffers(List.of(moved.inode()));
      }
    }
    if ((rename.flags() & KEEPS_BOTH) != 0
        || resolver.cache().entry(rename.newParent(), rename.newName())
            instanceof NameCache.Known.Absent) {
      return;
    }
    try {
      files.sync().requireWhole(resolver.lookup(rename.parent(), rename.name()).inode());
    } catch (FsException e) {
      // Of a missing file the servers are the judge.
      if (e.errno() != Errno.ENOENT && replacesAnother(rename)) {
        throw e;
      }
    }
  }

  private boolean replacesAnother(Mutation.Rename rename) {
    try {
      Attributes _ = resolver.lookup(rename.newParent(), rename.newName());
      return true;
    } catch (FsException e) {
      return e.errno() != Errno.ENOENT;
    }
  }

  /** renameat2(2). */
  public void rename(Mutation.Rename rename) {
    if ((rename.flags() & Mutation.Rename.WHITEOUT) != 0) {
      Effect _ =
          mutator.create(
              inode -> withWhiteout(rename, inode), _ -> {}, () -> prepare(rename, false));
      return;
    }
    Effect _ =
        mutator.rename(
            rename,
            order -> {
              prepare(rename, order.renamed() != null);
              return markingOpenTarget(rename);
            });
  }

  private void prepare(Mutation.Rename rename, boolean isContentOrdered) {
    if (!isContentOrdered) {
      flushBefore(rename);
    }
    claimer.beforeRemoval(rename.parent(), rename.name());
    refreshDirectories(rename);
  }

  /** Otherwise a quota would admit the moved file in place of one that is not freed. */
  private Mutation.Rename markingOpenTarget(Mutation.Rename rename) {
    boolean matters =
        rename.flags() == 0
            && !rename.parent().equals(rename.newParent())
            && behind.leases().hasHint(LeasedKeepAlive.Hint.QUOTAS);
    Attributes target =
        matters ? resolver.cache().lastKnown(rename.newParent(), rename.newName()) : null;
    return target == null || !files.opens().holds(target.inode())
        ? rename
        : new Mutation.Rename(
            rename.parent(),
            rename.name(),
            rename.newParent(),
            rename.newName(),
            Mutation.Rename.REPLACES_OPEN,
            rename.credentials());
  }

  /**
   * A synchronous rename brings the leases of its directories but not their attributes. Without
   * those the next rename could not be predicted either, and so on.
   */
  private void refreshDirectories(Mutation.Rename rename) {
    Attributes moved = resolver.cache().target(rename.parent(), rename.name());
    if (moved != null
        && behind.coversAll()
        && behind.isOn()
        && (rename.flags() & ~Mutation.Rename.NO_REPLACE) == 0
        && behind.leases().mayTakeName(moved.inode())
        && behind.leases().mayChange(rename.parent())
        && behind.leases().mayChange(rename.newParent())) {
      refresh(rename.parent());
      refresh(rename.newParent());
    }
  }

  private void refresh(InodeId directory) {
    try {
      Attributes _ = resolver.getAttributes(directory);
    } catch (FsException e) {
      if (e.errno() != Errno.ESTALE) { // the change reports a removed directory itself
        throw e;
      }
    }
  }

  /** Where every rename is synchronous, rsync would find its directory unknown for each file. */
  private void prepareOpen(InodeId directory) {
    if (!behind.coversAll() && behind.isOn() && behind.leases().mayChange(directory)) {
      refresh(directory);
    }
    prefetchDefaultAcl(directory);
  }

  private static Mutation withWhiteout(Mutation.Rename rename, InodeId whiteout) {
    return new Mutation.RenameWithWhiteout(
        rename.parent(),
        rename.name(),
        rename.newParent(),
        rename.newName(),
        whiteout,
        rename.flags() & ~Mutation.Rename.WHITEOUT,
        rename.credentials());
  }

  /** link(2). */
  public Attributes link(
      InodeId inode, InodeId newParent, FileName newName, Credentials credentials) {
    Mutation.Link link = new Mutation.Link(inode, newParent, newName, credentials);
    return mutator.change(link, () -> flushBeforeLink(inode)).subject();
  }

  private void flushBeforeLink(InodeId inode) {
    if (behind.coversAll()) {
      files.sync().emptyBuffers(List.of(inode)); // as before a rename
    }
  }

  private Attributes make(InodeId parent, Function<InodeId, Mutation> withId) {
    return mutator.create(withId, _ -> {}, () -> prefetchDefaultAcl(parent)).subject();
  }

  /** One query, cached under the directory's lease, lets all further creates be predicted. */
  private void prefetchDefaultAcl(InodeId directory) {
    Attributes known = behind.isOn() ? resolver.cache().known(directory) : null;
    if (known != null
        && !known.bare()
        && known.nlink() > 0
        && behind.leases().mayChange(directory)) {
      var _ = xattrs.get(directory, AccessListNames.DEFAULT);
    }
  }
}
