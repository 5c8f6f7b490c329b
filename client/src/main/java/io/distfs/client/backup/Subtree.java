package io.distfs.client.backup;

import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.fs.FileName;
import io.distfs.shared.fs.FileType;
import io.distfs.shared.inspect.Printable;
import java.util.List;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.BiPredicate;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** What lies at one path of a backup. Not thread-safe. */
final class Subtree implements AutoCloseable {
  private final IndexedTrees trees;
  private final Located top;

  /** A node under one of its names, and where it is stored under the first. */
  private record Located(Item.Node node, PathIndex.Position position) {}

  /** ENOENT if there is no such path. */
  Subtree(BackupCatalog.Found backup, BackupPath path, BackupListener listener) {
    trees = new IndexedTrees(backup, listener);
    try {
      top =
          path.readings(backup.head()).stream()
              .flatMap(names -> find(names).stream())
              .findFirst()
              .orElseThrow(() -> absent(backup.head(), path));
    } catch (RuntimeException e) {
      trees.close();
      throw e;
    }
  }

  private FsException absent(Head head, BackupPath path) {
    String quoted = "'" + Printable.of(path.text()) + "'";
    return trees.hasMetDamage()
        ? new FsException(
            Errno.EIO,
            "the intact parts of backup "
                + head.id()
                + " have no "
                + quoted
                + "; try another backup")
        : new FsException(
            Errno.ENOENT,
            "backup %s of %s has no %s; see 'distfs backup ls'"
                .formatted(head.id(), Printable.of(head.directory()), quoted));
  }

  private Optional<Located> find(List<FileName> names) {
    long key = PathIndex.ROOT_KEY;
    for (FileName name : names) {
      key = PathIndex.pathKey(key, name);
    }
    return trees
        .find(key)
        .flatMap(this::resolve)
        .filter(found -> names.isEmpty() || found.node.link().name().equals(names.getLast()));
  }

  /** Empty if a tree object that it needs is damaged. */
  private Optional<Located> resolve(PathIndex.Position at) {
    return switch (itemAt(at)) {
      case Item.Node node -> Optional.of(new Located(node, at));
      case Item.Link link ->
          trees
              .find(PathIndex.nodeKey(link.inode()))
              .flatMap(
                  first ->
                      itemAt(first) instanceof Item.Node node && node.inode() == link.inode()
                          ? Optional.of(new Located(node.as(link), first))
                          : Optional.empty());
      case null, default -> Optional.empty();
    };
  }

  private @Nullable Item itemAt(PathIndex.Position at) {
    List<Item> items = trees.items(at.tree());
    return at.item() < items.size() ? items.get(at.item()) : null;
  }

  Item.Node top() {
    return top.node;
  }

  /** Visits the entries of a directory, or the file itself. */
  void list(Consumer<Item.Node> visitor) {
    if (top.node.type() == FileType.DIRECTORY) {
      forEachChild(top.node.inode(), (_, at) -> resolve(at).map(Located::node).ifPresent(visitor));
    } else {
      visitor.accept(top.node);
    }
  }

  /** Gives its items in the order of a backup's. A single file gets the parent {@link Item#TOP}. */
  void copyTo(BackupReader reader) {
    Item.Link name = top.node.link();
    boolean isDirectory = top.node.type() == FileType.DIRECTORY;
    try (Spool<Item.Link> directories = Spool.of(Item.Link.class);
        DiskMap copied = new DiskMap()) {
      copy(
          new Located(
              top.node.as(
                  new Item.Link(
                      isDirectory ? Item.NO_PARENT : Item.TOP, name.name(), name.inode())),
              top.position),
          directories,
          reader);
      for (Item.Link directory : directories) {
        forEachChild(
            directory.inode(),
            (link, at) -> {
              var key = DiskMap.Key.of(link.inode());
              Located child = copied.contains(key) ? null : resolve(at).orElse(null);
              if (child == null) {
                reader.add(link);
                return;
              }
              if (child.node.stat().links() > 1) {
                copied.put(key, 0);
              }
              copy(child, directories, reader);
            });
      }
    }
  }

  private void copy(Located found, Spool<Item.Link> directories, BackupReader reader) {
    reader.add(found.node);
    if (found.node.type() == FileType.DIRECTORY) {
      directories.add(found.node.link());
    } else if (found.node.type() == FileType.REGULAR) {
      scan(
          new PathIndex.Position(found.position.tree(), found.position.item() + 1),
          (item, _) -> {
            if (item == null) {
              reader.breakOff();
              return false;
            }
            reader.add(item);
            return !(item instanceof Item.End);
          });
    }
  }

  /** The entries of a directory follow each other. */
  private void forEachChild(long directory, BiConsumer<Item.Link, PathIndex.Position> visitor) {
    trees
        .find(PathIndex.childrenKey(directory))
        .ifPresent(
            first ->
                scan(
                    first,
                    (item, at) -> {
                      Item.Link link =
                          switch (item) {
                            case Item.Node node -> node.link();
                            case Item.Link further -> further;
                            case null, default -> null;
                          };
                      if (link != null && link.parent() == directory) {
                        visitor.accept(link, at);
                      }
                      return link == null || link.parent() == directory;
                    }));
  }

  /** Visits items until the visitor returns false. Null stands for a damaged tree object. */
  private void scan(
      PathIndex.Position from, BiPredicate<@Nullable Item, PathIndex.Position> visitor) {
    for (int tree = from.tree(); tree < trees.count(); tree++) {
      List<Item> items = trees.items(tree);
      if (trees.isDamaged(tree) && !visitor.test(null, new PathIndex.Position(tree, 0))) {
        return;
      }
      for (int item = tree == from.tree() ? from.item() : 0; item < items.size(); item++) {
        if (!visitor.test(items.get(item), new PathIndex.Position(tree, item))) {
          return;
        }
      }
    }
  }

  @Override
  public void close() {
    trees.close();
  }
}
