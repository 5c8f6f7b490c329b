package io.distfs.csi.server;

import io.distfs.client.admin.AccessClient;
import io.distfs.client.admin.AdminClient;
import io.distfs.client.clock.ClientClock;
import io.distfs.client.clock.Deadline;
import io.distfs.client.machine.KnownServers;
import io.distfs.client.machine.Machine;
import io.distfs.shared.cluster.HostPort;
import io.distfs.shared.key.Token;
import io.distfs.shared.message.AdminRequest;
import io.distfs.shared.message.ClusterState;
import io.distfs.shared.message.IssuedToken;
import io.distfs.shared.message.KeyedServer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Keeps the Secret in step with the running server. Confined to one thread. */
final class SecretPublisher {
  private static final Logger LOG = LoggerFactory.getLogger(SecretPublisher.class);
  private static final Duration TOKEN_LIFE = Duration.ofHours(1);
  private static final Duration TOKEN_RENEWAL = Duration.ofMinutes(20);

  private final SecretClient secrets;
  private final String pod;
  private final AdminClient admin;
  private final AccessClient access;
  private final HostPort server;
  private final PendingKey key;
  private final @Nullable NodeAccess nodes;
  private final PendingKey nodeKey;

  /**
   * Kept between rounds, like the key, so that failed writes do not use up the cluster's tokens.
   */
  private @Nullable Invitation invitation;

  private record Invitation(String token, List<KeyedServer> servers, Deadline renewal) {}

  SecretPublisher(SecretClient secrets, @Nullable NodeAccess nodes, String pod, HostPort server)
      throws IOException {
    this.nodes = nodes;
    this.secrets = secrets;
    this.pod = pod;
    this.server = server;
    this.admin = new AdminClient(List.of(server));
    this.access = new AccessClient(List.of(server));
    this.key = new PendingKey(access, "kubernetes");
    this.nodeKey = new PendingKey(access, "kubernetes-nodes");
  }

  void update() throws IOException {
    ClusterState state = admin.clusterState(server);
    ClusterSecret secret = secrets.read();
    String cluster = state.map().cluster().toString();
    if (secret.has(ClusterSecret.CLUSTER) && !secret.text(ClusterSecret.CLUSTER).equals(cluster)) {
      throw new IOException(
          "it records cluster %s, but this server belongs to %s; see docs/guide/kubernetes.md#operate-the-servers"
              .formatted(secret.text(ClusterSecret.CLUSTER), cluster));
    }
    // No key or token appears without it, so a cluster is recorded before it can hold a file.
    secret.recordCluster(cluster);
    if (state.leader() != null && state.map().server(state.answering()) != null) {
      secret.put(ClusterSecret.MEMBER_PREFIX + pod, state.answering().toString());
    }
    boolean leads = state.answering().equals(state.leader()) && !state.local().keyed().isEmpty();
    if (leads) {
      addAccess(secret, state);
    }
    if (secret.isChanged()) {
      secrets.write(secret);
      LOG.info("updated the Secret of cluster {}", cluster);
    }
    if (secret.has(ClusterSecret.CLIENT_KEY)) {
      key.published();
    }
    if (leads && nodes != null) {
      nodes.update(secret, access, nodeKey);
    }
  }

  private void addAccess(ClusterSecret secret, ClusterState state) throws IOException {
    List<KeyedServer> servers = state.local().keyed();
    if (!secret.has(ClusterSecret.CLIENT_KEY)) {
      secret.put(ClusterSecret.CLIENT_KEY, key.enrolled(null));
    }
    Path known = Machine.serversBeside(key.file());
    Files.deleteIfExists(known);
    KnownServers.load(known).learn(state.map().cluster(), servers);
    secret.put(ClusterSecret.SERVER_KEYS, Files.readAllBytes(known));
    secret.put(
        ClusterSecret.SERVERS,
        servers.stream().map(one -> one.address().toString()).collect(Collectors.joining(",")));
    secret.retainMembers(state.map().servers().stream().map(one -> one.id().toString()).toList());
    // A token names the servers' addresses and keys.
    if (invitation == null
        || invitation.renewal().passed()
        || !invitation.servers().equals(servers)) {
      invitation =
          new Invitation(
              access
                  .newToken(
                      new AdminRequest.MakeToken(
                          Token.Role.SERVER, TOKEN_LIFE.toSeconds(), IssuedToken.ANY_NUMBER))
                  .text(),
              servers,
              Deadline.in(ClientClock.system(), TOKEN_RENEWAL));
    }
    secret.put(ClusterSecret.TOKEN, invitation.token());
  }
}
