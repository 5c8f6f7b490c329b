package io.distfs.client.rescue;

import io.distfs.shared.error.Reasons;
import io.distfs.shared.file.DurableFile;
import io.distfs.shared.fs.FileName;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.libc.Accounts;
import java.io.IOException;
import java.net.URI;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The rescued files of one owner, each as a sparse file. It holds no symlink, and no other user can
 * enter it before {@link #handOver}, so paths in it are safe to follow. Not thread-safe.
 *
 * <pre>
 *   complete/PATH                   all bytes of the file
 *   partial/PATH                    some bytes: copying it back would destroy the others
 *   unplaced/complete/INODE-NAME    the file was removed, or its path is unknown, taken or too long
 *   unplaced/partial/INODE-NAME
 * </pre>
 */
final class RescueTree {
  static final FileAttribute<Set<PosixFilePermission>> PRIVATE_DIRECTORY =
      PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------"));

  private static final Logger LOG = LoggerFactory.getLogger(RescueTree.class);
  private static final FileAttribute<Set<PosixFilePermission>> PRIVATE_FILE =
      PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------"));

  /** Leaves a quarter of PATH_MAX for the rescue directory, or for the mount point. */
  private static final int PATH_BYTES_MAX = 3072;

  private static final int NAME_CHARS_MAX = 200;

  private final Path root;

  /** The root first. */
  private final Set<Path> directories = new LinkedHashSet<>();

  private final List<Path> files = new ArrayList<>();

  /**
   * A file in the tree.
   *
   * @param printable its path from the root, for the manifest
   */
  record Saved(Path file, String printable) {}

  /** In a new directory of mode 0700. */
  RescueTree(Path root) {
    this.root = root;
    directories.add(root);
  }

  Path root() {
    return root;
  }

  /** A name that is unique in a loss, in characters that every locale and filesystem accepts. */
  static String flatName(Loss loss, InodeId inode) {
    String path = loss.path(inode);
    int from = Math.max(path.lastIndexOf('/') + 1, path.length() - NAME_CHARS_MAX);
    return inode.value() + "-" + path.substring(from).replaceAll("[^A-Za-z0-9._-]", "_");
  }

  /** Saves and fsyncs those of the files that fit, and logs the others. */
  Map<InodeId, Saved> save(Loss loss, List<InodeId> inodes) throws IOException {
    Map<InodeId, Saved> all = new LinkedHashMap<>();
    for (InodeId inode : inodes) {
      Saved saved = null;
      try {
        saved = place(loss, inode);
        try (FileChannel file =
            FileChannel.open(saved.file, StandardOpenOption.WRITE, LinkOption.NOFOLLOW_LINKS)) {
          loss.content(inode).writeTo(file);
        }
        all.put(inode, saved);
        files.add(saved.file);
      } catch (IOException e) {
        LOG.error("cannot rescue {} to {}: {}", loss.path(inode), root, Reasons.of(e));
        if (saved != null) {
          Files.delete(saved.file); // smaller files may still fit
        }
      }
    }
    for (Path path : all()) { // afterwards, so that they share journal commits
      DurableFile.force(path);
    }
    return all;
  }

  /** Writes a durable file into the root, which makes the root durable too. */
  void write(String name, String text) throws IOException {
    Path file = root.resolve(name);
    DurableFile.replace(file, text.getBytes(StandardCharsets.UTF_8));
    DurableFile.forceName(root);
    files.add(file);
  }

  /** Gives the tree to a user, its root last. After a failure it stays private to the daemon's. */
  void handOver(int owner) {
    try {
      if (owner != Accounts.own()) {
        for (Path path : all().reversed()) {
          Files.setAttribute(path, "unix:uid", owner, LinkOption.NOFOLLOW_LINKS);
        }
      }
    } catch (IOException e) {
      LOG.warn("only root can read {}: {}", root, Reasons.of(e));
    }
  }

  private List<Path> all() {
    return Stream.concat(directories.stream(), files.stream()).toList();
  }

  private Saved place(Loss loss, InodeId inode) throws IOException {
    FileName kind = FileName.of(loss.content(inode).isComplete() ? "complete" : "partial");
    List<FileName> path = loss.place(inode);
    if (path != null && path.stream().mapToInt(name -> name.length() + 1).sum() <= PATH_BYTES_MAX) {
      try {
        return create(Stream.concat(Stream.of(kind), path.stream()).toList());
      } catch (IOException e) {
        LOG.warn("cannot rescue {} under its path: {}", loss.path(inode), Reasons.of(e));
      }
    }
    return create(List.of(FileName.of("unplaced"), kind, FileName.of(flatName(loss, inode))));
  }

  private Saved create(List<FileName> names) throws IOException {
    Path directory = root;
    for (FileName name : names.subList(0, names.size() - 1)) {
      directory = directory.resolve(local(name));
      if (!directories.contains(directory)) {
        directories.add(Files.createDirectory(directory, PRIVATE_DIRECTORY));
      }
    }
    return new Saved(
        Files.createFile(directory.resolve(local(names.getLast())), PRIVATE_FILE),
        names.stream().map(FileName::toString).collect(Collectors.joining("/")));
  }

  /** A string would pass through the locale's charset. The escapes of a URI give any bytes. */
  private static Path local(FileName name) {
    String escaped = HexFormat.of().withPrefix("%").formatHex(name.bytes());
    return Path.of(URI.create("file:///" + escaped)).getName(0);
  }
}
