package io.distfs.client.nio;

import io.distfs.client.path.Entry;
import io.distfs.client.path.PathResolver;
import io.distfs.client.vfs.Vfs;
import io.distfs.rules.inode.Permission;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.fs.Attributes;
import io.distfs.shared.fs.ByteString;
import io.distfs.shared.fs.Credentials;
import io.distfs.shared.fs.FileName;
import io.distfs.shared.fs.FileType;
import io.distfs.shared.fs.InodeFlags;
import io.distfs.shared.fs.NewMode;
import io.distfs.shared.id.SnapshotIds;
import io.distfs.shared.message.Mutation;
import java.io.IOException;
import java.nio.file.AccessMode;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.FileSystemException;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotLinkException;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The operations on the names of one filesystem. Thread-safe; blocks. */
final class Tree {
  /** Other clients may change a path between its resolution and its use, but not for ever. */
  private static final int TRIES_MAX = 16;

  private static final int PROCESS = (int) ProcessHandle.current().pid();

  private final DistfsFileSystem fileSystem;
  private final Vfs vfs;
  private final Caller caller;
  private final Permissions permissions;
  private final PathResolver resolver;

  /** Programs that walk a tree give one path after another with the same beginning. */
  private volatile @Nullable Entry latest;

  /** Work on a resolved path. It is repeated after ESTALE, as the kernel repeats a system call. */
  interface Work<T> {
    T on(Entry entry) throws IOException;
  }

  /** As {@link Work}, without a result. */
  interface Change {
    void on(Entry entry) throws IOException;
  }

  private interface Attempt<T> {
    T run() throws IOException;
  }

  Tree(DistfsFileSystem fileSystem, Vfs vfs, Caller caller) {
    this.fileSystem = fileSystem;
    this.vfs = vfs;
    this.caller = caller;
    permissions = new Permissions(vfs, caller.credentials());
    resolver =
        new PathResolver(
            vfs,
            PathResolver.AbsoluteLinks.FROM_ROOT,
            directory -> permissions.require(directory, Permission.SEARCH));
  }

  Vfs vfs() {
    return vfs;
  }

  Credentials credentials() {
    return caller.credentials();
  }

  Permissions permissions() {
    return permissions;
  }

  NewMode newMode(int mode) {
    return new NewMode(mode, caller.umask());
  }

  <T> T at(DistfsPath path, boolean followsLinks, Work<T> work) throws IOException {
    return retrying(path, null, () -> work.on(resolve(path, followsLinks)));
  }

  private Entry resolve(DistfsPath path, boolean followsLinks) {
    Entry entry = resolver.resolve(path.bytes(), followsLinks, latest);
    latest = entry;
    return entry;
  }

  void change(DistfsPath path, boolean followsLinks, Change change) throws IOException {
    Entry _ =
        at(
            path,
            followsLinks,
            entry -> {
              change.on(entry);
              return entry;
            });
  }

  /** The paths are for the exception. */
  private <T> T retrying(DistfsPath path, @Nullable DistfsPath other, Attempt<T> attempt)
      throws IOException {
    for (int tries = 1; ; tries++) {
      fileSystem.requireOpen();
      try {
        return attempt.run();
      } catch (FsException e) {
        if (e.errno() != Errno.ESTALE || tries == TRIES_MAX) {
          throw Failures.of(e, path.toString(), other == null ? null : other.toString());
        }
        latest = null;
      }
    }
  }

  /** The inode. A file in place of a directory on the way means that there is none. */
  Attributes stat(DistfsPath path, boolean followsLinks) throws IOException {
    try {
      return at(path, followsLinks, Entry::existing);
    } catch (FileSystemException e) {
      if (Failures.has(e, Errno.ENOTDIR)) {
        throw Failures.causedBy(e, new NoSuchFileException(path.toString()));
      }
      throw e;
    }
  }

  void checkAccess(DistfsPath path, AccessMode... modes) throws IOException {
    Attributes inode = stat(path, true);
    Permission[] wanted =
        Stream.of(modes)
            .map(
                mode ->
                    switch (mode) {
                      case READ -> Permission.READ;
                      case WRITE -> Permission.WRITE;
                      case EXECUTE -> Permission.SEARCH;
                    })
            .toArray(Permission[]::new);
    try {
      if (List.of(modes).contains(AccessMode.WRITE)) {
        requireMutable(inode);
      }
      permissions.require(inode, wanted);
    } catch (FsException e) {
      throw Failures.of(e, path.toString(), null);
    }
  }

  private void requireMutable(Attributes inode) {
    if (fileSystem.isReadOnly() || SnapshotIds.isVirtual(inode.inode())) {
      throw new FsException(Errno.EROFS, "the key is read-only, or the file is in a snapshot");
    }
    if ((inode.flags() & InodeFlags.IMMUTABLE) != 0) {
      throw new FsException(Errno.EPERM, "the file is immutable");
    }
  }

  /** Makes a directory or a special file; the mode has its type. */
  Attributes makeNode(DistfsPath path, int mode, long device) throws IOException {
    return at(
        path,
        false,
        entry ->
            vfs.makeNode(
                entry.parent().inode(), nameToAdd(entry), newMode(mode), device, credentials()));
  }

  Attributes makeSymlink(DistfsPath link, ByteString target) throws IOException {
    if (target.length() == 0) {
      throw new NoSuchFileException(link.toString(), null, "the target is empty");
    }
    return at(
        link,
        false,
        entry -> vfs.makeSymlink(entry.parent().inode(), nameToAdd(entry), target, credentials()));
  }

