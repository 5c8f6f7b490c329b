package io.distfs.cli.place;

import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.fs.FileName;
import io.distfs.shared.libc.LibC;
import io.distfs.shared.message.Answer;
import io.distfs.shared.message.TrashEntry;
import io.distfs.shared.wire.ServiceAttribute;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The part of the trash that came from one mount's tree, as this user may see it.
 *
 * @param point where that tree is mounted
 * @param wanted the path below it that was asked for, which need not exist
 */
public record MountedTrash(Path point, List<FileName> wanted) {
  /**
   * One removal.
   *
   * @param path its former path, below the mount point
   * @param holder the directory of the trash that has it
   * @param removal that of the outermost tree that it lies in, or its own
   */
  public record Item(
      List<FileName> path, long holder, TrashEntry entry, TrashEntry.Removal removal) {
    /** Oldest first. */
    public static final Comparator<Item> ORDER =
        Comparator.comparingLong(item -> item.removal.sequence());

    /** The number that tells it from other versions of its path. */
    public long id() {
      return entry.stored().inode().value();
    }
  }

  /** A directory that is being read. */
  private record Open(
      long directory, List<FileName> path, TrashEntry.@Nullable Removal tree, long cookie) {}

  /** For a path on a DistFS mount, of which only the beginning has to exist. */
  public static MountedTrash of(Path given) throws IOException {
    Path absolute = given.toAbsolutePath().normalize();
    Path existing = absolute;
    while (existing.getParent() != null && !Files.isDirectory(existing)) {
      existing = existing.getParent();
    }
    Path path = existing.toRealPath().resolve(existing.relativize(absolute));
    Path point =
        Mounts.read()
            .holding(path)
            .orElseThrow(() -> new IOException(given + " is not on a DistFS mount"))
            .point();
    return new MountedTrash(
        point,
        IntStream.range(point.getNameCount(), path.getNameCount())
            .mapToObj(index -> FileName.of(LibC.bytes(path.getName(index).toString())))
            .toList());
  }

  /** The state of the whole trash. */
  public Answer.Trash state() {
    return page(0, 0);
  }

  /**
   * Visits the files and trees that were removed at or below the wanted path, and the directories
   * that collect single removals from exactly there.
   */
  public void forEach(Consumer<Item> visitor) {
    ArrayDeque<Open> open = new ArrayDeque<>(List.of(new Open(0, List.of(), null, 0)));
    while (!open.isEmpty()) {
      Open at = open.pop();
      Answer.Trash page;
      try {
        page = page(at.directory, at.cookie);
      } catch (FsException e) {
        if (at.directory == 0 || (e.errno() != Errno.EACCES && e.errno() != Errno.ESTALE)) {
          throw e;
        }
        continue; // restored or purged meanwhile, or the user's own but closed
      }
      if (page.cookie() != 0) {
        open.push(new Open(at.directory, at.path, at.tree, page.cookie()));
      }
      page.entries().forEach(entry -> visit(at, entry, visitor, open::push));
    }
  }

  private void visit(Open at, TrashEntry entry, Consumer<Item> visitor, Consumer<Open> enter) {
    long inode = entry.stored().inode().value();
    if (at.directory == 0) { // these stand for the mount point itself
      if (entry.kind() == TrashEntry.Kind.PATH) {
        enter.accept(new Open(inode, List.of(), null, 0));
      }
      return;
    }
    FileName name = at.tree == null ? entry.removal().formerName() : entry.stored().name();
    int depth = at.path.size();
    if (depth < wanted.size() && !name.equals(wanted.get(depth))) {
      return;
    }
    List<FileName> path = Stream.concat(at.path.stream(), Stream.of(name)).toList();
    TrashEntry.Removal removal = at.tree == null ? entry.removal() : at.tree;
    boolean isPath = entry.kind() == TrashEntry.Kind.PATH;
    if (isPath ? path.size() == wanted.size() : path.size() >= wanted.size()) {
      visitor.accept(new Item(path, at.directory, entry, removal));
    }
    if (isPath || (entry.kind() != TrashEntry.Kind.FILE && path.size() < wanted.size())) {
      enter.accept(new Open(inode, path, isPath ? null : removal, 0));
    }
  }

  private Answer.Trash page(long directory, long cookie) {
    return (Answer.Trash) MountServices.get(point, ServiceAttribute.TRASH.with(directory, cookie));
  }

  /** Moves an item to a path below the mount point, whose directory must exist. */
  public void restore(Item item, List<FileName> target) {
    MountServices.set(
        point,
        ServiceAttribute.RESTORE.with(item.holder, item.entry.stored().cookie(), item.id()),
        joined(target));
  }

  /** Asks for the purge of what was removed at or below a directory; EBUSY during another. */
  public static void empty(Path directory, Duration olderThan) {
    MountServices.set(directory, ServiceAttribute.EMPTY.with(olderThan.toSeconds()), new byte[0]);
  }

  /** A path below the mount point as an absolute one, for people and JSON. */
  public String text(List<FileName> path) {
    return point + (path.isEmpty() ? "" : "/" + new String(joined(path), StandardCharsets.UTF_8));
  }

  private static byte[] joined(List<FileName> path) {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    for (FileName name : path) {
      if (bytes.size() > 0) {
        bytes.write('/');
      }
      bytes.writeBytes(name.bytes());
    }
    return bytes.toByteArray();
  }
}
