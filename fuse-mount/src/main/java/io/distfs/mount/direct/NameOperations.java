package io.distfs.mount.direct;

import static io.distfs.mount.direct.KernelStructs.LINK_IN;
import static io.distfs.mount.direct.KernelStructs.MKDIR_IN;
import static io.distfs.mount.direct.KernelStructs.MKNOD_IN;
import static io.distfs.mount.direct.KernelStructs.RENAME2_IN;
import static io.distfs.mount.direct.KernelStructs.RENAME_IN;
import static io.distfs.mount.direct.KernelStructs.at;

import io.distfs.client.vfs.Vfs;
import io.distfs.mount.adapter.DirectoryNodes;
import io.distfs.mount.adapter.ProcessIds;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.fs.Attributes;
import io.distfs.shared.fs.ByteString;
import io.distfs.shared.fs.Credentials;
import io.distfs.shared.fs.FileName;
import io.distfs.shared.fs.FileType;
import io.distfs.shared.fs.NewMode;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.message.Footprint.Entry;
import io.distfs.shared.message.Mutation;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** mknod, mkdir, symlink, unlink, rmdir, rename and link. Thread-safe. */
final class NameOperations {
  private static final NewMode SYMLINK = new NewMode(FileType.SYMLINK.modeBits() | 0777, 0);
  private static final long UNSIGNED = 0xFFFF_FFFFL;
  private static final long MKNOD_MODE = at(MKNOD_IN, "mode");
  private static final long MKNOD_UMASK = at(MKNOD_IN, "umask");
  private static final long MKNOD_RDEV = at(MKNOD_IN, "rdev");
  private static final long MKDIR_MODE = at(MKDIR_IN, "mode");
  private static final long MKDIR_UMASK = at(MKDIR_IN, "umask");
  private static final long RENAME_TARGET = at(RENAME_IN, "newdir");
  private static final long RENAME2_TARGET = at(RENAME2_IN, "newdir");
  private static final long RENAME2_FLAGS = at(RENAME2_IN, "flags");
  private static final long LINK_INODE = at(LINK_IN, "oldnodeid");

  private final ProcessIds processes = new ProcessIds();
  private final Vfs vfs;
  private final Replies replies;
  private final SetIdCallers callers;
  private final DirectoryNodes directories;

  NameOperations(Vfs vfs, Replies replies, SetIdCallers callers, DirectoryNodes directories) {
    this.directories = directories;
    this.vfs = vfs;
    this.replies = replies;
    this.callers = callers;
  }

  void makeNode(Exchange exchange) {
    make(
        exchange,
        exchange.nameAt(MKNOD_IN.byteSize()),
        new NewMode(exchange.intAt(MKNOD_MODE), exchange.intAt(MKNOD_UMASK)),
        exchange.intAt(MKNOD_RDEV) & UNSIGNED);
  }

  void makeDirectory(Exchange exchange) {
    int mode = exchange.intAt(MKDIR_MODE) | FileType.DIRECTORY.modeBits();
    NewMode directory = new NewMode(mode, exchange.intAt(MKDIR_UMASK));
    make(exchange, exchange.nameAt(MKDIR_IN.byteSize()), directory, 0);
  }

  private void make(Exchange exchange, FileName name, NewMode mode, long rdev) {
    Credentials maker = callers.maker(exchange, mode);
    replies.entry(exchange, name, vfs.makeNode(exchange.node(), name, mode, rdev, maker));
  }

  /** The name, a NUL, the target. */
  void makeSymlink(Exchange exchange) {
    byte[] name = exchange.stringAt(0);
    byte[] target = exchange.stringAt(name.length + 1L);
    Credentials maker = callers.maker(exchange, SYMLINK);
    replies.entry(
        exchange,
        FileName.of(name),
        vfs.makeSymlink(exchange.node(), FileName.of(name), ByteString.wrap(target), maker));
  }

  void unlink(Exchange exchange) {
    InodeId parent = exchange.node();
    FileName name = exchange.nameAt(0);
    removing(
        exchange,
        () -> existing(parent, name),
        who -> vfs.unlink(parent, name, who, processes.of(exchange.pid())));
    boolean _ = exchange.ok();
  }

  void removeDirectory(Exchange exchange) {
    InodeId parent = exchange.node();
    FileName name = exchange.nameAt(0);
    removing(
        exchange,
        () -> existing(parent, name),
        who -> vfs.removeDirectory(parent, name, who, processes.of(exchange.pid())));
    boolean _ = exchange.ok();
  }

  /** Out of a sticky directory only the owner may take a name, or who has CAP_FOWNER. */
  private static void removing(
      Exchange exchange, Supplier<List<Attributes>> removed, Consumer<Credentials> change) {
    CapableCaller.carryOut(exchange, exchange.caller(), CapableCaller.FOWNER, removed, change);
  }

  /** What a name leads to; nothing if it does not exist. */
  private List<Attributes> existing(InodeId parent, FileName name) {
    try {
      return List.of(vfs.lookup(parent, name));
    } catch (FsException e) {
      if (e.errno() == Errno.ENOENT) {
        return List.of();
      }
      throw e;
    }
  }

  void rename(Exchange exchange) {
    rename(exchange, exchange.longAt(RENAME_TARGET), 0, RENAME_IN.byteSize());
  }

  void renameWithFlags(Exchange exchange) {
    rename(
        exchange,
        exchange.longAt(RENAME2_TARGET),
        exchange.intAt(RENAME2_FLAGS),
        RENAME2_IN.byteSize());
  }

  /** The old name, a NUL, the new name. */
  private void rename(Exchange exchange, long newParent, int flags, long names) {
    byte[] name = exchange.stringAt(names);
    FileName newName = exchange.nameAt(names + name.length + 1);
    FileName oldName = FileName.of(name);
    InodeId from = exchange.node();
    InodeId to = exchange.nodes().inode(newParent);
    Attributes moved = vfs.lastKnown(from, oldName);
    boolean isExchange = (flags & Mutation.Rename.EXCHANGE) != 0;
    Attributes exchanged = isExchange ? vfs.lastKnown(to, newName) : null;
    removing(
        exchange,
        () ->
            Stream.of(existing(from, oldName), existing(to, newName))
                .flatMap(List::stream)
                .toList(),
        who -> vfs.rename(from, oldName, to, newName, flags, who));
    directories.renamed(moved, exchange.nodeId(), newParent);
    directories.renamed(exchanged, newParent, exchange.nodeId());
    replies.renamed(exchange, new Entry(from, oldName), new Entry(to, newName), isExchange);
  }

  void link(Exchange exchange) {
    FileName name = exchange.nameAt(LINK_IN.byteSize());
    replies.entry(
        exchange, name, vfs.link(linked(exchange), exchange.node(), name, exchange.caller()));
  }

  static InodeId linked(Exchange exchange) {
    return exchange.nodes().inode(exchange.longAt(LINK_INODE));
  }

  /** Responds with the entry that a dead daemon has made. */
  void complete(Exchange exchange, InodeId inode) {
    replies.doubtful(exchange, vfs.getAttributes(inode));
  }
}
