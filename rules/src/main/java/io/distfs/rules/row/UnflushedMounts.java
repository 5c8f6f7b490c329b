package io.distfs.rules.row;

import io.distfs.shared.id.SessionId;
import io.distfs.shared.message.Answer;
import io.distfs.shared.message.AwaitedMount;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongPredicate;

/** The rows of {@link Table#SNAPSHOT} that say whose changes a snapshot may lack. Stateless. */
public final class UnflushedMounts {
  private static final int TAG = 6;
  private static final int VERSION = 1;

  private UnflushedMounts() {}

  public static void put(MetaTransaction rows, long snapshot, List<AwaitedMount> mounts) {
    ValueWriter out = new ValueWriter(VERSION, Limits.CLIENT_BYTES_MAX);
    mounts.forEach(
        mount -> out.i64(mount.session().value()).i64(mount.lateMillis()).bytes(mount.name()));
    rows.put(Table.SNAPSHOT, Keys.tagged(TAG, snapshot), out.toBytes());
  }

  /** Empty for a complete snapshot. */
  public static List<AwaitedMount> of(MetaReader rows, long snapshot) {
    byte[] value = rows.get(Table.SNAPSHOT, Keys.tagged(TAG, snapshot));
    return value == null ? List.of() : decode(value);
  }

  public static void remove(MetaTransaction rows, long snapshot) {
    if (!of(rows, snapshot).isEmpty()) {
      rows.delete(Table.SNAPSHOT, Keys.tagged(TAG, snapshot));
    }
  }

  public static Answer.IncompleteSnapshots after(
      MetaReader rows, long snapshot, LongPredicate isShown) {
    List<Answer.IncompleteSnapshots.Entry> page = new ArrayList<>();
    try (MetaReader.Cursor cursor =
        rows.scan(
            Table.SNAPSHOT,
            Keys.afterPrefix(Keys.tagged(TAG, snapshot)),
            Keys.tagged(TAG + 1, 0))) {
      while (page.size() < Answer.IncompleteSnapshots.PAGE_MAX && cursor.next()) {
        long number = Keys.numberAt(cursor.key(), 1);
        if (isShown.test(number)) {
          page.add(new Answer.IncompleteSnapshots.Entry(number, decode(cursor.value())));
        }
      }
    }
    return new Answer.IncompleteSnapshots(page);
  }

  private static List<AwaitedMount> decode(byte[] value) {
    ValueReader in = new ValueReader("unflushed mounts", VERSION, value);
    List<AwaitedMount> mounts = new ArrayList<>();
    while (in.hasMore()) {
      SessionId session = new SessionId(in.i64());
      long lateMillis = in.i64();
      mounts.add(new AwaitedMount(session, in.bytes(), lateMillis));
    }
    return mounts;
  }
}
