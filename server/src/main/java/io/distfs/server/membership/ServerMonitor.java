package io.distfs.server.membership;

import io.distfs.rules.row.ServerState;
import io.distfs.rules.row.ServerStates;
import io.distfs.server.cluster.ReportBoard;
import io.distfs.server.cluster.ServerRoles;
import io.distfs.server.metadata.MetadataState;
import io.distfs.server.metadata.SystemCommands;
import io.distfs.server.raft.RaftEngine;
import io.distfs.server.raft.RaftGroup;
import io.distfs.server.raft.Voters;
import io.distfs.shared.cluster.ClusterMap;
import io.distfs.shared.cluster.ServerInfo;
import io.distfs.shared.config.TimeSpan;
import io.distfs.shared.error.Errno;
import io.distfs.shared.fs.Timestamp;
import io.distfs.shared.id.ServerId;
import io.distfs.shared.message.ClusterState;
import io.distfs.shared.message.HealingChange;
import io.distfs.shared.message.Mutation;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Commits the decisions of {@link ServerPolicy} while this server leads. Confined to one thread.
 */
public final class ServerMonitor {
  private static final Logger LOG = LoggerFactory.getLogger(ServerMonitor.class);

  private final Parts parts;
  private final SilenceClock clock = new SilenceClock();
  private CompletableFuture<?> proposed = CompletableFuture.completedFuture(null);

  /**
   * What the monitor works with; all of it stays the caller's.
   *
   * @param healAfter the current value of that setting
   */
  public record Parts(
      RaftEngine raft,
      Voters voters,
      MetadataState state,
      SystemCommands commands,
      ReportBoard board,
      Supplier<Duration> healAfter,
      Supplier<Timestamp> wallClock,
      LongSupplier nanoClock) {}

  /** A monitor over these parts. */
  public ServerMonitor(Parts parts) {
    this.parts = parts;
  }

  /** One round, about twice a second. */
  public void run() {
    publishRoles();
    if (!parts.raft().isLeader()) {
      clock.reset();
      return;
    }
    boolean idle =
        proposed.isDone(); // before the state is read, which then shows what was proposed
    ClusterMap map = parts.state().clusterMap();
    ServerStates states = parts.state().serverStates();
    parts.board().keepOnly(map);
    List<ClusterState.Member> reports = parts.board().members();
    clock.tick(map, reports, parts.nanoClock().getAsLong());
    if (idle) {
      List<ServerPolicy.Observed> servers =
          map.servers().stream().map(info -> observe(info, states.of(info.id()), reports)).toList();
      proposed =
          CompletableFuture.allOf(
              ServerPolicy.changes(servers, map.epoch(), parts.wallClock().get().seconds()).stream()
                  .map(this::propose)
                  .toArray(CompletableFuture[]::new));
    }
  }

  /** On followers too, so that the roles are right from the first moment of a leadership. */
  private void publishRoles() {
    RaftGroup group = parts.voters().group();
    if (group.voters().isEmpty()) {
      return;
    }
    ServerStates states = parts.state().serverStates();
    Set<ServerId> nonVoters =
        new HashSet<>(parts.state().clusterMap().servers().stream().map(ServerInfo::id).toList());
    Set<ServerId> departing = new HashSet<>(nonVoters);
    departing.removeIf(id -> !states.of(id).isDeparting());
    nonVoters.removeAll(group.voters());
    nonVoters.addAll(group.learners()); // some are about to enter the map
    parts.board().setRoles(new ServerRoles(nonVoters, departing));
  }

  /**
   * Whether a dead server has yet to lose its vote, or a learner to take one; until then a further
   * failure may cost the quorum. Thread-safe.
   */
  public boolean isDroppingVotes() {
    MetadataState state = parts.state();
    ClusterMap map = state.clusterMap();
    Set<ServerId> voters =
        map.servers().stream()
            .map(ServerInfo::id)
            .filter(parts.board().roles()::votes)
            .collect(Collectors.toSet());
    Set<ServerId> responsive = parts.board().responsive();
    Set<ServerId> ready =
        VoterPolicy.ready(map, state.members(), parts.board().members(), state.appliedIndex());
    return Departures.dropVotes(state.serverStates(), voters, responsive) != null
        || new VoterPolicy(map, state.serverStates(), voters, responsive, ready)
            .restore()
            .isPresent();
  }

  private ServerPolicy.Observed observe(
      ServerInfo info, ServerState state, List<ClusterState.Member> reports) {
    Optional<ClusterState.Member> member =
        reports.stream()
            .filter(each -> each.report().server().equals(info.id()) && !each.report().opening())
            .findFirst();
    boolean overdue = clock.silence(info.id()).compareTo(parts.healAfter().get()) >= 0;
    return new ServerPolicy.Observed(
        info,
        state,
        member.map(ClusterState.Member::report).orElse(null),
        member.filter(ClusterState.Member::alive).isPresent(),
        overdue);
  }

  private CompletableFuture<?> propose(HealingChange change) {
    return parts
        .commands()
        .propose(new Mutation.Heal(change))
        .whenComplete(
            (outcome, error) -> {
              if (error == null && outcome.errno() == Errno.OK) {
                log(change);
              } else {
                LOG.debug(
                    "{} was not committed: {}",
                    change,
                    error == null ? outcome.errno() : error.toString());
              }
            });
  }

  private void log(HealingChange change) {
    switch (change) {
      case HealingChange.SetOut set when set.out() ->
          LOG.warn(
              "server {} is out: unresponsive for {} (heal-after); its replicas no longer count",
              set.server(),
              TimeSpan.text(parts.healAfter().get()));
      case HealingChange.SetOut set ->
          LOG.info("server {} is no longer out: its replicas count again", set.server());
      case HealingChange.SetPlacement set ->
          LOG.info(
              "server {} has weight {}{}",
              set.server(),
              set.weight(),
              set.domain().isEmpty() ? "" : " in failure domain " + set.domain());
      default -> LOG.info("committed {}", change);
    }
  }
}
