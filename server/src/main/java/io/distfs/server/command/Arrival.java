package io.distfs.server.command;

import io.distfs.server.assembly.ServerSettings;
import io.distfs.server.cluster.DataFolder;
import io.distfs.server.cluster.FolderLayout;
import io.distfs.server.security.PeerClient;
import io.distfs.shared.cluster.HostPort;
import io.distfs.shared.config.ByteSize;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.id.ServerId;
import io.distfs.shared.message.ClusterState;
import io.distfs.shared.message.KeyedServer;
import io.distfs.shared.message.RepairStatus;
import io.distfs.shared.message.WaitingServer;
import io.distfs.shared.transport.Identity;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Reports a server's place in its cluster, as far as the leader confirms it. Stateless. */
final class Arrival {
  /**
   * To get its vote; the metadata of a large filesystem takes longer, and nobody waits for that.
   */
  private static final Duration WAIT_MAX = Duration.ofSeconds(45);

  private static final long PAUSE_MILLIS = 300;

  private Arrival() {}

  /**
   * A sentence or two; null where the server does not run.
   *
   * @param replaces whose place it takes, if that was said
   * @throws FsException EHOSTDOWN if it runs and no leader confirms it
   */
  static @Nullable String text(ServerSettings settings, @Nullable ServerId replaces)
      throws InterruptedException {
    Identity identity = DataFolder.identity(settings.data());
    ServerId self = Objects.requireNonNull(identity.server());
    String answers = "Server " + self + " answers at " + settings.address();
    long until = System.nanoTime() + WAIT_MAX.toNanos();
    boolean isConfirmed = false;
    try (PeerClient peers = new PeerClient(new FolderLayout(settings.data()), identity.cluster())) {
      while (System.nanoTime() - until < 0) {
        ClusterState own = peers.stateOrNull(settings.here());
        if (own == null) {
          return null;
        }
        HostPort announced = address(own, self);
        if (announced != null && !announced.equals(settings.address())) {
          return "Server %s still runs at %s. Restart it to move it to %s."
              .formatted(self, announced, settings.address());
        }
        ClusterState state = peers.leaderState(own);
        isConfirmed = state != null && isReached(state, own, settings.address());
        if (state != null && isConfirmed) {
          WaitingServer waiting = waiting(state, self);
          if (waiting != null && waiting.replaces() != null) {
            replaces = waiting.replaces();
          }
          String outcome = outcome(state, self, replaces);
          if (outcome != null) {
            return answers + outcome;
          }
        }
        Thread.sleep(PAUSE_MILLIS);
      }
    }
    if (!isConfirmed) {
      throw new FsException(
          Errno.EHOSTDOWN,
          "server %s runs, but no leader has reached it at %s: see 'distfs status' and the server's log"
              .formatted(self, settings.address()));
    }
    return answers + ". 'distfs servers' shows the progress of the join.";
  }

  /**
   * Refuses {@code --replace} for a directory that was a member before, and so has replaced nobody.
   *
   * @throws FsException EINVAL
   */
  static void requireReplaced(ServerSettings settings, ServerId replaces) {
    Identity identity = DataFolder.identity(settings.data());
    ServerId self = Objects.requireNonNull(identity.server());
    try (PeerClient peers = new PeerClient(new FolderLayout(settings.data()), identity.cluster())) {
      boolean isInPlace =
          self.equals(replaces)
              || peers.servers().stream()
                  .filter(peer -> !peer.server().equals(replaces) && !peer.server().equals(self))
                  .map(peer -> peers.stateOrNull(peer.address()))
                  .filter(Objects::nonNull)
                  .limit(1)
                  .anyMatch(
                      state ->
                          state.map().server(replaces) != null && state.map().server(self) != null);
      if (isInPlace) {
        throw new FsException(
            Errno.EINVAL,
            "%s is server %s already, and cannot replace server %s: that takes an empty data directory"
                .formatted(settings.data(), self, replaces));
      }
    }
  }

  private static @Nullable HostPort address(ClusterState state, ServerId server) {
    return state.local().keyed().stream()
        .filter(each -> each.server().equals(server))
        .map(KeyedServer::address)
        .findFirst()
        .orElse(null);
  }

  private static boolean isReached(ClusterState leaders, ClusterState own, HostPort address) {
    WaitingServer waiting = waiting(leaders, own.answering());
    if (waiting != null) {
      return waiting.reason() != WaitingServer.Reason.START;
    }
    return own.leader() != null && address.equals(address(leaders, own.answering()));
  }

  /** The rest of the report by the leader's state; null while that is about to change. */
  static @Nullable String outcome(ClusterState state, ServerId self, @Nullable ServerId replaces) {
    List<WaitingServer> all = state.local().waiting();
    WaitingServer waiting = waiting(state, self);
    if (waiting != null
        && waiting.reason() == WaitingServer.Reason.THIRD_SERVER
        && all.size() == 1) {
      return ". It waits for a third server, because two would both be needed for quorum"
          + " ('distfs servers pair' accepts that).";
    }
    RepairStatus repair = state.local().repair();
    boolean isChanging =
        all.stream().anyMatch(each -> each.reason() == WaitingServer.Reason.METADATA);
    if (repair == null || isChanging || state.map().server(self) == null) {
      return null;
    }
    boolean inPlace = replaces != null && state.map().server(replaces) == null;
    return (inPlace ? " in place of server " + replaces : "")
        + ". "
        + copies(state, repair, inPlace);
  }

  private static @Nullable WaitingServer waiting(ClusterState state, ServerId server) {
    return state.local().waiting().stream()
        .filter(each -> each.server().equals(server))
        .findFirst()
        .orElse(null);
  }

  private static String copies(ClusterState state, RepairStatus repair, boolean inPlace) {
    String toGo = ByteSize.about(repair.bytesToCopy());
    int copies = state.map().replicas();
    if (inPlace) {
      return repair.isWhole()
          ? "Every file has its copies."
          : toGo + " to copy, see 'distfs status'.";
    }
    String get =
        switch (copies) {
          case 1 -> "Files have one copy until three servers have joined";
          case 2 -> "Files get two copies";
          case 3 -> "Files get three copies";
          default -> "Files get " + copies + " copies";
        };
    return repair.isWhole() ? get + "." : get + ": " + toGo + " to go, see 'distfs status'.";
  }
}
