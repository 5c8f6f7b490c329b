package io.distfs.client.backup;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.distfs.shared.fs.FileName;
import io.distfs.shared.fs.FileType;
import io.distfs.shared.wire.Decoding;
import io.distfs.shared.wire.WireReader;
import io.distfs.shared.wire.WireWriter;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.function.Consumer;

/**
 * Derives the entries of a backup's index from its items. An entry leads from a hashed key to a
 * position in the trees. There is one for each path, for the first entry of each directory, and for
 * each inode with several names. Not thread-safe.
 */
final class PathIndex implements AutoCloseable {
  static final long ROOT_KEY = 0;

  /** No name has a slash, so these keys are never those of a path. */
  private static final byte[] CHILDREN = "/children".getBytes(UTF_8);

  private static final byte[] NODE = "/node".getBytes(UTF_8);

  private final Consumer<Entry> sink;
  private final DiskMap directoryKeys = new DiskMap();
  private long parent = Item.NO_PARENT;
  private long parentKey = DiskMap.ABSENT;

  /** The item with this number in a tree object. */
  record Position(int tree, int item) {
    static Position of(long packed) {
      return new Position((int) (packed >> Integer.SIZE), (int) packed);
    }

    long packed() {
      return (long) tree << Integer.SIZE | item;
    }
  }

  record Entry(long key, Position position) {
    static final int BYTES = 16;

    static void write(WireWriter out, Entry entry) {
      out.i64(entry.key);
      out.i32(entry.position.tree);
      out.i32(entry.position.item);
    }

    static Entry read(WireReader in) {
      return new Entry(
          in.u63("key"),
          new Position(in.u31("tree", Integer.MAX_VALUE), in.u31("item", Integer.MAX_VALUE)));
    }
  }

  /** One object of an index: the entries whose key, modulo the number of shards, is its number. */
  record Shard(int shards, List<Entry> entries) {
    static int of(long key, int shards) {
      return (int) (key % shards);
    }

    ByteBuffer encode() {
      return BackupFormat.pack(
          out -> {
            out.i32(shards);
            Decoding.writeAll(out, entries, Entry::write);
          });
    }

    static Shard decode(ByteBuffer bytes) {
      return BackupFormat.unpack(
          "index of a backup",
          bytes,
          in -> new Shard(in.i32(), BackupFormat.readRest(in, Entry::read)));
    }
  }

  PathIndex(Consumer<Entry> sink) {
    this.sink = sink;
  }

  static long pathKey(long directoryKey, FileName name) {
    return key(directoryKey, name.bytes());
  }

  static long childrenKey(long directory) {
    return key(directory, CHILDREN);
  }

  static long nodeKey(long inode) {
    return key(inode, NODE);
  }

  /** 62 bits of SHA-256, which fit a {@link DiskMap}. */
  private static long key(long number, byte[] suffix) {
    byte[] input =
        ByteBuffer.allocate(Long.BYTES + suffix.length).putLong(number).put(suffix).array();
    return Item.Chunk.hash(input).asBuffer().getLong() >>> 2;
  }

  /** Takes the tree objects in order. */
  void add(int tree, List<Item> items) {
    for (int number = 0; number < items.size(); number++) {
      var at = new Position(tree, number);
      switch (items.get(number)) {
        case Item.Node node -> addNode(node, at);
        case Item.Link link -> {
          long _ = addName(link, at);
        }
        case Item.Chunk _, Item.End _ -> {}
      }
    }
  }

  private void addNode(Item.Node node, Position at) {
    long key = addName(node.link(), at);
    if (node.type() == FileType.DIRECTORY) {
      directoryKeys.put(DiskMap.Key.of(node.inode()), key);
    } else if (node.stat().links() > 1) {
      sink.accept(new Entry(nodeKey(node.inode()), at));
    }
  }

  /** Returns the key of its path, which is absent below a directory whose tree object is lost. */
  private long addName(Item.Link link, Position at) {
    if (link.parent() != parent) {
      parent = link.parent();
      parentKey = directoryKeys.get(DiskMap.Key.of(parent));
      sink.accept(new Entry(childrenKey(parent), at));
    }
    if (parent != Item.NO_PARENT && parentKey == DiskMap.ABSENT) {
      return DiskMap.ABSENT;
    }
    long key = parent == Item.NO_PARENT ? ROOT_KEY : pathKey(parentKey, link.name());
    sink.accept(new Entry(key, at));
    return key;
  }

  @Override
  public void close() {
    directoryKeys.close();
  }
}
