package io.distfs.client.backup;

import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.error.Reasons;
import io.distfs.shared.fs.ByteString;
import io.distfs.shared.fs.FileName;
import io.distfs.shared.fs.FileType;
import io.distfs.shared.inspect.Printable;
import io.distfs.shared.libc.InodeHandle;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Writes a tree into a local directory. It only creates entries, by {@link InodeHandle}s, so no
 * backup and no content of the directory leads it elsewhere. Directories stay private until the
 * end. Not thread-safe.
 */
final class LocalTree implements TreeSink, AutoCloseable {
  private static final int SET_ID = 06000;

  /** An entry that fails with these stops no other. */
  private static final Set<Errno> OF_ONE_ENTRY =
      Set.of(
          Errno.EPERM,
          Errno.EOPNOTSUPP,
          Errno.EINVAL,
          Errno.ENAMETOOLONG,
          Errno.EMLINK,
          Errno.EFBIG,
          Errno.EEXIST,
          Errno.ENOENT,
          Errno.ENOTDIR);

  private final Path path;
  private final BackupListener listener;
  private final InodeHandle top;
  private final LocalDirectories opened;
  private final boolean wasEmpty;

  /** Directories, and the first names of files with several. */
  private final DirectoryPaths paths = new DirectoryPaths();

  /** The inodes among those that were created. */
  private final DiskMap created = new DiskMap();

  private final Spool<Item.Node> directories = Spool.of(Item.Node.class);
  private final DiskMap directoryPositions = new DiskMap();
  private final DiskMap known = new DiskMap();
  private final Set<String> noticed = new HashSet<>();

  /** Checked already; the entries of a directory follow each other. */
  private long lastParent = Item.TOP;

  private Totals omitted = Totals.NONE;
  private @Nullable Writing writing;

  private record Writing(Item.Node node, InodeHandle handle) {}

  LocalTree(Path path, BackupListener listener) {
    this.path = path;
    this.listener = listener;
    try (Stream<Path> entries =
        Files.list(Files.isDirectory(path) ? path : Files.createDirectories(path))) {
      wasEmpty = entries.findAny().isEmpty();
    } catch (IOException e) {
      throw new FsException(
          Errno.EIO,
          "cannot use " + Printable.of(path.toString()) + " as a directory: " + Reasons.of(e),
          e);
    }
    top = InodeHandle.ofDirectory(path);
    opened = new LocalDirectories(top, paths);
  }

  @Override
  public void node(Item.Node node) {
    boolean isDirectory = node.type() == FileType.DIRECTORY;
    boolean isRoot = node.link().parent() == Item.NO_PARENT;
    boolean isMade = isRoot || attempt(node, () -> make(node));
    if (isDirectory || node.stat().links() > 1) {
      var key = DiskMap.Key.of(node.inode());
      if (known.contains(key)) {
        throw new FsException(Errno.EBADMSG, "the backup has inode " + node.inode() + " twice");
      }
      known.put(key, 0);
      paths.add(node.link());
      if (isMade) {
        created.put(key, 0);
      }
    }
    if (isDirectory && isMade) {
      opened.add(node.link());
    }
    if (isDirectory && isMade && (wasEmpty || !isRoot)) {
      directoryPositions.put(DiskMap.Key.of(node.inode()), directories.end());
      directories.add(node);
    }
  }

  private void make(Item.Node node) {
    InodeHandle directory = parentOf(node.link());
    byte[] name = node.link().name().bytes();
    switch (node.type()) {
      case DIRECTORY -> directory.makeDirectory(name);
      case REGULAR -> writing = new Writing(node, directory.createFile(name));
      case SYMLINK -> directory.makeSymlink(name, node.target().toByteArray());
      case FIFO, SOCKET, CHARACTER_DEVICE, BLOCK_DEVICE ->
          directory.makeNode(name, node.type().modeBits(), node.stat().rdev());
    }
    if (node.type() != FileType.DIRECTORY && node.type() != FileType.REGULAR) {
      try (InodeHandle made = directory.open(name)) {
        setAttributes(made, node);
      }
    }
  }

  @Override
  public void data(Item.Node file, long offset, ByteString bytes) {
    Writing open = writing;
    if (open != null && !attempt(file, () -> open.handle.write(offset, bytes.toByteArray()))) {
      discard();
    }
  }

  @Override
  public void end(Item.Node file, boolean isWhole) {
    Writing open = writing;
    if (open != null && isWhole && attempt(file, () -> open.handle.truncate(file.stat().size()))) {
      setAttributes(open.handle, file);
      writing = null;
      open.handle.close();
    } else {
      discard();
    }
  }

