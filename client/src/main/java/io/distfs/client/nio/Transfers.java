package io.distfs.client.nio;

import io.distfs.client.vfs.Vfs;
import io.distfs.rules.inode.Permission;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.fs.AttributeChange;
import io.distfs.shared.fs.Attributes;
import io.distfs.shared.fs.ByteString;
import io.distfs.shared.fs.FileType;
import io.distfs.shared.id.InodeId;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.AccessDeniedException;
import java.nio.file.AccessMode;
import java.nio.file.AtomicMoveNotSupportedException;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.DirectoryStream;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Copies and moves, also between two filesystems of this provider. Stateless; blocks. */
final class Transfers {
  private Transfers() {}

  static void copy(DistfsPath source, DistfsPath target, Options.Copy how) throws IOException {
    Attributes original = tree(source).stat(source, how.followsLinks());
    if (original.type() != FileType.SYMLINK) {
      tree(source).checkAccess(source, AccessMode.READ);
    }
    Attributes present = replaced(target);
    if (!isSame(source, original, target, present)) {
      clear(target, present, how);
      duplicate(source, original, target, how);
    }
  }

  static void move(DistfsPath source, DistfsPath target, Options.Copy how) throws IOException {
    boolean isWithin = source.getFileSystem().equals(target.getFileSystem());
    if (how.isAtomic()) {
      moveAtomically(source, target, isWithin);
      return;
    }
    Attributes moved = tree(source).stat(source, false);
    if (moved.type() == FileType.DIRECTORY) {
      tree(source)
          .change(
              source,
              false,
              entry -> tree(source).permissions().require(entry.existing(), Permission.WRITE));
    }
    Attributes present = replaced(target);
    if (isSame(source, moved, target, present)) {
      return;
    }
    if (!isWithin) {
      moveBetween(source, moved, target, present, how);
      return;
    }
    // One file replaces another in a single step, so that no failure leaves neither.
    if (!how.replaces()
        || moved.type() == FileType.DIRECTORY
        || (present != null && present.type() == FileType.DIRECTORY)) {
      clear(target, present, how);
    }
    tree(source).rename(source, target, how.replaces());
  }

  private static void moveAtomically(DistfsPath source, DistfsPath target, boolean isWithin)
      throws IOException {
    if (!isWithin) {
      throw new AtomicMoveNotSupportedException(
          source.toString(), target.toString(), "the paths belong to two filesystems");
    }
    try {
      tree(source).rename(source, target, true);
    } catch (FileSystemException e) {
      if (Failures.has(e, Errno.EXDEV)) {
        throw Failures.causedBy(
            e, new AtomicMoveNotSupportedException(e.getFile(), e.getOtherFile(), e.getReason()));
      }
      throw e;
    }
  }

  private static void moveBetween(
      DistfsPath source,
      Attributes moved,
      DistfsPath target,
      @Nullable Attributes present,
      Options.Copy how)
      throws IOException {
    if (moved.type() == FileType.DIRECTORY) {
      try (DirectoryStream<Path> entries = Listing.open(source, _ -> true)) {
        if (entries.iterator().hasNext()) {
          throw new DirectoryNotEmptyException(source.toString());
        }
      }
    }
    clear(target, present, how);
    duplicate(source, moved, target, how);
    tree(source).delete(source);
  }

  /** Null also if the path is unusable: creating the file then reports why. */
  private static @Nullable Attributes replaced(DistfsPath target) throws IOException {
    try {
      return tree(target).stat(target, false);
    } catch (NoSuchFileException | AccessDeniedException _) {
      return null;
    }
  }

  /** Two filesystems may be one cluster, reached through different servers. */
  private static boolean isSame(
      DistfsPath source, Attributes original, DistfsPath target, @Nullable Attributes present) {
    return present != null
        && source.getFileSystem().keyOf(original).equals(target.getFileSystem().keyOf(present));
  }

  private static void clear(DistfsPath target, @Nullable Attributes present, Options.Copy how)
      throws IOException {
    if (present != null) {
      if (!how.replaces()) {
        throw new FileAlreadyExistsException(target.toString());
      }
      tree(target).delete(target);
    }
  }

  private static void duplicate(
      DistfsPath source, Attributes original, DistfsPath target, Options.Copy how)
      throws IOException {
    try {
      Map<ByteString, ByteString> xattrs =
          how.keepsAttributes() ? userAttributes(tree(source).vfs(), original) : Map.of();
      InodeId copy =
          switch (original.type()) {
            case REGULAR -> copyContent(source, original, target);
            case SYMLINK -> tree(target).makeSymlink(target, tree(source).readLink(source)).inode();
            default -> tree(target).makeNode(target, original.mode(), original.rdev()).inode();
          };
      if (how.keepsAttributes()) {
        copyAttributes(original, xattrs, tree(target), copy);
      }
    } catch (FsException e) {
      throw Failures.of(e, source.toString(), target.toString());
    }
  }

  private static InodeId copyContent(DistfsPath source, Attributes original, DistfsPath target)
      throws IOException {
    try (FileChannel from = DistfsChannel.open(source, Options.Open.of(Set.of()), 0, false)) {
      DistfsChannel to =
          DistfsChannel.open(
              target,
              Options.Open.of(Set.of(StandardOpenOption.WRITE, StandardOpenOption.CREATE_NEW)),
              original.permissions(),
              false);
      try (to) {
        long _ = from.transferTo(0, Long.MAX_VALUE, to);
        return to.inode();
      } catch (IOException e) {
        try {
          tree(target).delete(target);
        } catch (IOException another) {
          e.addSuppressed(another);
        }
        throw e;
      }
    }
  }

  /** As with the JDK's provider, a user who may not give the copy away keeps it, and its mode. */
  private static void copyAttributes(
      Attributes original, Map<ByteString, ByteString> xattrs, Tree tree, InodeId copy) {
    xattrs.forEach((name, value) -> tree.vfs().setXattr(copy, name, value, 0, tree.credentials()));
    List<AttributeChange> changes = new ArrayList<>();
    if (tree.permissions()
        .mayGive(tree.vfs().getAttributes(copy), original.uid(), original.gid())) {
      changes.add(AttributeChange.ofOwner(original.uid(), original.gid()));
      if (original.type() != FileType.SYMLINK) {
        changes.add(AttributeChange.ofMode(original.permissions()));
      }
    }
    changes.add(
        AttributeChange.ofTimes(
            new AttributeChange.TimeChange.At(original.times().atime()),
            new AttributeChange.TimeChange.At(original.times().mtime())));
    for (AttributeChange change : changes) {
      Attributes _ = tree.vfs().setAttributes(copy, change, tree.credentials());
    }
  }

  private static Map<ByteString, ByteString> userAttributes(Vfs vfs, Attributes inode) {
    return vfs.listXattrs(inode.inode()).stream()
        .filter(UserView::isUserAttribute)
        .collect(Collectors.toMap(name -> name, name -> vfs.getXattr(inode.inode(), name)));
  }

  private static Tree tree(DistfsPath path) {
    return path.getFileSystem().tree();
  }
}
