package io.distfs.server.disk;

import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.file.DurableFile;
import io.distfs.shared.json.JsonFile;
import io.distfs.shared.runtime.Scheduler;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.nio.file.attribute.UserPrincipal;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * What lies in a disk's directory. Every method may wait for that disk.
 *
 * <pre>
 * disk.json    which disk of which server this is
 * blocks/      the block files; one level down, so that none can be created in a bare mount point
 * blocks.txt   which block files there must be
 * former-N/    what an unrelated server left, moved aside by join
 * </pre>
 */
record DiskDirectory(Path root) {
  private static final int FORMAT_VERSION = 1;
  private static final Pattern IGNORED =
      Pattern.compile("lost\\+found|former-\\d+|disk\\.json\\.new");

  /**
   * The contents of {@code disk.json}; {@code server} is the UUID of the owner's data directory.
   */
  record Label(int formatVersion, UUID server, UUID disk) {}

  Path labelFile() {
    return root.resolve("disk.json");
  }

  Path blocks() {
    return root.resolve("blocks");
  }

  Path blockRecord() {
    return root.resolve("blocks.txt");
  }

  /** Null only if it is certain that there is none. */
  @Nullable Label label() {
    if (Files.notExists(labelFile())) {
      return null;
    }
    Label label = JsonFile.read(labelFile(), Label.class);
    if (label.formatVersion() != FORMAT_VERSION) {
      throw new FsException(
          Errno.EPROTO,
          "%s has format %d, this program reads %d"
              .formatted(labelFile(), label.formatVersion(), FORMAT_VERSION));
    }
    return label;
  }

  void requireEmpty() throws IOException {
    try (Stream<Path> entries = Files.list(root)) {
      Optional<Path> other =
          entries
              .filter(entry -> !IGNORED.matcher(entry.getFileName().toString()).matches())
              .findFirst();
      if (other.isPresent()) {
        throw new FsException(
            Errno.EINVAL, "a new disk must be an empty directory, but " + other.get() + " exists");
      }
    }
  }

  void requireWritable() {
    if (!Files.isDirectory(root)) {
      throw new FsException(Errno.ENOENT, "there is no such directory; create it");
    }
    if (!Files.isWritable(root)) {
      throw new FsException(
          Errno.EROFS,
          "the server cannot write there; check the owner and, under systemd, ReadWritePaths= in "
              + DiskSetup.DROP_IN
              + " ('distfs-server init' sets both)");
    }
  }

  /** Makes an empty directory a disk of that server. */
  Label format(UUID server) throws IOException {
    requireWritable();
    requireEmpty();
    Label label = new Label(FORMAT_VERSION, server, Scheduler.current().randomUuid());
    JsonFile.write(labelFile(), label);
    return label;
  }

  /** Makes it a disk of another server. The block files keep the disk's UUID. */
  void relabel(Label label, UUID server) throws IOException {
    requireWritable();
    JsonFile.write(labelFile(), new Label(FORMAT_VERSION, server, label.disk()));
  }

  /** Changes the owner of what a server uses here, without following links. */
  void giveTo(UserPrincipal owner) throws IOException {
    List<Path> files = new ArrayList<>(List.of(root.toRealPath(), labelFile(), blockRecord()));
    if (Files.exists(blocks())) {
      try (Stream<Path> tree = Files.walk(blocks(), 1)) {
        tree.forEach(files::add);
      }
    }
    for (Path file : files) {
      if (Files.exists(file) && !Files.getOwner(file, LinkOption.NOFOLLOW_LINKS).equals(owner)) {
        Files.setAttribute(file, "posix:owner", owner, LinkOption.NOFOLLOW_LINKS);
      }
    }
  }

  /** Creates {@code blocks/} if need be; private, since it holds every user's data. */
  void createBlocks() throws IOException {
    if (Files.notExists(blocks())) {
      Files.createDirectory(
          blocks(),
          PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
      DurableFile.force(root);
    }
  }

  boolean sharesFilesystemWith(Path other) throws IOException {
    return Files.getAttribute(root, "unix:dev").equals(Files.getAttribute(other, "unix:dev"));
  }

  /**
   * Equal for directories that draw on the same free space. The subvolumes of one btrfs have
   * different device numbers, but one source in the mount table.
   */
  Object filesystem() throws IOException {
    FileStore store = Files.getFileStore(root);
    return store.type().equals("btrfs") ? store.name() : Files.getAttribute(root, "unix:dev");
  }

  /** The highest directory of its path that lies on the same filesystem. */
  Path mountPoint() throws IOException {
    Path top = root;
    for (Path above = root.getParent();
        above != null && sharesFilesystemWith(above);
        above = above.getParent()) {
      top = above;
    }
    return top;
  }

  /** Moves the contents into a subdirectory, and returns that. EBUSY if a server uses them. */
  Path setAside() throws IOException {
    requireUnused();
    int number = 1;
    while (Files.exists(new DiskDirectory(root.resolve("former-" + number)).labelFile())) {
      number++;
    }
    Path former = Files.createDirectories(root.resolve("former-" + number));
    for (Path part : List.of(blocks(), blockRecord(), labelFile())) {
      if (Files.exists(part)) {
        Files.move(part, former.resolve(part.getFileName()));
      }
    }
    DurableFile.force(root);
    return former;
  }

  private void requireUnused() throws IOException {
    Path lock = blocks().resolve("LOCK");
    if (Files.exists(lock)) {
      try (FileChannel channel = FileChannel.open(lock, StandardOpenOption.WRITE)) {
        if (channel.tryLock() == null) {
          throw new FsException(
              Errno.EBUSY, "disk " + root + " is in use by another server; remove it from 'disks'");
        }
      }
    }
  }
}
