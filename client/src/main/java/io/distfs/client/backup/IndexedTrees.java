package io.distfs.client.backup;

import io.distfs.client.backup.ObjectName.Kind;
import io.distfs.shared.cache.LruMap;
import io.distfs.shared.fs.ByteString;
import java.nio.ByteBuffer;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Random access to the items of a backup. It downloads only the objects that are asked for, each
 * once. Not thread-safe.
 */
final class IndexedTrees implements AutoCloseable {
  /** Hard links lead back and forth between trees. */
  private static final int DECODED_MAX = 4;

  private final Repository repository;
  private final Head head;
  private final BackupListener listener;
  private final DiskMap positions = new DiskMap();
  private final BitSet loadedShards = new BitSet();
  private final Spool<ByteString> downloads =
      new Spool<>(ItemCodec::writeBytes, ItemCodec::readBytes);
  private final DiskMap downloaded = new DiskMap();
  private final Map<Integer, List<Item>> decoded = new LruMap<>(DECODED_MAX, LruMap.Use.ACCESS);
  private final BitSet damaged = new BitSet();

  IndexedTrees(BackupCatalog.Found backup, BackupListener listener) {
    this.repository = backup.repository();
    this.head = backup.head();
    this.listener = listener;
  }

  int count() {
    return head.trees();
  }

  /** Whether a tree object that was asked for could not be read. */
  boolean hasMetDamage() {
    return !damaged.isEmpty();
  }

  Optional<PathIndex.Position> find(long key) {
    int shard = PathIndex.Shard.of(key, count());
    if (!loadedShards.get(shard)) {
      repository
          .read(Kind.INDEXES, new ObjectName(head.id(), shard))
          .map(PathIndex.Shard::decode)
          .filter(found -> found.shards() == count())
          .ifPresentOrElse(found -> found.entries().forEach(this::put), this::rebuild);
      loadedShards.set(shard);
    }
    long position = positions.get(DiskMap.Key.of(key));
    return position == DiskMap.ABSENT
        ? Optional.empty()
        : Optional.of(PathIndex.Position.of(position));
  }

  private void put(PathIndex.Entry entry) {
    positions.put(DiskMap.Key.of(entry.key()), entry.position().packed());
  }

  /** For a backup of 0.3.0, or a damaged index. */
  private void rebuild() {
    try (PathIndex index = new PathIndex(this::put)) {
      for (int tree = 0; tree < count(); tree++) {
        index.add(tree, items(tree));
      }
    }
    loadedShards.set(0, count());
  }

  /** Empty for a damaged tree object, which is reported once. */
  List<Item> items(int tree) {
    return decoded.computeIfAbsent(
        tree, _ -> bytes(tree).map(BackupFormat::decodeTree).orElse(List.of()));
  }

  boolean isDamaged(int tree) {
    return damaged.get(tree);
  }

  private Optional<ByteBuffer> bytes(int tree) {
    long position = downloaded.get(DiskMap.Key.of(tree));
    if (position != DiskMap.ABSENT) {
      return Optional.of(downloads.from(position).next().asBuffer());
    }
    if (damaged.get(tree)) {
      return Optional.empty();
    }
    var name = new ObjectName(head.id(), tree);
    Optional<ByteBuffer> bytes = repository.read(Kind.TREES, name);
    if (bytes.isPresent()) {
      downloaded.put(DiskMap.Key.of(tree), downloads.end());
      downloads.add(ByteString.copyOf(bytes.get()));
    } else {
      damaged.set(tree);
      listener.lost(repository.entriesIn(name));
    }
    return bytes;
  }

  @Override
  public void close() {
    positions.close();
    downloads.close();
    downloaded.close();
  }
}
