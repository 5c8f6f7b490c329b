package io.distfs.client.backup;

import io.distfs.client.backup.ObjectName.Kind;
import io.distfs.shared.id.ClusterId;
import io.distfs.shared.store.BackupId;
import io.distfs.shared.store.ObjectRequest;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.ObjIntConsumer;

/** The backups of one cluster in a store. Thread-safe. */
record Repository(BackupStore store, ClusterId cluster) {
  String path(Kind kind, ObjectName name) {
    return kind.directory(cluster) + name;
  }

  void list(Kind kind, ObjIntConsumer<ObjectName> visitor) {
    String directory = kind.directory(cluster);
    store.list(
        directory,
        (path, bytes) -> {
          ObjectName name = ObjectName.parse(path.substring(directory.length()));
          if (name != null) {
            visitor.accept(name, bytes);
          }
        });
  }

  /** The backups with a listed head, and whether the complete one is listed. */
  SortedMap<BackupId, Boolean> heads() {
    SortedMap<BackupId, Boolean> heads = new TreeMap<>();
    list(
        Kind.HEADS,
        (name, _) ->
            heads.merge(
                name.backup(),
                name.equals(ObjectName.completeHead(name.backup())),
                Boolean::logicalOr));
    return heads;
  }

  /** Empty if it is missing, or the key does not open it. */
  Optional<Head> head(ObjectName name) {
    return read(Kind.HEADS, name).map(bytes -> BackupFormat.decodeHead(name.backup(), bytes));
  }

  /** Also if it is damaged. */
  boolean has(Kind kind, ObjectName name) {
    return store.read(path(kind, name)).finding() != ObjectRequest.Finding.MISSING;
  }

  /** Empty if it is missing or damaged. */
  Optional<List<Item>> tree(ObjectName name) {
    return read(Kind.TREES, name).map(BackupFormat::decodeTree);
  }

  private Optional<ByteBuffer> read(Kind kind, ObjectName name) {
    return Optional.of(store.read(path(kind, name)))
        .filter(BackupStore.Content::isIntact)
        .map(content -> content.bytes().asBuffer());
  }

  void write(Kind kind, ObjectName name, ByteBuffer content) {
    store.write(path(kind, name), content);
  }

  void delete(Kind kind, ObjectName name) {
    store.delete(path(kind, name));
  }
}
