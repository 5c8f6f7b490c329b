package io.distfs.rules.row;

import io.distfs.shared.fs.Timestamp;
import io.distfs.shared.id.SessionId;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What changes with every command of a session, in {@link Table#SESSION}. Immutable.
 *
 * @param lastApplied sequence of its last command
 * @param outcomesFrom lowest sequence whose outcome is still remembered
 * @param inodeUsed highest inode number it has used
 * @param orphansReported it has said what it holds of the orphans up to this sequence
 * @param staleSince when the leader marked it stale, or null; stored in format version 2
 */
public record SessionState(
    SessionId session,
    long lastApplied,
    long outcomesFrom,
    long inodeUsed,
    long orphansReported,
    @Nullable Timestamp staleSince) {
  private static final int VERSION = 1;
  private static final int VERSION_STALE = 2;
  private static final int BYTES = 32;
  private static final int BYTES_STALE = BYTES + 12;

  public byte[] encode() {
    ValueWriter out =
        staleSince == null
            ? new ValueWriter(VERSION, BYTES)
            : new ValueWriter(VERSION_STALE, BYTES_STALE);
    out.i64(lastApplied).i64(outcomesFrom).i64(inodeUsed).i64(orphansReported);
    if (staleSince != null) {
      out.time(staleSince);
    }
    return out.toBytes();
  }

  public static SessionState decode(SessionId session, byte[] value) {
    boolean stale = value.length > 0 && value[0] == VERSION_STALE;
    ValueReader in = new ValueReader("session state", stale ? VERSION_STALE : VERSION, value);
    SessionState state =
        new SessionState(session, in.i64(), in.i64(), in.i64(), in.i64(), stale ? in.time() : null);
    in.end();
    return state;
  }

  public SessionState withStaleSince(@Nullable Timestamp time) {
    return new SessionState(session, lastApplied, outcomesFrom, inodeUsed, orphansReported, time);
  }

  /** A command also shows that the session is not stale. */
  public SessionState applied(long sequence, long from) {
    return new SessionState(session, sequence, from, inodeUsed, orphansReported, null);
  }

  public SessionState usedInode(long number) {
    return new SessionState(
        session, lastApplied, outcomesFrom, number, orphansReported, staleSince);
  }

  public SessionState reported(long orphanSequence) {
    return new SessionState(
        session, lastApplied, outcomesFrom, inodeUsed, orphanSequence, staleSince);
  }

  public static List<SessionState> all(MetaReader reader) {
    List<SessionState> states = new ArrayList<>();
    byte[] from = Keys.tagged(Keys.SESSION_STATE_TAG, 0);
    byte[] to = Keys.tagged(Keys.SESSION_IDENTITY_TAG, 0);
    try (MetaReader.Cursor cursor = reader.scan(Table.SESSION, from, to)) {
      while (cursor.next()) {
        SessionId session = new SessionId(Keys.numberAt(cursor.key(), 1));
        states.add(decode(session, cursor.value()));
      }
    }
    return states;
  }

  /**
   * Every session that is not stale has spoken of the orphans up to this sequence.
   *
   * @param newest sequence of the newest orphan
   */
  public static long orphansReportedByAll(MetaReader reader, long newest) {
    long floor = OrphanFloor.read(reader);
    if (floor >= newest) {
      return newest;
    }
    long lowest = newest;
    for (SessionState state : all(reader)) {
      if (state.staleSince() == null) {
        lowest = Math.min(lowest, state.orphansReported());
      }
    }
    return Math.max(floor, lowest);
  }
}
