package io.distfs.server.offload;

import io.distfs.rules.row.BlockRow;
import io.distfs.server.metadata.MetadataState;
import io.distfs.server.object.ObjectStore;
import io.distfs.shared.checksum.Crc32c;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.fs.BlockInfo;
import io.distfs.shared.fs.Location;
import io.distfs.shared.fs.ObjectId;
import io.distfs.shared.id.BlockId;
import io.distfs.shared.id.ClusterId;
import io.distfs.shared.store.ClusterKey;
import io.distfs.shared.store.ObjectLayout;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * Merges the listing of a bucket with the rows of its store. Both sort by block, so it holds a page
 * of each.
 */
record StoreListing(StoreContext context, Bucket bucket) {
  private static final int ROWS_PER_PAGE = 1024;

  /**
   * A block in the store.
   *
   * @param isListed whether its object was listed with the right size. The listing may be older
   *     than the row
   */
  record Row(BlockInfo block, Location.Stored at, boolean isListed) {}

  /** Tells pages of rows, and pages of the objects of this and the former clusters. */
  void forEach(Consumer<List<Row>> rows, Consumer<Set<ObjectId>> objects) {
    MetadataState state = context.cluster().state();
    state.formerClusters().forEach(former -> merge(former, rows, objects));
    merge(state.clusterMap().cluster(), rows, objects);
  }

  /** How many blocks the bucket cannot give. Only those that the listing lacks are read. */
  long countMissing() {
    AtomicLong missing = new AtomicLong();
    forEach(
        rows ->
            rows.stream()
                .filter(row -> !row.isListed && !row.at.isBad())
                .filter(row -> !isPresent(row) && (missing.get() > 0 || isDamaged(row)))
                .forEach(_ -> missing.incrementAndGet()),
        _ -> {});
    return missing.get();
  }

  /** Reads the object. An outage is thrown, and a block that was freed meanwhile is not damaged. */
  boolean isDamaged(Row row) {
    return !matches(row.block, row.at.object())
        && context.table(table -> table.isReferenced(row.at.object()));
  }

  /** Whether an object has the block's content. An outage is thrown. */
  boolean matches(BlockInfo block, ObjectId object) {
    ClusterKey key = context.table(table -> Objects.requireNonNull(table.key()));
    int length = block.length();
    String name = object.name();
    return passes(
        name,
        0,
        () -> new Crc32c().ofBlock(bucket.read(key, name, length, 0, length)) == block.checksum());
  }

  /**
   * Whether the object has its size, by the listing or else by its last byte. Some stores list in
   * no order, so that most objects seem unlisted.
   */
  boolean isPresent(Row row) {
    int last = ObjectLayout.sealedBytes(row.block.length()) - 1;
    String name = row.at.object().name();
    BooleanSupplier endsThere =
        () -> {
          ByteBuffer end = bucket.readSealed(name, last, 2);
          return end != null && end.remaining() == 1;
        };
    return row.isListed || passes(name, last, endsThere);
  }

  private boolean passes(String name, int offset, BooleanSupplier check) {
    try {
      return bucket.readOrGiveUp(name, offset, check::getAsBoolean);
    } catch (FsException e) {
      if (e.errno() != Errno.EIO) {
        throw e;
      }
      return false;
    }
  }

  private void merge(ClusterId writer, Consumer<List<Row>> rows, Consumer<Set<ObjectId>> objects) {
    long done = 0;
    String token = null;
    do {
      ObjectStore.Page page = bucket.list(ObjectId.directory(writer), token);
      token = page.next();
      Map<ObjectId, Long> sizes = new LinkedHashMap<>();
      for (ObjectStore.Entry entry : page.entries()) {
        Optional.ofNullable(ObjectId.parse(writer, entry.key()))
            .ifPresent(object -> sizes.put(object, entry.bytes()));
      }
      long upTo =
          token == null
              ? Long.MAX_VALUE
              : sizes.keySet().stream()
                  .mapToLong(object -> object.block().value())
                  .reduce(done, Math::max);
      while (done < upTo) {
        done = tellRows(writer, done, upTo, sizes, rows);
      }
      objects.accept(sizes.keySet());
    } while (token != null);
  }

  /** Tells one page, and returns the block ID up to which all are done. */
  private long tellRows(
      ClusterId writer,
      long after,
      long upTo,
      Map<ObjectId, Long> sizes,
      Consumer<List<Row>> visitor) {
    context.cluster().requireActive();
    List<BlockRow> page =
        context.cluster().facts(facts -> facts.rowsAfter(new BlockId(after), ROWS_PER_PAGE));
    List<Row> rows = new ArrayList<>();
    for (BlockRow row : page) {
      if (row.block().value() <= upTo
          && row.info().location() instanceof Location.Stored at
          && at.store().equals(bucket.store().id())
          && at.object().cluster().equals(writer)) {
        rows.add(
            new Row(
                row.info(),
                at,
                sizes.getOrDefault(at.object(), 0L)
                    == ObjectLayout.sealedBytes(row.info().length())));
      }
    }
    visitor.accept(rows);
    return page.size() < ROWS_PER_PAGE ? upTo : Math.min(upTo, page.getLast().block().value());
  }
}
