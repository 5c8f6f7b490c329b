package io.distfs.client.backup;

import io.distfs.client.vfs.Vfs;
import io.distfs.shared.fs.Attributes;
import io.distfs.shared.fs.FileType;
import io.distfs.shared.id.InodeId;
import java.util.function.Predicate;

/**
 * Tells which data an interrupted restore has written already. Not thread-safe, but for its
 * predicates.
 */
final class Leftovers implements AutoCloseable {
  private final TargetFiles target;
  private final InodeId top;

  /** From the backup's inode numbers to the directories that exist. */
  private final DiskMap directories = new DiskMap();

  Leftovers(TargetFiles target, InodeId top) {
    this.target = target;
    this.top = top;
    directories.put(DiskMap.Key.of(Item.TOP), top.value());
  }

  /** A file gets its mtime only after its data is durable. */
  static boolean isFinished(Attributes found, Item.Node file) {
    return found.size() == file.stat().size() && found.times().mtime().equals(file.stat().mtime());
  }

  /** See {@link TreeSink#expect}. */
  Predicate<Item.Chunk> expect(Item.Node node) {
    long parent = directories.get(DiskMap.Key.of(node.link().parent()));
    if (node.link().parent() == Item.NO_PARENT) {
      directories.put(DiskMap.Key.of(node.inode()), top.value());
    } else if (parent != DiskMap.ABSENT && node.type() == FileType.REGULAR) {
      return chunk -> has(new InodeId(parent), node, chunk);
    } else if (parent != DiskMap.ABSENT && node.type() == FileType.DIRECTORY) {
      Attributes found = target.find(new InodeId(parent), node.link().name());
      if (found != null && found.type() == FileType.DIRECTORY) {
        directories.put(DiskMap.Key.of(node.inode()), found.inode().value());
      }
    }
    return _ -> false;
  }

  /** An unfinished file may have any of its chunks, so each is compared. */
  private boolean has(InodeId parent, Item.Node file, Item.Chunk chunk) {
    Attributes found = target.find(parent, file.link().name());
    if (found == null
        || found.type() != FileType.REGULAR
        || found.size() < chunk.offset() + chunk.length()) {
      return false;
    }
    if (isFinished(found, file)) {
      return true;
    }
    Vfs.OpenFile open = target.client().open(found.inode(), false);
    try {
      return new SourceFiles(target.client())
          .read(open, new SourceFiles.Run(chunk.offset(), chunk.length()))
          .sha256()
          .equals(chunk.sha256());
    } finally {
      target.client().vfs().release(open);
    }
  }

  @Override
  public void close() {
    directories.close();
  }
}
