package io.distfs.rules.row;

import io.distfs.shared.id.InodeId;
import io.distfs.shared.id.SessionId;
import java.util.NavigableMap;
import java.util.TreeMap;

/**
 * The files whose last link in its tree a scoped session has removed, while links elsewhere remain.
 * To that session such a file is an orphan: it has a number among them, and stays within reach
 * until the session reports that it is not open. From feature level 17. Stateless.
 *
 * <pre>
 *   18 | session | inode  -> number
 *   19 | session | number -> inode
 * </pre>
 */
public final class RemovedLinks {
  /** Bounds the rows of a client that does not report. Others are seconds behind at most. */
  private static final long UNREPORTED_MAX = 131_072;

  private RemovedLinks() {}

  public static boolean has(MetaReader reader, SessionId session, InodeId file) {
    return reader.get(Table.SESSION, byFile(session, file)) != null;
  }

  /** Does nothing for a session whose reports are too far behind. */
  public static void add(
      MetaTransaction transaction, SessionState state, InodeId file, long number) {
    long oldest = firstUnreported(transaction, state);
    if (oldest == 0 || number - oldest < UNREPORTED_MAX) {
      SessionId session = state.session();
      remove(transaction, session, file);
      transaction.put(Table.SESSION, byFile(session, file), NumberCodec.encode(number));
      transaction.put(Table.SESSION, byNumber(session, number), NumberCodec.encode(file.value()));
    }
  }

  public static void remove(MetaTransaction transaction, SessionId session, InodeId file) {
    byte[] number = transaction.get(Table.SESSION, byFile(session, file));
    if (number != null) {
      transaction.delete(Table.SESSION, byFile(session, file));
      transaction.delete(Table.SESSION, byNumber(session, NumberCodec.decode(number)));
    }
  }

  /** The lowest number that no committed report of the session covers; 0 if there is none. */
  public static long firstUnreported(MetaReader reader, SessionState state) {
    byte[] key =
        reader.firstKey(
            Table.SESSION,
            byNumber(state.session(), state.orphansReported() + 1),
            byNumber(state.session(), Long.MAX_VALUE));
    return key == null ? 0 : Keys.numberAt(key, 1 + Long.BYTES);
  }

  /** The first files with {@code after < number <= upTo}, by their numbers. */
  public static NavigableMap<Long, InodeId> between(
      MetaReader reader, SessionId session, long after, long upTo, int countMax) {
    NavigableMap<Long, InodeId> files = new TreeMap<>();
    try (MetaReader.Cursor rows =
        reader.scan(Table.SESSION, byNumber(session, after + 1), byNumber(session, upTo + 1))) {
      while (files.size() < countMax && rows.next()) {
        files.put(
            Keys.numberAt(rows.key(), 1 + Long.BYTES),
            new InodeId(NumberCodec.decode(rows.value())));
      }
    }
    return files;
  }

  private static byte[] byFile(SessionId session, InodeId file) {
    return Keys.tagged(Keys.SESSION_REMOVED_LINK_TAG, session.value(), file.value());
  }

  private static byte[] byNumber(SessionId session, long number) {
    return Keys.tagged(Keys.SESSION_REMOVED_ORDER_TAG, session.value(), number);
  }
}