  void link(DistfsPath link, DistfsPath existing) throws IOException {
    Attributes _ =
        retrying(
            link,
            existing,
            () -> {
              Attributes inode = resolver.resolve(existing.bytes(), false).existing();
              Entry entry = resolver.resolve(link.bytes(), false);
              FileName name = entry.freeName();
              permissions.requireLinkable(inode);
              permissions.requireAddition(entry);
              return vfs.link(inode.inode(), entry.parent().inode(), name, credentials());
            });
  }

  FileName nameToAdd(Entry entry) {
    FileName name = entry.freeName();
    permissions.requireAddition(entry);
    return name;
  }

  ByteString readLink(DistfsPath link) throws IOException {
    return at(
        link,
        false,
        entry -> {
          if (entry.existing().type() != FileType.SYMLINK) {
            throw new NotLinkException(link.toString());
          }
          return vfs.readLink(entry.existing().inode());
        });
  }

  void delete(DistfsPath path) throws IOException {
    change(
        path,
        false,
        entry -> {
          if (entry.name() == null && path.endsWith("..")) {
            throw new DirectoryNotEmptyException(path.toString());
          }
          try {
            remove(entry);
          } catch (FsException e) {
            if (e.errno() == Errno.ENOTEMPTY) {
              throw Failures.causedBy(e, new DirectoryNotEmptyException(path.toString()));
            }
            throw e;
          }
        });
  }

  void remove(Entry entry) {
    boolean isDirectory = entry.existing().type() == FileType.DIRECTORY;
    FileName name = entry.ownName();
    permissions.requireRemoval(entry);
    if (isDirectory) {
      vfs.removeDirectory(entry.parent().inode(), name, credentials(), PROCESS);
    } else {
      vfs.unlink(entry.parent().inode(), name, credentials(), PROCESS);
    }
  }

  void rename(DistfsPath source, DistfsPath target, boolean replaces) throws IOException {
    Entry _ =
        retrying(
            source,
            target,
            () -> {
              // rename(2) finds both directories before it looks at either name.
              for (DistfsPath path : List.of(source, target)) {
                Entry _ =
                    resolver.resolve(DistfsPath.cast(path.resolveSibling(".")).bytes(), false);
              }
              Entry from = resolver.resolve(source.bytes(), false);
              FileName name = from.ownName();
              if (!target.endsWith(".") && !target.endsWith("..")) {
                Attributes _ = from.existing();
              }
              Entry to = resolver.resolve(target.bytes(), false);
              FileName newName = to.ownName();
              if (requireRenamable(from, to)) {
                vfs.rename(
                    from.parent().inode(),
                    name,
                    to.parent().inode(),
                    newName,
                    replaces ? 0 : Mutation.Rename.NO_REPLACE,
                    credentials());
              }
              return to;
            });
  }

  /** In the order of rename(2). False for two names of one file, which both stay. */
  private boolean requireRenamable(Entry from, Entry to) {
    Attributes moved = from.existing();
    Attributes replaced = to.found();
    if (replaced != null && replaced.inode().equals(moved.inode())) {
      return false;
    }
    if (isBelow(to, from) || isBelow(from, to)) {
      throw new FsException(
          isBelow(to, from) ? Errno.EINVAL : Errno.ENOTEMPTY, "one path lies below the other");
    }
    permissions.requireRemoval(from);
    boolean isDirectory = moved.type() == FileType.DIRECTORY;
    if (replaced == null) {
      permissions.requireAddition(to);
    } else {
      permissions.requireRemoval(to);
      if (isDirectory != (replaced.type() == FileType.DIRECTORY)) {
        throw new FsException(
            isDirectory ? Errno.ENOTDIR : Errno.EISDIR, "only one of the two is a directory");
      }
    }
    if (isDirectory && !from.parent().inode().equals(to.parent().inode())) {
      permissions.require(moved, Permission.WRITE); // its ".." changes
    }
    return true;
  }

  private static boolean isBelow(Entry inner, Entry outer) {
    int depth = outer.realPath().size();
    return inner.realPath().size() > depth
        && inner.realPath().subList(0, depth).equals(outer.realPath());
  }

  /** The trash keeps together what a process removes from a directory after listing it. */
  Vfs.OpenDirectory openDirectory(Attributes directory) {
    permissions.require(directory, Permission.READ);
    if (directory.type() != FileType.DIRECTORY) {
      throw new FsException(Errno.ENOTDIR, "the file is not a directory");
    }
    vfs.beginListing(directory.inode(), () -> PROCESS);
    return vfs.openDirectory(directory.inode());
  }

  Path realPath(DistfsPath path, boolean followsLinks) throws IOException {
    DistfsPath real = DistfsPath.parse(fileSystem, "/");
    if (followsLinks) {
      for (FileName name : at(path, true, Tree::existingPath)) {
        real = real.resolve(DistfsPath.of(fileSystem, name.bytes()));
      }
      return real;
    }
    for (Path name : path.toAbsolutePath()) {
      // After a link, ".." does not undo the name before it.
      if (name.toString().equals("..")
          && at(real, false, Entry::existing).type() != FileType.SYMLINK
          && !real.endsWith("..")) {
        real = DistfsPath.cast(Objects.requireNonNullElse(real.getParent(), real));
      } else if (!name.toString().equals(".")) {
        real = real.resolve(name);
      }
    }
    Attributes _ = at(real, false, Entry::existing);
    return real;
  }

  private static List<FileName> existingPath(Entry entry) {
    Attributes _ = entry.existing();
    return entry.realPath();
  }
}
