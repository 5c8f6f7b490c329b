package io.distfs.client.backup;

import io.distfs.shared.fs.ByteString;
import io.distfs.shared.fs.FileName;
import io.distfs.shared.inspect.Printable;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.stream.Collectors;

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

  /** The entry that was added for an inode. */
  Item.Link linkOf(long inode) {
    return links.from(positions.get(DiskMap.Key.of(inode))).next();
  }

  /** Relative to the root, and printable. */
  String of(Item.Link entry) {
    List<FileName> names = names(entry);
    return names.isEmpty()
        ? "."
        : names.stream()
            .map(name -> Printable.of(ByteString.wrap(name.bytes())))
            .collect(Collectors.joining("/"));
  }

  /** From the root. */
  private List<FileName> names(Item.Link entry) {
    Deque<FileName> names = new ArrayDeque<>();
    for (Item.Link at = entry; at.parent() != Item.NO_PARENT; ) {
      names.push(at.name());
      if (at.parent() == Item.TOP) {
        break;
      }
      if (!positions.contains(DiskMap.Key.of(at.parent()))) {
        names.push(FileName.of(substitute(at.parent())));
        break;
      }
      at = linkOf(at.parent());
    }
    return List.copyOf(names);
  }

  @Override
  public void close() {
    links.close();
    positions.close();
  }
}
