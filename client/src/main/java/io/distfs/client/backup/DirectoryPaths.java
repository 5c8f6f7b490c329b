package io.distfs.client.backup;

import io.distfs.shared.fs.ByteString;
import io.distfs.shared.inspect.Printable;
import java.util.ArrayDeque;
import java.util.Deque;

/** The directories of a tree, to name a file in a message. Not thread-safe. */
final class DirectoryPaths implements AutoCloseable {
  private final Spool<Item.Link> links = Spool.of(Item.Link.class);
  private final DiskMap positions = new DiskMap();

  void add(Item.Link directory) {
    positions.put(DiskMap.Key.of(directory.inode()), links.end());
    links.add(directory);
  }

  /** In the order of addition, including those added meanwhile. */
  Iterable<Item.Link> all() {
    return links;
  }

  /** Stands for a directory whose own record is lost. */
  static String substitute(long inode) {
    return "lost+found." + inode;
  }

  /** Relative to the root, and printable. */
  String of(Item.Link entry) {
    Deque<String> names = new ArrayDeque<>();
    for (Item.Link at = entry; at.parent() != Item.NO_PARENT; ) {
      names.push(Printable.of(ByteString.wrap(at.name().bytes())));
      long position = positions.get(DiskMap.Key.of(at.parent()));
      if (position == DiskMap.ABSENT) {
        names.push(substitute(at.parent()));
        break;
      }
      at = links.from(position).next();
    }
    return names.isEmpty() ? "." : String.join("/", names);
  }

  @Override
  public void close() {
    links.close();
    positions.close();
  }
}
