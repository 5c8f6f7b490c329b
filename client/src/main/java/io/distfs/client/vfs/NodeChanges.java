package io.distfs.client.vfs;

import static io.distfs.client.vfs.NameSpace.MadeBy.COMMAND;

import io.distfs.client.behind.WriteBehind;
import io.distfs.client.clock.ClientClock;
import io.distfs.client.file.Files;
import io.distfs.client.file.OpenDescriptor;
import io.distfs.client.file.OpenFiles;
import io.distfs.client.lease.Name;
import io.distfs.client.meta.MetadataClient;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.fs.Attributes;
import io.distfs.shared.fs.ByteString;
import io.distfs.shared.fs.Credentials;
import io.distfs.shared.fs.FileName;
import io.distfs.shared.fs.FileType;
import io.distfs.shared.fs.NewMode;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.message.Mutation;
import io.distfs.shared.message.Result;
import io.distfs.shared.wire.WireLimits;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Changes of names, and new nodes: ahead where the {@link Judge} can tell what becomes of them,
 * else by one command each, whose outcome enters the caches. Thread-safe.
 */
final class NodeChanges {
  private static final int KEEPS_BOTH = Mutation.Rename.NO_REPLACE | Mutation.Rename.EXCHANGE;

  private final MetadataClient metadata;
  private final Files files;
  private final NameSpace space;
  private final ClientClock clock;
  private final WriteBehind behind;
  private final Judge judge;
  private final Claims claims;

  NodeChanges(
      MetadataClient metadata,
      Files files,
      NameSpace space,
      WriteBehind behind,
      ClientClock clock) {
    this.metadata = metadata;
    this.files = files;
    this.space = space;
    this.clock = clock;
    this.behind = behind;
    this.judge = new Judge(behind, space, files, clock);
    this.claims = new Claims(metadata, behind, space, clock);
  }

  /** A file made and open, or with a null descriptor one that existed. */
  record Created(Attributes attributes, @Nullable OpenDescriptor descriptor) {}

