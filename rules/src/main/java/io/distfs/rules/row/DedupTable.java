package io.distfs.rules.row;

import io.distfs.shared.cluster.ClusterMap;
import io.distfs.shared.fs.BlockInfo;
import io.distfs.shared.id.BlockId;
import io.distfs.shared.id.ServerId;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * Reads {@link Table#DEDUP}, in which each block with the dedup flag has exactly one key.
 * Thread-safe if its reader is.
 *
 * <pre>
 *  queue: 1 | block i64
 *  index: 2 | stored length i32 | checksum i32 | block i64
 *         3 | tree i64 | stored length i32 | checksum i32 | block i64
 * </pre>
 *
 * <p>A block that a scoped key has written merges only with blocks of the same tree. Otherwise its
 * writer could probe for the content of others, or supply their original. Its tree is a further
 * row:
 *
 * <pre>
 *  0 | block i64 -> tree
 * </pre>
 */
public final class DedupTable {
  private static final int TREE_TAG = 0;
  private static final int QUEUE_TAG = 1;
  private static final int INDEX_TAG = 2;
  private static final int TREE_INDEX_TAG = 3;

  private final MetaReader reader;

  /** Over a view of the state. */
  public DedupTable(MetaReader reader) {
    this.reader = reader;
  }

  /** The length of the queue. */
  public long pending() {
    return SavingsRow.read(reader).dedupPendingBlocks();
  }

  /** The first queued blocks with at least this ID. */
  public List<BlockRow> queued(long from, int countMax) {
    return rows(queueKey(new BlockId(from)), new byte[] {INDEX_TAG}, countMax);
  }

  /** The first indexed blocks with the length and checksum of this one. */
  public List<BlockRow> candidates(BlockInfo block, int countMax) {
    byte[] key = indexKey(block);
    byte[] prefix = Arrays.copyOf(key, key.length - Long.BYTES);
    return rows(prefix, Keys.afterPrefix(prefix), countMax);
  }

  /**
   * Whether a merge may delete a duplicate once these replicas of its original are verified. As for
   * a trim, that takes the wanted number on servers that stay.
   */
  public boolean areEnough(BlockRow original, List<ServerId> verified, ClusterMap map) {
    ServerStates states = ServerStates.read(reader);
    if (original.info().location().isMoved()) { // one server verifies all of its moved form
      return !verified.isEmpty() && original.isMovedWhole(states.inService(map)::contains);
    }
    long lasting =
        verified.stream()
            .distinct()
            .filter(
                server ->
                    original.isIntactOn(server)
                        && map.server(server) != null
                        && states.of(server).acceptsBlocks())
            .count();
    return lasting >= Math.min(map.replicas(), map.servers().size());
  }

  private List<BlockRow> rows(byte[] from, byte[] to, int countMax) {
    Records records = new Records(reader);
    List<BlockRow> rows = new ArrayList<>();
    try (MetaReader.Cursor cursor = reader.scan(Table.DEDUP, from, to)) {
      while (rows.size() < countMax && cursor.next()) {
        byte[] key = cursor.key();
        BlockRecord record =
            records.block(new BlockId(Keys.numberAt(key, key.length - Long.BYTES)));
        if (record == null) {
          throw new CorruptStateException("deduplication key " + Keys.hex(key) + " has no block");
        }
        rows.add(record.row());
      }
    }
    return rows;
  }

  public boolean isQueued(BlockInfo block) {
    return reader.get(Table.DEDUP, queueKey(block.block())) != null;
  }

  public boolean isIndexed(BlockInfo block) {
    return reader.get(Table.DEDUP, indexKey(block)) != null;
  }

  public static byte[] queueKey(BlockId block) {
    return Keys.tagged(QUEUE_TAG, block.value());
  }

  public byte[] indexKey(BlockInfo block) {
    long tree = treeOf(block.block());
    long content = (long) block.length() << Integer.SIZE | Integer.toUnsignedLong(block.checksum());
    long id = block.block().value();
    return tree == 0
        ? Keys.tagged(INDEX_TAG, content, id)
        : Keys.tagged(TREE_INDEX_TAG, tree, content, id);
  }

  /** The root of the tree whose key wrote a block; 0 for a key without a scope. */
  public long treeOf(BlockId block) {
    byte[] value = reader.get(Table.DEDUP, treeKey(block));
    return value == null ? 0 : NumberCodec.decode(value);
  }

  public static byte[] treeKey(BlockId block) {
    return Keys.tagged(TREE_TAG, block.value());
  }

  public static boolean isTreeKey(byte[] key) {
    return key.length > 0 && key[0] == TREE_TAG;
  }
}
