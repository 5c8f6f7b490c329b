package io.distfs.rules.row;

import io.distfs.shared.id.InodeId;
import io.distfs.shared.id.SessionId;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A lock delegation. While it lasts it is its inode's only row in {@link Table#LOCK}. Once revoked,
 * it is a row of {@link Table#SESSION} until the session surrenders it. Immutable.
 *
 * <pre>
 *   key in LOCK     inode i64
 *   key in SESSION  8 │ session i64 │ inode i64
 *   value           version u8 │ session i64 │ ID i64
 * </pre>
 */
public record DelegationRow(InodeId inode, SessionId session, long id) {
  private static final int VERSION = 1;

  /** The inode's delegation, or null. */
  public static @Nullable DelegationRow of(MetaReader reader, InodeId inode) {
    // A scan, because the state machine serves those of this table from memory.
    byte[] key = Keys.of(inode);
    try (MetaReader.Cursor cursor = reader.scan(Table.LOCK, key, Keys.firstLock(inode))) {
      return cursor.next() ? decode(key, cursor.value()) : null;
    }
  }

  /** The revoked delegations that fence a session. */
  public static List<DelegationRow> revoked(MetaReader reader, SessionId session) {
    List<DelegationRow> rows = new ArrayList<>();
    byte[] prefix = Keys.session(Keys.SESSION_REVOKED_TAG, session);
    try (MetaReader.Cursor cursor = reader.scan(Table.SESSION, prefix, Keys.afterPrefix(prefix))) {
      while (cursor.next()) {
        rows.add(decode(cursor.key(), cursor.value()));
      }
    }
    return rows;
  }

  /** Whether a key of {@link Table#LOCK} is that of a delegation. */
  public static boolean isKey(byte[] key) {
    return key.length == Long.BYTES;
  }

  public static DelegationRow decode(byte[] key, byte[] value) {
    InodeId inode = new InodeId(Keys.numberAt(key, key.length - Long.BYTES));
    ValueReader in = new ValueReader("lock delegation", VERSION, value);
    DelegationRow row = new DelegationRow(inode, new SessionId(in.i64()), in.i64());
    in.end();
    return row;
  }

  public byte[] value() {
    return new ValueWriter(VERSION, 2 * Long.BYTES).i64(session.value()).i64(id).toBytes();
  }
}