  /** So that no part of a file passes for all of it. */
  private void discard() {
    Writing open = writing;
    writing = null;
    if (open != null) {
      try (InodeHandle _ = open.handle) {
        parentOf(open.node.link()).unlink(open.node.link().name().bytes());
      }
    }
  }

  @Override
  public void link(Item.Link link) {
    Item.Link first = paths.linkOf(link.inode());
    boolean _ =
        attempt(
            link,
            Totals.NONE.plusFile(0),
            () -> {
              requireCreated(link.inode(), "its other name was not created");
              try (InodeHandle directory = parentOf(first).open(new byte[] {'.'})) {
                parentOf(link).link(link.name().bytes(), directory, first.name().bytes());
              }
            });
  }

  private boolean attempt(Item.Node node, Runnable step) {
    return attempt(node.link(), Totals.NONE.plus(node), step);
  }

  private boolean attempt(Item.Link entry, Totals size, Runnable step) {
    try {
      step.run();
      return true;
    } catch (FsException e) {
      if (!OF_ONE_ENTRY.contains(e.errno())) {
        throw new FsException(
            e.errno(),
            "cannot write %s in %s: %s"
                .formatted(paths.of(entry), Printable.of(path.toString()), e.detail()),
            e);
      }
      omitted = new Totals(omitted.files() + size.files(), omitted.bytes() + size.bytes());
      listener.omitted(paths.of(entry), e.detail());
      return false;
    }
  }

  private void requireCreated(long inode, String cause) {
    if (!created.contains(DiskMap.Key.of(inode))) {
      throw new FsException(Errno.ENOENT, cause);
    }
  }

  private InodeHandle parentOf(Item.Link entry) {
    long parent = entry.parent();
    if (parent != Item.TOP && parent != lastParent) {
      var key = DiskMap.Key.of(parent);
      if (!known.contains(key)) { // it was in a damaged tree object
        var substitute =
            new Item.Link(Item.TOP, FileName.of(DirectoryPaths.substitute(parent)), parent);
        top.makeDirectory(substitute.name().bytes());
        known.put(key, 0);
        created.put(key, 0);
        paths.add(substitute);
        opened.add(substitute);
      }
      requireCreated(parent, "its directory was not created");
      lastParent = parent;
    }
    return opened.open(parent);
  }

  /** The owner comes first, since a change of it removes set-ID bits and capabilities. */
  private void setAttributes(InodeHandle inode, Item.Node node) {
    Item.Stat stat = node.stat();
    boolean isOwned = keep("owners", () -> inode.setOwner(stat.uid(), stat.gid()));
    node.xattrs()
        .forEach(
            (name, value) -> {
              boolean _ =
                  keep(
                      "xattrs or ACLs",
                      () -> inode.setXattr(name.toByteArray(), value.toByteArray()));
            });
    if (node.type() != FileType.SYMLINK) {
      boolean _ =
          keep(
              "permissions",
              () -> inode.setPermissions(stat.mode() & ~FileType.MASK & ~(isOwned ? 0 : SET_ID)));
    }
    boolean _ =
        keep(
            "times",
            () ->
                inode.setTimes(
                    stat.atime().seconds(),
                    stat.atime().nanos(),
                    stat.mtime().seconds(),
                    stat.mtime().nanos()));
  }

  /** The data matters most, whatever the user or the filesystem cannot do. */
  private boolean keep(String what, Runnable setting) {
    try {
      setting.run();
      return true;
    } catch (FsException e) {
      if (noticed.add(what)) {
        listener.notice("some " + what + " are not kept: " + e.detail());
      }
      return false;
    }
  }

  /**
   * Opens the directories to their users, innermost first. Returns what was written of the intact
   * files.
   */
  Totals finish(Totals intact) {
    opened.innermostFirst(
        inode -> {
          long position = directoryPositions.get(DiskMap.Key.of(inode));
          if (position != DiskMap.ABSENT) {
            Item.Node node = directories.from(position).next();
            boolean _ = attempt(node, () -> setAttributes(opened.openForLastTime(inode), node));
          }
        });
    top.syncFilesystem();
    return new Totals(
        Math.max(0, intact.files() - omitted.files()),
        Math.max(0, intact.bytes() - omitted.bytes()));
  }

  @Override
  public void close() {
    try (top;
        opened;
        paths;
        created;
        directories;
        directoryPositions;
        known) {
      discard();
    }
  }
}
