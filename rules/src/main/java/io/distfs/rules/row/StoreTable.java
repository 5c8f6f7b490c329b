package io.distfs.rules.row;

import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.fs.BlockInfo;
import io.distfs.shared.fs.ByteString;
import io.distfs.shared.fs.Location;
import io.distfs.shared.fs.ObjectId;
import io.distfs.shared.fs.StorageClass;
import io.distfs.shared.id.BlockId;
import io.distfs.shared.id.ClusterId;
import io.distfs.shared.store.ClusterKey;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The object stores, the cluster key and the objects to delete, in {@link Table#STORE}. Thread-safe
 * if its reader is.
 */
public final class StoreTable {
  public static final int VERSION = 1;
  public static final byte[] KEY_ROW = Keys.tagged(3, 0);

  private static final int STORE_TAG = 2;
  private static final int DELETION_TAG = 4;

  private final MetaReader reader;
  private final Records records;

  /** An object that lost its row at that time. */
  public record Deletion(ObjectId object, long sinceSeconds) {}

  /** Over a view of the state. */
  public StoreTable(MetaReader reader) {
    this.reader = reader;
    this.records = new Records(reader);
  }

  /** All stores. */
  public List<StoreRecord> all() {
    List<StoreRecord> all = new ArrayList<>();
    try (MetaReader.Cursor rows =
        reader.scan(Table.STORE, Keys.tagged(STORE_TAG, 0), Keys.tagged(STORE_TAG + 1, 0))) {
      while (rows.next()) {
        all.add(StoreRecord.decode(rows.value()));
      }
    }
    return all;
  }

  /** One store, or null. */
  public @Nullable StoreRecord find(StorageClass.InStore store) {
    byte[] value = reader.get(Table.STORE, rowOf(store));
    return value == null ? null : StoreRecord.decode(value);
  }

  /** One store; else FsException ENODEV. */
  public StoreRecord require(StorageClass.InStore store) {
    StoreRecord found = find(store);
    if (found == null) {
      throw new FsException(
          Errno.ENODEV, "there is no store " + store.name() + "; 'distfs stores' lists them");
    }
    return found;
  }

  /** Null before the first store is added. It outlives all stores. */
  public @Nullable ClusterKey key() {
    byte[] value = reader.get(Table.STORE, KEY_ROW);
    return value == null
        ? null
        : new ClusterKey(ByteString.wrap(new ValueReader("cluster key", VERSION, value).rest()));
  }

  /** Queued deletions with tickets above this one, in order. */
  public List<Deletion> deletions(StorageClass.InStore store, long after, int countMax) {
    List<Deletion> found = new ArrayList<>();
    try (MetaReader.Cursor rows =
        reader.scan(
            Table.STORE, deletionRow(store, after + 1), deletionRow(store, Long.MAX_VALUE))) {
      while (found.size() < countMax && rows.next()) {
        ValueReader in = new ValueReader("object to delete", VERSION, rows.value());
        found.add(new Deletion(LocationField.readObject(in), in.i64()));
        in.end();
      }
    }
    return found;
  }

  /**
   * Whether this cluster may delete what that one has written. A former one may still be running.
   */
  public boolean owns(StorageClass.InStore store, ClusterId writer) {
    return writer.equals(records.clusterMap().cluster())
        || records.formerClusters().stream()
            .limit(require(store).adopted())
            .anyMatch(writer::equals);
  }

  /**
   * Whether an object is leaked: ours, and neither referenced now nor ever again. So a stale state
   * or listing is safe.
   */
  public boolean isLeaked(StorageClass.InStore store, ObjectId object) {
    return owns(store, object.cluster())
        && isClosed(object.ticket())
        && !isReferenced(object)
        && !isQueued(store, object)
        && !mayBeLastCopy(object);
  }

  /** Whether an adopted cluster has moved a block to this object after the metadata was saved. */
  public boolean canRelink(StorageClass.InStore store, ObjectId object) {
    BlockInfo row = records.blockInfo(object.block());
    return row != null
        && !(row.location() instanceof Location.Shard)
        && owns(store, object.cluster())
        && isClosed(object.ticket())
        && !isReferenced(object)
        && !isQueued(store, object)
        && mayBeLastCopy(object);
  }

  /** Whether an object has this cluster's UUID, and no row knows it. Newer metadata may. */
  public boolean isUnknown(StorageClass.InStore store, ObjectId object) {
    return records.clusterMap().cluster().equals(object.cluster())
        && !(isReferenced(object) || isQueued(store, object));
  }

  /**
   * A recovery from older metadata brings back the row from before the move, whose replicas are
   * gone.
   */
  private boolean mayBeLastCopy(ObjectId object) {
    BlockInfo row = records.blockInfo(object.block());
    return row != null
        && !object.cluster().equals(records.clusterMap().cluster())
        && !(row.location() instanceof Location.Stored stored
            && stored.object().ticket() > object.ticket());
  }

  /** In whichever store: two may be different ways to one bucket. */
  public boolean isReferenced(ObjectId object) {
    BlockInfo row = records.blockInfo(object.block());
    return row != null
        && row.location() instanceof Location.Stored stored
        && stored.object().equals(object);
  }

  /**
   * Whether a move with this ticket can still be committed. Adding or updating a store closes all
   * tickets.
   */
  public boolean isOpen(long ticket) {
    return RepackGrant.ofMoves(reader).contains(new BlockId(ticket));
  }

  public boolean isClosed(long ticket) {
    return ticket < records.counters().nextBlock && !isOpen(ticket);
  }

  public boolean isQueued(StorageClass.InStore store, ObjectId object) {
    return reader.get(Table.STORE, deletionRow(store, object.ticket())) != null;
  }

  public static byte[] rowOf(StorageClass.InStore store) {
    return Keys.tagged(STORE_TAG, store.number());
  }

  public static byte[] deletionRow(StorageClass.InStore store, long ticket) {
    return Keys.tagged(DELETION_TAG, store.number(), ticket);
  }
}
