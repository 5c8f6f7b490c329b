package io.distfs.rules.plan;

import io.distfs.rules.row.Birth;
import io.distfs.rules.row.BlockRecord;
import io.distfs.rules.row.Containment;
import io.distfs.rules.row.Inode;
import io.distfs.rules.row.Keys;
import io.distfs.rules.row.MetaReader;
import io.distfs.rules.row.Records;
import io.distfs.rules.row.SegmentCodec;
import io.distfs.rules.row.Table;
import io.distfs.rules.row.TrashRecord;
import io.distfs.rules.row.TrashState;
import io.distfs.rules.row.VisibleRows;
import io.distfs.shared.fs.Extent;
import io.distfs.shared.fs.Location;
import io.distfs.shared.id.BlockId;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;

/**
 * Finds the oldest removals in the trash whose purge frees a given amount. Data that a snapshot, a
 * clone or a hard link outside still holds does not count. An estimate, in bounded memory. Not
 * thread-safe.
 */
public final class TrashSurvey {
  private static final int REMOVALS_MAX = 100_000;
  private static final int SHARED_BLOCKS_MAX = 200_000;

  /** Of a longer file these first extents stand for all. */
  private static final int EXTENTS_MAX = 1_024;

  private final long wantedBytes;
  private final TreeMap<Long, Removal> removals = new TreeMap<>();

  /** For blocks with several references, how many of them were seen. */
  private final Map<BlockId, Long> references = new HashMap<>();

  private long bytes;

  private record Removal(long bytes, long seconds) {
    Removal plus(Removal other) {
      return new Removal(bytes + other.bytes, Math.max(seconds, other.seconds));
    }
  }

  /** A survey that looks for so many bytes of one replica. */
  public TrashSurvey(long wantedBytes) {
    this.wantedBytes = wantedBytes;
  }

  /** What a purge up to {@link #sequence} frees. */
  public long bytes() {
    return bytes;
  }

  /** The orphan number of the newest removal that has to go. */
  public long sequence() {
    return removals.isEmpty() ? TrashSweep.NOTHING_EARLY : removals.lastKey();
  }

  /** The Unix time of that removal. */
  public long seconds() {
    return removals.isEmpty() ? 0 : removals.lastEntry().getValue().seconds;
  }

  boolean isEnough() {
    return bytes >= wantedBytes;
  }

  void add(Records records, Containment containment, Inode file, TrashRecord record) {
    long freed = file.allocatedBytes == 0 ? 0 : freedBytes(records, containment, file);
    if (freed == 0) {
      return;
    }
    bytes += freed;
    removals.merge(record.sequence(), new Removal(freed, record.removedSeconds()), Removal::plus);
    while (bytes - removals.lastEntry().getValue().bytes >= wantedBytes) {
      bytes -= removals.pollLastEntry().getValue().bytes;
    }
    if (removals.size() > REMOVALS_MAX) { // the oldest go in any case
      Removal oldest = removals.pollFirstEntry().getValue();
      removals.merge(removals.firstKey(), oldest, Removal::plus);
    }
  }

  private long freedBytes(Records records, Containment containment, Inode file) {
    if (file.nlink > 1 && !TrashState.holds(records, file)) {
      return 0;
    }
    long newestSnapshot = containment.newest(file.id);
    long logical = 0;
    long freed = 0;
    int read = 0;
    try (MetaReader.Cursor rows =
        VisibleRows.of(records.reader())
            .scan(Table.EXTENT, Keys.of(file.id), Keys.after(file.id))) {
      for (; read < EXTENTS_MAX && rows.next(); read++) {
        Extent extent =
            SegmentCodec.decodeExtent(Keys.numberAt(rows.key(), Long.BYTES), rows.value());
        logical += extent.length();
        if (newestSnapshot == 0 || Birth.of(rows.value()) > newestSnapshot) {
          freed += freedBy(records.referenced(extent.block()), file.nlink);
        }
      }
    }
    if (read == EXTENTS_MAX) {
      freed = (long) ((double) freed / logical * file.allocatedBytes);
    } else if (newestSnapshot == 0) {
      freed += file.allocatedBytes - logical; // inline and reserved
    }
    return freed / file.nlink;
  }

  /** Each link of a file is visited, and gets its share. */
  private long freedBy(BlockRecord block, int links) {
    if (block.info().location() instanceof Location.Stored) {
      return 0; // it takes no local space
    }
    BlockId id = block.info().block();
    if (block.references() > 1) {
      boolean isTracked = references.size() < SHARED_BLOCKS_MAX || references.containsKey(id);
      if (!isTracked || references.merge(id, 1L, Long::sum) < block.references() * links) {
        return 0;
      }
      references.remove(id);
      return (long) block.info().length() * links;
    }
    return block.info().length();
  }
}
