package io.distfs.client.backup;

import io.distfs.client.backup.ObjectName.Kind;
import io.distfs.shared.id.ClusterId;
import io.distfs.shared.message.AwaitedMount;
import io.distfs.shared.store.BackupId;
import io.distfs.shared.store.ObjectLayout;
import io.distfs.shared.store.ObjectRequest;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.BiConsumer;
import java.util.function.ObjIntConsumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The backups of one cluster in a store. Thread-safe. */
record Repository(BackupBucket store, ClusterId cluster) {
  private static final Pattern CLUSTER =
      Pattern.compile("([0-9a-f]{8}(?:-[0-9a-f]{4}){3}-[0-9a-f]{12})/");

  /** One for each cluster that has objects in the bucket. */
  static List<Repository> allIn(BackupBucket bucket) {
    return bucket.directories().stream()
        .map(CLUSTER::matcher)
        .filter(Matcher::matches)
        .map(name -> new Repository(bucket, new ClusterId(UUID.fromString(name.group(1)))))
        .toList();
  }

  String path(Kind kind, ObjectName name) {
    return kind.directory(cluster) + name;
  }

  /** Visits the names with their plaintext lengths. May be stale. */
  void list(Kind kind, ObjIntConsumer<ObjectName> visitor) {
    String directory = kind.directory(cluster);
    String token = "";
    do {
      ObjectRequest.Page page = store.list(new ObjectRequest.ListObjects(directory, token));
      page.sizes()
          .forEach(
              (path, bytes) -> {
                ObjectName name = ObjectName.parse(path.substring(directory.length()));
                if (name != null) {
                  visitor.accept(
                      name, ObjectLayout.plainBytes(Math.clamp(bytes, 0, Integer.MAX_VALUE)));
                }
              });
      token = page.next();
    } while (!token.isEmpty());
  }

  /** The backups with a listed head, and whether a last one is listed. */
  SortedMap<BackupId, Boolean> heads() {
    SortedMap<BackupId, Boolean> heads = new TreeMap<>();
    list(
        Kind.HEADS,
        (name, _) ->
            heads.merge(
                name.backup(),
                ObjectName.lastHeads(name.backup()).contains(name),
                Boolean::logicalOr));
    return heads;
  }

  /** Empty if it is missing, or the key does not open it. */
  Optional<Head> head(ObjectName name) {
    return read(Kind.HEADS, name).map(bytes -> decodeHead(name, bytes));
  }

  static Head decodeHead(ObjectName name, ByteBuffer bytes) {
    return BackupFormat.decodeHead(name.backup(), bytes)
        .partialIf(name.equals(ObjectName.partialHead(name.backup())));
  }

  /** The complete or partial one, as {@link #head}. */
  Optional<Head> lastHead(BackupId backup) {
    return head(ObjectName.completeHead(backup)).or(() -> head(ObjectName.partialHead(backup)));
  }

  /** The mounts whose latest changes a backup may lack. */
  List<AwaitedMount> unflushed(BackupId backup) {
    return read(Kind.MANIFESTS, ObjectName.unflushedMounts(backup))
        .map(BackupFormat::decodeUnflushed)
        .orElse(List.of());
  }

  /** Visits the first tree objects of a backup in order, as {@link #tree} returns them. */
  void forEachTree(
      BackupId backup, int count, BiConsumer<ObjectName, Optional<List<Item>>> visitor) {
    try (Pipeline downloads = new Pipeline()) {
      for (int number = 0; number < count; number++) {
        ObjectName name = new ObjectName(backup, number);
        downloads.submit(
            0,
            () -> read(Kind.TREES, name),
            bytes -> visitor.accept(name, bytes.map(BackupFormat::decodeTree)));
      }
      downloads.drain();
    }
  }

  /** For {@link BackupListener#lost}. */
  String entriesIn(ObjectName tree) {
    return "(the entries in " + path(Kind.TREES, tree) + ")";
  }

  /** Keeps later backups from using a chunk object. Can be repeated. */
  void markDamaged(ObjectName chunks) {
    write(Kind.DAMAGED, chunks, ByteBuffer.allocate(1));
  }

  /** Also if it is damaged. */
  boolean has(Kind kind, ObjectName name) {
    return store.read(path(kind, name)).finding() != ObjectRequest.Finding.MISSING;
  }

  /** Empty if it is missing or damaged. */
  Optional<List<Item>> tree(ObjectName name) {
    return read(Kind.TREES, name).map(BackupFormat::decodeTree);
  }

  /** Empty if it is missing or damaged. */
  Optional<ByteBuffer> read(Kind kind, ObjectName name) {
    return Optional.of(store.read(path(kind, name)))
        .filter(BackupBucket.Content::isIntact)
        .map(content -> content.bytes().asBuffer());
  }

  void write(Kind kind, ObjectName name, ByteBuffer content) {
    store.write(path(kind, name), content);
  }

  void delete(Kind kind, ObjectName name) {
    store.delete(path(kind, name));
  }
}
