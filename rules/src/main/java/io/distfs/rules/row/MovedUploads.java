package io.distfs.rules.row;

import io.distfs.shared.fs.BlockInfo;
import io.distfs.shared.id.BlockId;
import io.distfs.shared.id.ServerId;
import io.distfs.shared.id.SessionId;
import java.util.ArrayList;
import java.util.List;

/**
 * The rows of {@link Table#SESSION} that say where a drain has put a session's uncommitted blocks.
 * The session's commit still lists the servers that it uploaded to. Stateless.
 */
public final class MovedUploads {
  private static final int VERSION = 1;

  private MovedUploads() {}

  public static void put(
      MetaTransaction rows, SessionId session, BlockId block, List<ServerId> servers) {
    ValueWriter out = new ValueWriter(VERSION, Short.BYTES * servers.size());
    servers.forEach(server -> out.u16(server.value()));
    rows.put(Table.SESSION, key(session, block.value()), out.toBytes());
  }

  /** Empty unless the block was moved. */
  public static List<ServerId> servers(MetaReader rows, SessionId session, BlockId block) {
    byte[] value = rows.get(Table.SESSION, key(session, block.value()));
    if (value == null) {
      return List.of();
    }
    ValueReader in = new ValueReader("moved upload", VERSION, value);
    List<ServerId> servers = new ArrayList<>();
    while (in.hasMore()) {
      servers.add(new ServerId(in.u16()));
    }
    return List.copyOf(servers);
  }

  /** An uploaded block, with the servers that hold it now. */
  public static BlockInfo locate(MetaReader rows, SessionId session, BlockInfo uploaded) {
    List<ServerId> servers = servers(rows, session, uploaded.block());
    return servers.isEmpty()
        ? uploaded
        : uploaded.withServers(servers, Math.max(servers.size(), uploaded.replicasWanted()));
  }

  static void forget(MetaTransaction rows, SessionId session, Grants.Range grant) {
    List<byte[]> keys = new ArrayList<>();
    try (MetaReader.Cursor cursor =
        rows.scan(Table.SESSION, key(session, grant.first()), key(session, grant.end()))) {
      while (cursor.next()) {
        keys.add(cursor.key());
      }
    }
    keys.forEach(key -> rows.delete(Table.SESSION, key));
  }

  private static byte[] key(SessionId session, long block) {
    return Keys.tagged(Keys.SESSION_UPLOAD_TAG, session.value(), block);
  }
}
