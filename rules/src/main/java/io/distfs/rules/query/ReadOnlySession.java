package io.distfs.rules.query;

import io.distfs.rules.row.Keys;
import io.distfs.rules.row.LockCounts;
import io.distfs.rules.row.MetaReader;
import io.distfs.rules.row.Records;
import io.distfs.rules.row.SessionIdentity;
import io.distfs.rules.row.SessionState;
import io.distfs.rules.row.Table;
import io.distfs.shared.id.SessionId;
import io.distfs.shared.key.KeyHolder;
import io.distfs.shared.key.KeyId;
import java.util.ArrayList;
import java.util.List;

/**
 * What a session of a read-only key takes up in the replicated state. Immutable.
 *
 * @param orphansReported it has reported what it holds of the orphans up to this sequence
 */
public record ReadOnlySession(
    SessionId session, KeyId key, boolean isStale, long orphansReported, long locks) {

  /** Those of a view of the state, oldest first. */
  public static List<ReadOnlySession> all(MetaReader reader) {
    AccessReader access = new AccessReader(reader);
    Records records = new Records(reader);
    List<ReadOnlySession> all = new ArrayList<>();
    for (SessionIdentity identity : new StateFacts(reader).sessions()) {
      KeyId key = identity.key();
      var known = key == null ? null : access.key(key);
      KeyHolder holder = known == null ? null : known.holder();
      SessionState state =
          holder != null && holder.readOnly() ? records.session(identity.session()) : null;
      if (key != null && state != null) {
        all.add(
            new ReadOnlySession(
                state.session(),
                key,
                state.staleSince() != null,
                state.orphansReported(),
                LockCounts.total(reader, state.session())));
      }
    }
    return all;
  }

  /** Whether it keeps an unlinked file from being freed. */
  public boolean holdsOrphans(MetaReader reader) {
    byte[] from = Keys.session(Keys.SESSION_HELD_TAG, session);
    byte[] to = Keys.tagged(Keys.SESSION_HELD_TAG, session.value() + 1);
    try (MetaReader.Cursor cursor = reader.scan(Table.SESSION, from, to)) {
      return cursor.next();
    }
  }
}
