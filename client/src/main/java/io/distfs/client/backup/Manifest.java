package io.distfs.client.backup;

import io.distfs.client.backup.ObjectName.Kind;
import io.distfs.shared.store.BackupId;
import io.distfs.shared.store.ObjectRequest;
import io.distfs.shared.wire.Decoding;
import io.distfs.shared.wire.WireReader;
import io.distfs.shared.wire.WireWriter;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.ObjIntConsumer;

/**
 * Lists the tree and chunk objects that a backup needs, so that checks and deletions download none
 * of its trees. It only saves time: 0.3.0 writes none. Not thread-safe.
 */
final class Manifest implements AutoCloseable {
  /** About 3 MiB. */
  private static final int ENTRIES_PER_OBJECT = 150_000;

  private final Spool<Entry> entries = new Spool<>(Entry::write, Entry::read);
  private final DiskMap chunkObjects = new DiskMap();

  /** An object, with its plaintext length. */
  record Entry(Kind kind, ObjectName name, int bytes) {
    static Entry of(Item.Chunk chunk) {
      return new Entry(Kind.CHUNKS, chunk.range().object(), chunk.range().objectBytes());
    }

    private static void write(WireWriter out, Entry entry) {
      out.flag(entry.kind == Kind.TREES);
      ItemCodec.writeObject(out, entry.name);
      out.i32(entry.bytes);
    }

    private static Entry read(WireReader in) {
      return new Entry(
          in.flag("tree") ? Kind.TREES : Kind.CHUNKS,
          ItemCodec.readObject(in),
          in.u31("length", ObjectRequest.BYTES_MAX));
    }
  }

  /** One object of a manifest. */
  record Part(boolean hasMore, List<Entry> entries) {
    ByteBuffer encode() {
      return BackupFormat.pack(
          out -> {
            out.flag(hasMore);
            Decoding.writeAll(out, entries, Entry::write);
          });
    }

    static Part decode(ByteBuffer bytes) {
      return BackupFormat.unpack(
          "manifest of a backup",
          bytes,
          in -> new Part(in.flag("more"), BackupFormat.readRest(in, Entry::read)));
    }
  }

  void add(ObjectName tree, int bytes, List<Item> items) {
    entries.add(new Entry(Kind.TREES, tree, bytes));
    for (Entry entry : chunkObjectsOf(items)) {
      if (!chunkObjects.contains(entry.name.key())) {
        chunkObjects.put(entry.name.key(), 0);
        entries.add(entry);
      }
    }
  }

  private static List<Entry> chunkObjectsOf(List<Item> items) {
    return items.stream()
        .filter(Item.Chunk.class::isInstance)
        .map(Item.Chunk.class::cast)
        .filter(chunk -> !chunk.isUnreadable())
        .map(Entry::of)
        .distinct()
        .toList();
  }

  /** Gives the content of each of its objects, from number 0. */
  void write(ObjIntConsumer<ByteBuffer> upload) {
    Iterator<Entry> rest = entries.iterator();
    for (int number = 0; rest.hasNext(); number++) {
      List<Entry> part = new ArrayList<>();
      while (part.size() < ENTRIES_PER_OBJECT && rest.hasNext()) {
        part.add(rest.next());
      }
      upload.accept(new Part(rest.hasNext(), part).encode(), number);
    }
  }

  /**
   * Visits what a backup needs, some of it repeatedly. Without a manifest it reads the trees, and
   * visits only chunk objects.
   *
   * @return false if objects may have been left out, because a tree is missing or damaged
   */
  static boolean forEach(
      Repository repository, BackupId backup, int trees, Consumer<Entry> visitor) {
    for (int number = 0; ; number++) {
      Part part =
          repository
              .read(Kind.MANIFESTS, new ObjectName(backup, number))
              .map(Part::decode)
              .orElse(null);
      if (part == null) {
        break;
      }
      part.entries.forEach(visitor);
      if (!part.hasMore) {
        return true;
      }
    }
    AtomicBoolean isWhole = new AtomicBoolean(true);
    repository.forEachTree(
        backup,
        trees,
        (_, tree) ->
            tree.ifPresentOrElse(
                items -> chunkObjectsOf(items).forEach(visitor), () -> isWhole.set(false)));
    return isWhole.get();
  }

  @Override
  public void close() {
    entries.close();
    chunkObjects.close();
  }
}
