package io.distfs.rules.row;

import io.distfs.shared.cluster.ClusterMap;
import io.distfs.shared.id.ServerId;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Up to which entry each server had the log a while ago. A folder whose log ends before that is an
 * older copy, and has forgotten what it promised. A row of {@link Table#META}. Immutable.
 */
public record LogEnds(SortedMap<ServerId, Long> ends) {
  private static final int VERSION = 1;
  private static final int LINE_BYTES = 2 + Long.BYTES;

  public static LogEnds read(MetaReader reader) {
    byte @Nullable [] value = reader.get(Table.META, Keys.META_LOG_ENDS);
    return value == null ? new LogEnds(new TreeMap<>()) : decode(value);
  }

  public static LogEnds decode(byte[] value) {
    ValueReader in = new ValueReader("ends of logs", VERSION, value);
    SortedMap<ServerId, Long> ends = new TreeMap<>();
    for (int left = in.count(ClusterMap.SERVERS_MAX); left > 0; left--) {
      ends.put(new ServerId(in.u16()), in.i64());
    }
    in.end();
    return new LogEnds(ends);
  }

  public void store(MetaTransaction transaction) {
    ValueWriter out = new ValueWriter(VERSION, Integer.BYTES + LINE_BYTES * ends.size());
    out.i32(ends.size());
    ends.forEach((server, index) -> out.u16(server.value()).i64(index));
    transaction.put(Table.META, Keys.META_LOG_ENDS, out.toBytes());
  }

  /** Of a server; 0 if nothing is known of it. */
  public long of(ServerId server) {
    return ends.getOrDefault(server, 0L);
  }
}