  Attributes makeNode(
      InodeId parent, FileName name, NewMode mode, long rdev, Credentials credentials) {
    return make(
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
                mode.umask()),
        parent,
        name,
        (mode.mode() & FileType.MASK) == FileType.DIRECTORY.modeBits());
  }

  Attributes makeSymlink(
      InodeId parent, FileName name, ByteString target, Credentials credentials) {
    if (target.length() > WireLimits.TARGET_BYTES_MAX) {
      throw new FsException(Errno.ENAMETOOLONG, "link target of " + target);
    }
    int mode = FileType.SYMLINK.modeBits() | 0777;
    return make(
        inode -> new Mutation.MakeNode(parent, name, inode, mode, 0, target, credentials, true),
        parent,
        name,
        target.length() > 0);
  }

  /**
   * The file is registered as open before the server hears of it, see {@link OpenFiles#reserve}.
   */
  Created create(
      InodeId parent, FileName name, NewMode mode, boolean exclusive, Credentials credentials) {
    int typed = FileType.REGULAR.modeBits() | (mode.mode() & ~FileType.MASK);
    Reservation reservation = new Reservation();
    long asked = clock.nanos();
    Function<InodeId, Mutation.MakeNode> make =
        inode ->
            new Mutation.MakeNode(
                parent,
                name,
                reservation.of(inode),
                typed,
                0,
                ByteString.EMPTY,
                credentials,
                exclusive,
                mode.umask());
    try {
      Attributes told = behind.<Attributes>ahead(() -> judge.make(parent, name, make));
      if (told != null) {
        return new Created(told, files.opens().made(told));
      }
      Result.Node node = made(parent, name, make, asked);
      if (node.created()) {
        return new Created(node.attributes(), files.opens().made(node.attributes()));
      }
      reservation.end();
      return new Created(node.attributes(), null);
    } catch (FsException e) {
      reservation.end();
      space.doubt(parent, name);
      if (e.errno() == Errno.EEXIST && !exclusive) {
        // Somebody has just made a link, a folder or the like: the kernel looks again, and follows.
        throw new FsException(
            Errno.ESTALE, "'" + name + "' in inode " + parent + " is no file by now", e);
      }
      throw e;
    }
  }

  /** A file without a name, open. */
  OpenDescriptor createUnnamed(
      InodeId directory, NewMode mode, boolean linkable, Credentials credentials) {
    Reservation reservation = new Reservation();
    long asked = clock.nanos();
    try {
      Result.Node node =
          node(
              metadata.make(
                  inode ->
                      new Mutation.MakeUnnamed(
                          directory,
                          reservation.of(inode),
                          mode.mode() & ~FileType.MASK,
                          mode.umask(),
                          credentials,
                          linkable)));
      Attributes _ = space.learn(node.attributes(), asked);
      return files.opens().made(node.attributes());
    } catch (RuntimeException | Error e) {
      reservation.end();
      throw e;
    }
  }

  /** A file registered as open under the id that its command carries. */
  private final class Reservation {
    private final AtomicReference<@Nullable InodeId> reserved = new AtomicReference<>();

    /** Called again, with another id, where a session ended before it made anything. */
    InodeId of(InodeId inode) {
      files.opens().reserve(inode);
      letGo(reserved.getAndSet(inode));
      return inode;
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

  void remove(InodeId parent, FileName name, Mutation mutation, Credentials who) {
    claims.taking(parent, name);
    if (behind.<Attributes>ahead(() -> judge.remove(parent, name, mutation, who)) == null) {
      behind.waitFor(touchedBy(mutation), () -> removed(parent, name, mutation));
    }
  }

  /** The directories of a change, and what its names are known to lead to. */
  private List<InodeId> touchedBy(Mutation change) {
    List<InodeId> touched = new ArrayList<>();
    for (Name name : Name.changedBy(change)) {
      touched.add(name.directory());
      InodeId led = space.lastInode(name.directory(), name.name());
      if (led != null) {
        touched.add(led);
      }
    }
    return touched;
  }

  private void removed(InodeId parent, FileName name, Mutation mutation) {
    long asked = clock.nanos();
    Result result = send(mutation, parent, name);
    if (!(result instanceof Result.Removed removed)) {
      throw unexpected(result);
    }
    space.removed(parent, name, asked);
    space.learnParent(removed.parent(), asked);
    Attributes _ = space.learn(removed.removed(), asked);
    if (mutation instanceof Mutation.RemoveDirectory) {
      space.removedDirectory(removed.removed().inode());
    }
    if (removed.removed().nlink() == 0) {
      unlinked(removed.removed());
    }
  }

  /**
   * What takes another file's place has to be there first: who writes, renames and crashes is left
   * with the old content or the new, as on ext4. Where close(2) does not wait, so it is for any new
   * name.
   */
  private void flushBefore(Mutation.Rename rename) {
    if (!files.hasWritten()) {
      return;
    }
    if (behind.isUsed()) {
      Attributes moved = space.lookup(rename.parent(), rename.name());
      if (moved.type() == FileType.DIRECTORY || (rename.flags() & Mutation.Rename.EXCHANGE) != 0) {
        files.emptyBuffers(); // which files lie below is not known
      } else {
        files.emptyBuffers(List.of(moved.inode()));
      }
    }
    if ((rename.flags() & KEEPS_BOTH) != 0
        || space.isAbsent(rename.newParent(), rename.newName())) {
      return;
    }
    try {
      files.requireWhole(space.lookup(rename.parent(), rename.name()).inode());
    } catch (FsException e) {
      // Of a missing file the servers are the judge.
      if (e.errno() != Errno.ENOENT && replacesAnother(rename)) {
        throw e;
      }
    }
  }

  private boolean replacesAnother(Mutation.Rename rename) {
    try {
      Attributes _ = space.lookup(rename.newParent(), rename.newName());
      return true;
    } catch (FsException e) {
      return e.errno() != Errno.ENOENT;
    }
  }

  void rename(Mutation.Rename rename) {
    flushBefore(rename);
    claims.taking(rename.parent(), rename.name());
    if (behind.<Attributes>ahead(() -> judge.rename(rename)) == null) {
      behind.waitFor(touchedBy(rename), () -> renamed(rename));
    }
  }

  private void renamed(Mutation.Rename rename) {
    boolean whiteout = (rename.flags() & Mutation.Rename.WHITEOUT) != 0;
    long asked = clock.nanos();
    Result result;
    try {
      result =
          whiteout ? metadata.make(inode -> withWhiteout(rename, inode)) : metadata.mutate(rename);
    } catch (FsException e) {
      space.doubt(rename.parent(), rename.name());
      space.doubt(rename.newParent(), rename.newName());
      throw e;
    }
    if (!(result instanceof Result.Renamed renamed)) {
      throw unexpected(result);
    }
    Attributes replaced = renamed.replaced();
    // Two names of one inode: rename(2) then does nothing, and both stay.
    boolean maybeSame =
        replaced == null
            && renamed.moved().type() != FileType.DIRECTORY
            && renamed.moved().nlink() > 1;
    if ((rename.flags() & Mutation.Rename.EXCHANGE) != 0 && replaced != null) {
      space.added(rename.parent(), rename.name(), replaced, asked, COMMAND);
    } else if (maybeSame || whiteout) {
      space.doubt(rename.parent(), rename.name());
    } else {
      space.removed(rename.parent(), rename.name(), asked);
    }
    space.added(rename.newParent(), rename.newName(), renamed.moved(), asked, COMMAND);
    space.invalidate(rename.parent());
    space.invalidate(rename.newParent());
    if (replaced != null) {
      Attributes _ = space.learn(replaced, asked);
      if (replaced.nlink() == 0) {
        unlinked(replaced);
      }
    }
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

  Attributes link(InodeId inode, InodeId newParent, FileName newName, Credentials credentials) {
    Mutation.Link link = new Mutation.Link(inode, newParent, newName, credentials);
    if (behind.isUsed()) {
      files.emptyBuffers(List.of(inode)); // as before a rename
    }
    Attributes told = behind.<Attributes>ahead(() -> judge.link(link));
    return told != null ? told : behind.waited(List.of(inode, newParent), () -> linked(link));
  }

  private Attributes linked(Mutation.Link link) {
    long asked = clock.nanos();
    Result.Node node = node(send(link, link.newParent(), link.newName()));
    learn(node, link.newParent(), link.newName(), asked);
    return node.attributes();
  }

  /** Who may make a device, and what a target may be, is the servers' to say. */
  private Attributes make(
      Function<InodeId, Mutation.MakeNode> make, InodeId parent, FileName name, boolean isUsual) {
    long asked = clock.nanos();
    Attributes told =
        isUsual ? behind.<Attributes>ahead(() -> judge.make(parent, name, make)) : null;
    try {
      return told != null ? told : made(parent, name, make, asked).attributes();
    } catch (FsException e) {
      space.doubt(parent, name);
      throw e;
    }
  }

  /** What is told of it is remembered when this returns. */
  private Result.Node made(
      InodeId parent, FileName name, Function<InodeId, Mutation.MakeNode> make, long asked) {
    return behind.waited(
        List.of(parent),
        () -> {
          Result.Node node = node(metadata.make(make::apply));
          space.made(parent, node.attributes(), asked);
          learn(node, parent, name, asked);
          return node;
        });
  }

  private void unlinked(Attributes removed) {
    metadata.unlinked(removed.inode());
    files.removed();
  }

  private void learn(Result.Node node, InodeId parent, FileName name, long asked) {
    space.added(parent, name, node.attributes(), asked, COMMAND);
    space.learnParent(node.parent(), asked);
  }

  private static Result.Node node(Result result) {
    if (result instanceof Result.Node node) {
      return node;
    }
    throw unexpected(result);
  }

  private Result send(Mutation mutation, InodeId parent, FileName name) {
    try {
      return metadata.mutate(mutation);
    } catch (FsException e) {
      space.doubt(parent, name);
      throw e;
    }
  }

  static FsException unexpected(Result result) {
    return new FsException(Errno.EPROTO, "unexpected result: " + result.getClass().getSimpleName());
  }
}
