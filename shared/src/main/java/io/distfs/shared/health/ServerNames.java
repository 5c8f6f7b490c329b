package io.distfs.shared.health;

import io.distfs.shared.cluster.HostPort;
import io.distfs.shared.cluster.ServerInfo;
import io.distfs.shared.fs.FileName;
import io.distfs.shared.id.ServerId;
import io.distfs.shared.message.ClusterState;
import java.nio.charset.StandardCharsets;
import java.util.StringJoiner;

/** How messages name a server, so that an operator finds its machine. Immutable. */
public record ServerNames(ClusterState state) {
  /** Uses the advertised addresses. */
  public ServerNames {
    state = state.asOthersReachIt();
  }

  /** Such as {@code server 2 at 10.0.0.12:7400 (host b, domain rack-a)}. */
  public String of(ServerId id) {
    ServerInfo server = state.map().server(id);
    return server == null ? "server " + id : of(id, server.address());
  }

  /** The same for a server that may not be in the cluster map yet. */
  public String of(ServerId id, HostPort address) {
    return "server " + id + " at " + address + location(id);
  }

  /** Host and failure domain in parentheses, after a space; empty if neither is known. */
  public String location(ServerId id) {
    ServerInfo server = state.map().server(id);
    StringJoiner location = new StringJoiner(", ", " (", ")").setEmptyValue("");
    String host = state.observation(id).host();
    if (!host.isEmpty()) {
      location.add("host " + host);
    }
    if (server != null && !server.failureDomain().isEmpty()) {
      location.add("domain " + server.failureDomain());
    }
    return printable(location.toString());
  }

  static String printable(String untrusted) {
    return FileName.printable(untrusted.getBytes(StandardCharsets.UTF_8));
  }
}
