package io.distfs.integration.nemesis;

import io.distfs.integration.harness.Shell;
import io.distfs.integration.harness.TestHosts;
import io.distfs.shared.cluster.HostPort;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * The network of a cluster under test: a host for each server, a spare host for each server's
 * clone, and this process as the clients' host. Needs network and mount namespaces of its own. Not
 * thread-safe.
 */
final class Wires implements AutoCloseable {
  /** The clients' node; servers count from 1. */
  static final int CLIENTS = 0;

  private static final String TABLE =
      """
      add table ip nemesis
      add chain ip nemesis drops { type filter hook input priority 0; }
      flush chain ip nemesis drops
      """;

  private final int servers;
  private final TestHosts hosts;
  private final String clients;
  private final Set<Wire> cut = new HashSet<>();

  /** One direction. */
  private record Wire(int from, int to) {}

  Wires(int servers) {
    this.servers = servers;
    // Namespace names and the clients' key must not reach the machine that runs the tests.
    Shell.bash(
        "for each in /run/netns /etc/distfs; do mkdir -p $each; mount -t tmpfs none $each; done");
    hosts = TestHosts.make(2 * servers);
    clients = hosts.connectSelf();
    filter(CLIENTS); // a failed round may have left rules
  }

  TestHosts hosts() {
    return hosts;
  }

  /** Where the servers are reached. */
  List<HostPort> addresses() {
    return IntStream.rangeClosed(1, servers)
        .mapToObj(server -> new HostPort(address(server), HostPort.DEFAULT_PORT))
        .toList();
  }

  private String address(int node) {
    return node == CLIENTS ? clients : hosts.host(node - 1).address();
  }

  /** Drops all packets from one node to another, or passes them again. */
  void cut(int from, int to, boolean now) {
    Wire wire = new Wire(from, to);
    if (now ? cut.add(wire) : cut.remove(wire)) {
      filter(to);
    }
  }

  private void filter(int node) {
    String rules =
        cut.stream()
            .filter(wire -> wire.to() == node)
            .map(wire -> "add rule ip nemesis drops ip saddr " + address(wire.from()) + " drop\n")
            .collect(Collectors.joining());
    List<String> command = List.of("nft", TABLE + rules);
    Shell.ok(node == CLIENTS ? command : hosts.host(node - 1).command(command));
  }

  @Override
  public void close() {
    hosts.close();
  }
}
