package io.distfs.rules.row;

import io.distfs.shared.id.SessionId;
import io.distfs.shared.key.ScopedKey;
import java.util.ArrayList;
import java.util.List;

/**
 * The sessions of each scoped key, in {@link Table#SESSION}. Queries and uploads name no session.
 * Stateless.
 *
 * <pre>
 *   15 | key number | session
 * </pre>
 */
public final class KeySessions {
  private KeySessions() {}

  public static byte[] key(ScopedKey key, SessionId session) {
    return Keys.tagged(Keys.SESSION_OF_KEY_TAG, key.number(), session.value());
  }

  /** In the order of their IDs. */
  public static List<SessionId> of(MetaReader reader, ScopedKey key) {
    List<SessionId> sessions = new ArrayList<>();
    byte[] prefix = Keys.tagged(Keys.SESSION_OF_KEY_TAG, key.number());
    try (MetaReader.Cursor rows = reader.scan(Table.SESSION, prefix, Keys.afterPrefix(prefix))) {
      while (rows.next()) {
        sessions.add(new SessionId(Keys.numberAt(rows.key(), prefix.length)));
      }
    }
    return sessions;
  }
}
