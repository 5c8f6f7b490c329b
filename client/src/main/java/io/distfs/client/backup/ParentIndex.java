package io.distfs.client.backup;

import io.distfs.client.backup.ObjectName.Kind;
import io.distfs.shared.fs.ByteString;
import io.distfs.shared.fs.FileType;
import io.distfs.shared.store.BackupId;
import io.distfs.shared.store.BackupRecord;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * What a new backup can take from earlier ones: files by inode, and chunks by hash. It holds only
 * chunks whose object is listed with its full length, and is not marked as damaged. Not
 * thread-safe.
 */
final class ParentIndex implements AutoCloseable {
  private final Spool<Item> items = Spool.of(Item.class);
  private final DiskMap objects = new DiskMap();
  private final DiskMap files = new DiskMap();
  private final DiskMap chunks = new DiskMap();

  /** The file being loaded; absent once one of its chunks is. */
  private long filePosition = DiskMap.ABSENT;

  private long fileInode;
  private boolean isDamaged;
  private boolean isDistrusted;

  /**
   * Later backups override earlier ones.
   *
   * @param damaged the backups that were found damaged
   */
  void load(
      Repository repository,
      List<BackupRecord> parents,
      Set<BackupId> damaged,
      BackupListener listener) {
    if (!parents.isEmpty()) {
      repository.list(Kind.CHUNKS, (name, bytes) -> objects.put(name.key(), Math.max(0, bytes)));
      repository.list(Kind.DAMAGED, (name, _) -> objects.put(name.key(), 0));
    }
    for (BackupRecord parent : parents) {
      isDamaged = false;
      repository.forEachTree(
          parent.id(),
          parent.trees(),
          (_, found) -> found.ifPresentOrElse(tree -> tree.forEach(this::add), this::skipFile));
      if (isDamaged) {
        listener.notice(
            "objects of backup "
                + parent.id()
                + " are missing or damaged; their data is uploaded again");
      } else if (damaged.contains(parent.id())) { // its markers could not be written
        isDistrusted = true;
        listener.notice("backup " + parent.id() + " is damaged; all data is uploaded again");
      }
    }
  }

  private void add(Item item) {
    switch (item) {
      case Item.Node node when node.type() == FileType.REGULAR -> {
        filePosition = items.end();
        fileInode = node.inode();
        items.add(new Item.Node(node.link(), node.stat(), node.target(), Map.of(), Map.of()));
      }
      case Item.Chunk chunk
          when objects.get(chunk.range().object().key()) == chunk.range().objectBytes() -> {
        chunks.put(DiskMap.Key.ofHash(chunk.sha256()), items.end());
        items.add(chunk);
      }
      case Item.Chunk chunk when chunk.isUnreadable() -> filePosition = DiskMap.ABSENT;
      case Item.Chunk _ -> skipFile();
      case Item.End end when filePosition != DiskMap.ABSENT -> {
        items.add(end);
        files.put(DiskMap.Key.of(fileInode), filePosition);
      }
      case Item.Node _, Item.Link _, Item.End _ -> {}
    }
  }

  private void skipFile() {
    filePosition = DiskMap.ABSENT;
    isDamaged = true;
  }

  /** The chunks of an unchanged file, up to an {@link Item.End}; null if it has to be read. */
  @Nullable Iterator<Item> unchanged(long inode, Item.Stat stat) {
    long position = files.get(DiskMap.Key.of(inode));
    if (position == DiskMap.ABSENT || isDistrusted) {
      return null;
    }
    Iterator<Item> file = items.from(position);
    return ((Item.Node) file.next()).stat().hasContentOf(stat) ? file : null;
  }

  /** Where this data is stored already, or null. */
  Item.@Nullable Range find(ByteString sha256) {
    long position = chunks.get(DiskMap.Key.ofHash(sha256));
    return position != DiskMap.ABSENT
            && !isDistrusted
            && items.from(position).next() instanceof Item.Chunk chunk
            && chunk.sha256().equals(sha256)
        ? chunk.range()
        : null;
  }

  @Override
  public void close() {
    items.close();
    objects.close();
    files.close();
    chunks.close();
  }
}
