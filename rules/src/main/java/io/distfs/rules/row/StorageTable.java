package io.distfs.rules.row;

import io.distfs.shared.fs.BlockInfo;
import io.distfs.shared.fs.Location;
import io.distfs.shared.fs.StorageClass;
import io.distfs.shared.fs.Stripe;
import io.distfs.shared.setting.Setting;
import io.distfs.shared.store.ObjectLayout;
import io.distfs.shared.store.StorageUsage;
import io.distfs.shared.store.StoreStatus;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** The totals of the storage classes in {@link Table#STORE}. Thread-safe if its reader is. */
public final class StorageTable {
  static final int TOTALS_TAG = 1;

  private static final int VERSION = 1;

  private final MetaReader reader;

  /** Of the blocks in one class. */
  public record Totals(long blocks, long bytes, long rawBytes) {
    public static final Totals ZERO = new Totals(0, 0, 0);

    public Totals plus(BlockInfo block, long sign) {
      long raw =
          block.location() instanceof Location.Coded(Stripe stripe)
              ? (long) stripe.shardBytes() * stripe.members().size()
              : ObjectLayout.sealedBytes(block.length());
      return new Totals(blocks + sign, bytes + sign * block.length(), rawBytes + sign * raw);
    }
  }

  /** Over a view of the state. */
  public StorageTable(MetaReader reader) {
    this.reader = reader;
  }

  /** For {@code distfs status}. */
  public StorageUsage usage(List<StoreStatus> stores) {
    List<StorageUsage.OfClass> classes = new ArrayList<>();
    totals()
        .forEach(
            (of, sum) ->
                classes.add(
                    new StorageUsage.OfClass(of.toString(), sum.blocks, sum.bytes, sum.rawBytes)));
    return new StorageUsage(new Records(reader).counters().inlineBytes, classes, stores);
  }

  /** Whether any block is in another class than replicas. */
  public boolean hasMovedBlocks() {
    return !totals().isEmpty();
  }

  /** The classes that a block has or a directory sets. Reads all settings. */
  public Set<StorageClass> classesInUse() {
    Set<StorageClass> classes = new LinkedHashSet<>(totals().keySet());
    new StoredSettings(reader)
        .forEach(
            (_, values) ->
                classes.add(StorageClass.of(values.getOrDefault(Setting.CLASS, Setting.OFF))));
    return classes;
  }

  public Map<StorageClass, Totals> totals() {
    Map<StorageClass, Totals> totals = new LinkedHashMap<>();
    try (MetaReader.Cursor rows =
        reader.scan(Table.STORE, Keys.tagged(TOTALS_TAG, 0), Keys.tagged(TOTALS_TAG + 1, 0))) {
      while (rows.next()) {
        StorageClass of = StorageClass.find(Keys.numberAt(rows.key(), 1));
        if (of == null) {
          throw new CorruptStateException("totals of an unknown class: " + Keys.hex(rows.key()));
        }
        totals.put(of, decode(rows.value()));
      }
    }
    return totals;
  }

  /** Adds a block to the totals of its class, or subtracts it. Replicas are not counted. */
  public static void count(MetaTransaction transaction, BlockInfo block, int sign) {
    if (!block.location().isMoved()) {
      return;
    }
    byte[] key = Keys.tagged(TOTALS_TAG, block.location().storageClass().number());
    byte[] old = transaction.get(Table.STORE, key);
    Totals sum = (old == null ? Totals.ZERO : decode(old)).plus(block, sign);
    if (sum.blocks == 0) {
      transaction.delete(Table.STORE, key);
    } else {
      transaction.put(
          Table.STORE,
          key,
          new ValueWriter(VERSION, 3 * Long.BYTES)
              .i64(sum.blocks)
              .i64(sum.bytes)
              .i64(sum.rawBytes)
              .toBytes());
    }
  }

  private static Totals decode(byte[] value) {
    ValueReader in = new ValueReader("totals of a class", VERSION, value);
    Totals totals = new Totals(in.i64(), in.i64(), in.i64());
    in.end();
    return totals;
  }
}
