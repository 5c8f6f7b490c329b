package io.distfs.rules.query;

import io.distfs.rules.row.BlockRecord;
import io.distfs.rules.row.Containment;
import io.distfs.rules.row.Keys;
import io.distfs.rules.row.MetaReader;
import io.distfs.rules.row.Records;
import io.distfs.rules.row.Refusal;
import io.distfs.rules.row.ServerStates;
import io.distfs.rules.row.Table;
import io.distfs.rules.row.VisibleRows;
import io.distfs.shared.error.Errno;
import io.distfs.shared.fs.ByteString;
import io.distfs.shared.fs.Extent;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.id.ServerId;
import io.distfs.shared.message.Answer;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Finds the files, live and in snapshots, with a block that has no good replica. No index leads
 * from a block to its files, so it reads all extents, a bounded number for each page. Used once.
 *
 * <p>A position is the number of a table, EXTENT and then HISTORY, and the next key in it.
 */
final class LostFileReader {
  private static final int ROWS_PER_PAGE = 20_000;

  private final Records records;
  private final Containment containment;
  private final Predicate<ServerId> counts;
  private final Set<InodeId> found = new LinkedHashSet<>();

  LostFileReader(Records records) {
    this.records = records;
    this.containment = new Containment(records.reader());
    var map = records.clusterMap();
    ServerStates states = ServerStates.read(records.reader());
    counts = server -> map.server(server) != null && !states.of(server).out();
  }

  Answer.LostFiles read(ByteString position) {
    byte[] at =
        position.length() == 0 ? position(Table.EXTENT, Keys.FIRST) : position.toByteArray();
    Refusal.when(at[0] != Table.EXTENT.number() && at[0] != Table.HISTORY.number(), Errno.EINVAL);
    Table table = at[0] == Table.EXTENT.number() ? Table.EXTENT : Table.HISTORY;
    byte[] key = scan(table, Arrays.copyOfRange(at, 1, at.length));
    byte[] next =
        key != null
            ? position(table, key)
            : table == Table.EXTENT ? position(Table.HISTORY, Keys.FIRST) : new byte[0];
    return new Answer.LostFiles(
        found.stream().map(file -> PathReader.describe(records, file)).toList(),
        ByteString.wrap(next));
  }

  private static byte[] position(Table table, byte[] key) {
    return ByteBuffer.allocate(1 + key.length).put((byte) table.number()).put(key).array();
  }

  /** Returns the first key that was not looked at; null at the end of the table. */
  private byte @Nullable [] scan(Table table, byte[] from) {
    try (MetaReader.Cursor cursor = VisibleRows.of(records.reader()).scan(table, from, Keys.END)) {
      for (int rows = 0; cursor.next(); rows++) {
        byte[] key = cursor.key();
        if (rows == ROWS_PER_PAGE || found.size() == Answer.LostFiles.PATHS_MAX) {
          return key;
        }
        if (table == Table.EXTENT) {
          note(new InodeId(Keys.numberAt(key, 0)), StoredExtents.decode(key, cursor.value()));
        } else {
          HistoryExtents.visitRow(containment, key, cursor::value, this::note);
        }
      }
    }
    return null;
  }

  private void note(InodeId file, Extent extent) {
    BlockRecord block = records.referenced(extent.block());
    if (!block.row().survivesOn(counts)) {
      found.add(file);
    }
  }
}
