package io.distfs.client.path;

import static java.util.Collections.unmodifiableList;

import io.distfs.client.vfs.Vfs;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.fs.Attributes;
import io.distfs.shared.fs.ByteString;
import io.distfs.shared.fs.FileName;
import io.distfs.shared.fs.FileType;
import io.distfs.shared.fs.SnapshotInfo;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Resolves paths as path_resolution(7) describes. All begin at the root. Thread-safe; blocks. */
public final class PathResolver {
  /** MAXSYMLINKS of Linux. */
  private static final int LINKS_MAX = 40;

  private static final ByteString DOT = ByteString.of(".");
  private static final ByteString DOT_DOT = ByteString.of("..");

  private final Vfs vfs;
  private final AbsoluteLinks absoluteLinks;
  private final Consumer<Attributes> requireSearch;

  /** What the absolute target of a symbolic link means. */
  public enum AbsoluteLinks {
    /** EXDEV: on a mount it leads to another place on each machine. */
    REFUSED,
    FROM_ROOT
  }

  /**
   * Over a client.
   *
   * @param requireSearch throws unless the caller may search that directory
   */
  public PathResolver(Vfs vfs, AbsoluteLinks absoluteLinks, Consumer<Attributes> requireSearch) {
    this.vfs = vfs;
    this.absoluteLinks = absoluteLinks;
    this.requireSearch = requireSearch;
  }

  /** ENOENT and ENOTDIR for a directory on the way; ELOOP, ENAMETOOLONG. */
  public Entry resolve(ByteString path, boolean followsLast) {
    return resolve(path, followsLast, null);
  }

  /**
   * The same, without lookups and permission checks as far as the path follows an earlier one
   * through directories that have not changed. For a client with leases.
   */
  public Entry resolve(ByteString path, boolean followsLast, @Nullable Entry earlier) {
    List<Attributes> way = new ArrayList<>(List.of(vfs.getAttributes(vfs.root())));
    List<FileName> names = new ArrayList<>();
    int from = 0;
    if (earlier != null) {
      from = follow(earlier, path.toByteArray(), way);
      names.addAll(earlier.realPath().subList(0, way.size() - 1));
    }
    Deque<ByteString> left = new ArrayDeque<>(split(path.slice(from, path.length())));
    int links = 0;
    while (!left.isEmpty()) {
      ByteString step = left.removeFirst();
      Attributes here = searched(way.getLast());
      if (step.equals(DOT_DOT)) {
        climbTo(Math.max(0, names.size() - 1), way, names);
      } else if (!step.equals(DOT)) {
        FileName name = FileName.of(step.toByteArray());
        Attributes next = left.isEmpty() ? find(here, name) : vfs.lookup(here.inode(), name);
        if (next != null && next.type() == FileType.SYMLINK && (followsLast || !left.isEmpty())) {
          if (++links > LINKS_MAX) {
            throw new FsException(Errno.ELOOP, "too many symbolic links, the last is " + name);
          }
          expand(name, vfs.readLink(next.inode()), left, () -> climbTo(0, way, names));
          continue;
        }
        names.add(name);
        if (next == null || left.isEmpty()) {
          return new Entry(unmodifiableList(way), name, next, List.copyOf(names));
        }
        way.add(next);
      }
    }
    return new Entry(unmodifiableList(way), null, way.getLast(), List.copyOf(names));
  }

  /**
   * Extends the way, and returns the offset of the rest of the path. Every change of an entry, a
   * mode or an ACL gives its directory another version; only {@code .snapshots} does not.
   */
  private int follow(Entry earlier, byte[] path, List<Attributes> way) {
    int from = 0;
    for (int depth = 1; depth < earlier.way().size(); depth++) {
      FileName name = earlier.realPath().get(depth - 1);
      int start = from < path.length && path[from] == '/' ? from + 1 : from;
      int end = start + name.length();
      if (end + 1 >= path.length
          || path[end] != '/'
          || !Arrays.equals(path, start, end, name.bytes(), 0, name.length())
          || name.equals(SnapshotInfo.DIRECTORY_NAME)
          || !isUnchanged(earlier.way().get(depth - 1), way.getLast())) {
        break;
      }
      way.add(vfs.getAttributes(earlier.way().get(depth).inode()));
      from = end;
    }
    return from;
  }

  /** The version of a predicted change that was lost is used again, but not its time. */
  private static boolean isUnchanged(Attributes before, Attributes now) {
    return before.version() == now.version()
        && before.times().ctime().compareTo(now.times().ctime()) == 0;
  }

  private Attributes searched(Attributes directory) {
    if (directory.type() != FileType.DIRECTORY) {
      throw new FsException(Errno.ENOTDIR, "a name on the way is not a directory");
    }
    requireSearch.accept(directory);
    return directory;
  }

  private @Nullable Attributes find(Attributes directory, FileName name) {
    try {
      return vfs.lookup(directory.inode(), name);
    } catch (FsException e) {
      if (e.errno() != Errno.ENOENT) {
        throw e;
      }
      return null;
    }
  }

  private void expand(FileName link, ByteString target, Deque<ByteString> left, Runnable toRoot) {
    byte[] bytes = target.toByteArray();
    if (bytes[0] == '/') {
      if (absoluteLinks == AbsoluteLinks.REFUSED) {
        throw new FsException(
            Errno.EXDEV,
            "the symbolic link "
                + link
                + " leads out of the filesystem, to "
                + FileName.printable(bytes));
      }
      toRoot.run();
    }
    if (bytes[bytes.length - 1] == '/') {
      left.addFirst(DOT); // the target must be a directory
    }
    split(target).reversed().forEach(left::addFirst);
  }

  private static void climbTo(int depth, List<Attributes> way, List<FileName> names) {
    way.subList(depth + 1, way.size()).clear();
    names.subList(depth, names.size()).clear();
  }

  private static List<ByteString> split(ByteString path) {
    byte[] bytes = path.toByteArray();
    List<ByteString> names = new ArrayList<>();
    int from = 0;
    for (int at = 0; at <= bytes.length; at++) {
      if (at == bytes.length || bytes[at] == '/') {
        if (at > from) {
          names.add(path.slice(from, at));
        }
        from = at + 1;
      }
    }
    return names;
  }
}
