package io.distfs.rules.row;

import io.distfs.shared.cluster.ClusterMap;
import io.distfs.shared.cluster.ServerInfo;
import io.distfs.shared.id.ServerId;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * The servers that are not in normal service: a row of {@link Table#META}. Every change raises the
 * epoch of the cluster map. Immutable.
 */
public record ServerStates(Map<ServerId, ServerState> states) {
  /** All servers are in normal service. */
  public static final ServerStates NORMAL = new ServerStates(Map.of());

  private static final int VERSION = 1;
  private static final int LINE_BYTES = Short.BYTES + 1 + Long.BYTES;
  private static final int OUT = 1;
  private static final int DRAINING = 2;
  private static final int LEAVING = 4;

  public ServerStates {
    states = Collections.unmodifiableMap(new TreeMap<>(states));
  }

  /** The state of a server in the map. */
  public ServerState of(ServerId server) {
    return states.getOrDefault(server, ServerState.NORMAL);
  }

  /** The same with another state for one server. */
  public ServerStates with(ServerId server, ServerState state) {
    Map<ServerId, ServerState> next = new TreeMap<>(states);
    next.put(server, state);
    next.remove(server, ServerState.NORMAL);
    return new ServerStates(next);
  }

  /** The servers of the map that are neither draining nor leaving. */
  public List<ServerId> staying(ClusterMap map) {
    return map.servers().stream().map(ServerInfo::id).filter(id -> !of(id).isDeparting()).toList();
  }

  /** The servers of the map that take new blocks. */
  public List<ServerId> inService(ClusterMap map) {
    return map.servers().stream().map(ServerInfo::id).filter(id -> of(id).acceptsBlocks()).toList();
  }

  public static ServerStates read(MetaReader reader) {
    byte[] value = reader.get(Table.META, Keys.META_SERVER_STATES);
    return value == null ? NORMAL : decode(value);
  }

  public static ServerStates decode(byte[] value) {
    ValueReader in = new ValueReader("server states", VERSION, value);
    Map<ServerId, ServerState> states = new TreeMap<>();
    for (int left = in.count(ClusterMap.SERVERS_MAX); left > 0; left--) {
      int server = in.u16();
      int flags = in.u8();
      if (server == 0 || flags > (OUT | DRAINING | LEAVING)) {
        throw new CorruptStateException(
            "stored state of server " + server + " with flags " + flags);
      }
      states.put(
          new ServerId(server),
          new ServerState(
              (flags & OUT) != 0, (flags & DRAINING) != 0, (flags & LEAVING) != 0, in.i64()));
    }
    in.end();
    return new ServerStates(states);
  }

  public byte[] encode() {
    ValueWriter out = new ValueWriter(VERSION, Integer.BYTES + LINE_BYTES * states.size());
    out.i32(states.size());
    states.forEach(
        (server, state) -> {
          int flags =
              (state.out() ? OUT : 0)
                  | (state.draining() ? DRAINING : 0)
                  | (state.leaving() ? LEAVING : 0);
          out.u16(server.value()).u8(flags).i64(state.quietUntilSeconds());
        });
    return out.toBytes();
  }
}
