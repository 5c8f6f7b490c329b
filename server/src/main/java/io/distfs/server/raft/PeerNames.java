package io.distfs.server.raft;

import com.alipay.sofa.jraft.conf.Configuration;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.util.Endpoint;
import io.distfs.shared.id.ClusterId;
import io.distfs.shared.id.ServerId;
import java.util.Collection;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * What JRaft calls the servers of a cluster: {@code server-3:1} for server 3. Immutable.
 *
 * <p>JRaft writes peers into its log and its snapshots, so a name must outlive a change of address:
 * identity is the server's number, and only the transport looks up where it listens now. A number
 * is never given twice, so no name comes back with another memory behind it.
 */
record PeerNames(ClusterId cluster) {
  private static final String PREFIX = "server-";
  private static final Pattern OURS = Pattern.compile(PREFIX + "[1-9][0-9]{0,4}");

  /** JRaft wants a port; there is one engine per server and cluster. */
  private static final int PORT = 1;

  /** The name of the group: engines of several clusters in one process never mix. */
  String group() {
    return "distfs-" + cluster;
  }

  PeerId peer(ServerId server) {
    return new PeerId(PREFIX + server.value(), PORT);
  }

  Configuration voters(Collection<ServerId> servers) {
    Configuration voters = new Configuration();
    servers.forEach(server -> voters.addPeer(peer(server)));
    return voters;
  }

  Configuration configuration(RaftGroup group) {
    Configuration configuration = voters(group.voters());
    group.learners().forEach(server -> configuration.addLearner(peer(server)));
    return configuration;
  }

  Set<ServerId> servers(Collection<PeerId> peers) {
    Set<ServerId> servers = new TreeSet<>();
    for (PeerId peer : peers) {
      ServerId server = server(peer.getEndpoint());
      if (server == null) {
        throw new IllegalStateException("the group has the member " + peer + ", no name of ours");
      }
      servers.add(server);
    }
    return servers;
  }

  /** Whether JRaft's text of a peer could be one of {@link #peer}. */
  static boolean isOurs(String peer) {
    int colon = peer.indexOf(':');
    return colon > 0
        && OURS.matcher(peer.substring(0, colon)).matches()
        && peer.startsWith(":" + PORT, colon);
  }

  /** The server of a name, or null if it is none of ours. */
  @Nullable ServerId server(Endpoint endpoint) {
    String name = endpoint.getIp();
    return OURS.matcher(name).matches()
        ? new ServerId(Integer.parseInt(name.substring(PREFIX.length())))
        : null;
  }
}
