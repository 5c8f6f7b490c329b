package io.distfs.rules.row;

/**
 * The counters of all snapshots: a row of {@link Table#META} from the first snapshot on.
 *
 * @param newest number of the newest snapshot ever taken
 * @param live snapshots that can be read
 * @param deleting deleted snapshots that are not purged yet
 * @param version counts every snapshot that is taken or deleted
 */
public record SnapshotCounters(long newest, int live, int deleting, long version) {
  private static final int VERSION = 1;
  private static final int BYTES = 24;
  private static final SnapshotCounters NONE = new SnapshotCounters(0, 0, 0, 0);

  public static SnapshotCounters read(MetaReader reader) {
    byte[] value = reader.get(Table.META, Keys.META_SNAPSHOTS);
    if (value == null) {
      return NONE;
    }
    ValueReader in = new ValueReader("snapshot counters", VERSION, value);
    SnapshotCounters counters = new SnapshotCounters(in.i64(), in.i32(), in.i32(), in.i64());
    in.end();
    return counters;
  }

  public void write(MetaTransaction transaction) {
    ValueWriter out =
        new ValueWriter(VERSION, BYTES).i64(newest).i32(live).i32(deleting).i64(version);
    transaction.put(Table.META, Keys.META_SNAPSHOTS, out.toBytes());
  }

  public int stored() {
    return live + deleting;
  }

  public SnapshotCounters taken(long number) {
    return new SnapshotCounters(number, live + 1, deleting, version + 1);
  }

  public SnapshotCounters deleted() {
    return new SnapshotCounters(newest, live - 1, deleting + 1, version + 1);
  }

  public SnapshotCounters purged() {
    return new SnapshotCounters(newest, live, deleting - 1, version);
  }
}
