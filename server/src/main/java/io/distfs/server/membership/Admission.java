package io.distfs.server.membership;

import io.distfs.rules.row.Members;
import io.distfs.rules.row.ServerStates;
import io.distfs.server.cluster.ReportBoard;
import io.distfs.server.metadata.MetadataState;
import io.distfs.server.metadata.SystemCommands;
import io.distfs.server.raft.RaftEngine;
import io.distfs.server.raft.RaftGroup;
import io.distfs.server.raft.Voters;
import io.distfs.server.replication.Peers;
import io.distfs.shared.cluster.HostPort;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.id.ServerId;
import io.distfs.shared.message.HealingChange;
import io.distfs.shared.message.Introduction;
import io.distfs.shared.message.Mutation;
import io.distfs.shared.message.Outcome;
import io.distfs.shared.message.Result;
import io.distfs.shared.message.WaitingServer;
import io.distfs.shared.route.Call;
import io.distfs.shared.runtime.Scheduler;
import io.distfs.shared.transport.Greeting;
import io.distfs.shared.transport.PeerRpc;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Admits servers and sees them into and out of the cluster, where this one leads. {@link #run} is
 * for one thread, all else thread-safe.
 */
public final class Admission {
  private static final Logger LOG = LoggerFactory.getLogger(Admission.class);

  /**
   * What a learner may lack when it enters the map; it is sent entries a little later than the
   * voters.
   */
  private static final long LAG_ENTRIES_MAX = 1_000;

  private final Parts parts;
  private final PromotionBackoff backoff = new PromotionBackoff();

  /** Whether a step has begun and not ended. */
  private final AtomicBoolean underWay = new AtomicBoolean();

  /** Those that wait and have answered last, where this server leads. */
  private volatile List<Members.Waiting> answering = List.of();

  /** Whose step has failed last: others have their turn before it. */
  private volatile @Nullable ServerId failed;

  /** What this works with. */
  public record Parts(
      RaftEngine raft,
      Voters voters,
      MetadataState state,
      SystemCommands commands,
      Peers peers,
      PeerRpc rpc,
      ReportBoard board) {}

  /** Over these parts, which stay the caller's. */
  public Admission(Parts parts) {
    this.parts = parts;
  }

  /**
   * {@code ADMIT}: a number for a folder without a memory, to the leader, over its admin socket.
   * Refused where another process answers at the address: the server it wants to replace still
   * runs.
   */
  public void admit(Mutation.AdmitServer wish, Call<ServerId> call) {
    if (!parts.raft().isLeader()) {
      call.redirect(parts.raft().leader());
      return;
    }

    call.replyLater(parts.rpc().greet(wish.address()).thenCompose(answer -> admit(wish, answer)));
  }

  private CompletableFuture<ServerId> admit(Mutation.AdmitServer wish, Greeting answer) {
    Introduction there = answer.introduction();
    if (there == null || !there.folder().equals(wish.folder())) {
      throw new FsException(
          Errno.EBUSY,
          "server %s is still running at %s: stop it before it is replaced"
              .formatted(answer.identity().server(), wish.address()));
    }
    return parts.commands().propose(wish).thenApply(outcome -> number(wish, outcome));
  }

  private static ServerId number(Mutation.AdmitServer wish, Outcome outcome) {
    if (outcome.errno() == Errno.OK && outcome.result() instanceof Result.Granted granted) {
      LOG.info("the server at {} now has ID {}", wish.address(), granted.first());
      return new ServerId((int) granted.first());
    }
    throw new FsException(
        outcome.errno(), "no server of the cluster has the address " + wish.address());
  }

  /** One step for servers that wait, a few times a second on the leader. */
  public void run() {
    List<Members.Waiting> waiting = inTurn(candidates());
    if (!underWay.compareAndSet(false, true)) {
      return;
    }
    long applied = parts.state().appliedIndex();
    var _ =
        responding(toGreet(waiting))
            .thenComposeAsync(
                greeted -> takeNext(waiting, greeted, applied), Scheduler.current().commonPool())
            .whenComplete(
                (_, error) -> {
                  underWay.set(false);
                  if (error != null) { // the next round begins anew, here or on the next leader
                    LOG.debug("no step for the servers that wait: {}", error.toString());
                  }
                });
  }

  private List<Members.Waiting> candidates() {
    return Membership.candidates(
        parts.state().clusterMap(), parts.state().members(), parts.voters().group().servers());
  }

  /** An out voter too: a greeting returns the vote, so only a failed one may take it away. */
  private List<ServerId> toGreet(List<Members.Waiting> waiting) {
    ServerStates states = parts.state().serverStates();
    return Stream.concat(
            waiting.stream().map(each -> each.server().id()),
            states.states().keySet().stream().filter(id -> states.of(id).out()))
        .distinct()
        .toList();
  }

  /** Servers lost before a recovery may stay away for ever: the group is not to wait for them. */
  private CompletableFuture<Map<ServerId, Greeting>> responding(List<ServerId> servers) {
    Map<ServerId, Greeting> responding = new ConcurrentHashMap<>();
    CompletableFuture<?>[] asked =
        servers.stream()
            .map(
                id ->
                    greet(id)
                        .handle(
                            (greeting, _) ->
                                greeting == null ? null : responding.put(id, greeting)))
            .toArray(CompletableFuture[]::new);
    return CompletableFuture.allOf(asked).thenApply(_ -> responding);
  }

  private CompletableFuture<Greeting> greet(ServerId server) {
    HostPort address = parts.peers().address(server);
    return address == null
        ? CompletableFuture.failedFuture(new FsException(Errno.EHOSTDOWN, "nobody knows where"))
        : parts.rpc().greet(address);
  }

  /** Who waits to come into the cluster, as far as this server knows, and for what. */
  public List<WaitingServer> waiting() {
    Members members = parts.state().members();
    List<Members.Waiting> heard = parts.raft().isLeader() ? answering : members.waiting();
    return members.waiting().stream()
        .map(
            each -> {
              HostPort address = parts.peers().address(each.server().id());
              return new WaitingServer(
                  each.server().id(),
                  address == null ? each.server().address() : address,
                  each.replaces(),
                  Membership.reason(parts.state().clusterMap(), members, heard, each));
            })
        .toList();
  }

  private CompletableFuture<?> takeNext(
      List<Members.Waiting> waiting, Map<ServerId, Greeting> greeted, long appliedIndex) {
    ServerStates states = parts.state().serverStates();
    List<Members.Waiting> heard =
        waiting.stream()
            .filter(
                each ->
                    greeted.containsKey(each.server().id())
                        && !states.of(each.server().id()).leaving())
            .toList();
    answering = heard;
    RaftGroup group = parts.voters().group();
    ServerId self = parts.raft().leader();
    if (self == null || !parts.raft().isLeader() || group.voters().isEmpty()) {
      return CompletableFuture.completedFuture(null);
    }
    MetadataState state = parts.state();
    GroupPlanner planner =
        new GroupPlanner(
            state.clusterMap(),
            state.members(),
            states,
            group,
            contacts(heard, greeted, appliedIndex));
    if (planner.joiningLearners().findAny().isPresent()) {
      parts.voters().retainLog(true);
    }
    Membership.Step step = planner.next(self);
    return step == null ? CompletableFuture.completedFuture(null) : take(step, planner);
  }

  private GroupPlanner.Contacts contacts(
      List<Members.Waiting> heard, Map<ServerId, Greeting> greeted, long appliedIndex) {
    Set<ServerId> responsive = new HashSet<>(parts.board().responsive());
    responsive.addAll(greeted.keySet());
    Set<ServerId> caughtUp = new HashSet<>();
    greeted.forEach(
        (server, greeting) -> {
          Introduction there = greeting.introduction();
          if (there != null && there.logEnd() > Math.max(0, appliedIndex - LAG_ENTRIES_MAX)) {
            caughtUp.add(server);
          }
        });
    Set<ServerId> ready =
        VoterPolicy.ready(
            parts.state().clusterMap(),
            parts.state().members(),
            parts.board().members(),
            appliedIndex);
    return new GroupPlanner.Contacts(
        responsive, backoff.due(ready, Scheduler.current().nanos()), heard, caughtUp);
  }

  /** Those behind the one that failed last, then from the front on. */
  private List<Members.Waiting> inTurn(List<Members.Waiting> waiting) {
    ServerId last = failed;
    List<Members.Waiting> inTurn = new ArrayList<>(waiting);
    inTurn.sort(
        Comparator.comparing(each -> last != null && each.server().id().value() <= last.value()));
    return inTurn;
  }

  private CompletableFuture<?> take(Membership.Step step, GroupPlanner planner) {
    CompletableFuture<?> taken =
        switch (step) {
          case Membership.Step.Vote vote ->
              parts.voters().reconfigure(planner.withVoters(vote.voters()));
          case Membership.Step.MoveVote move -> {
            List<RaftGroup> stages = planner.stages(move);
            yield parts
                .voters()
                .reconfigure(stages.getFirst())
                .thenCompose(_ -> parts.voters().reconfigure(stages.getLast()));
          }
          case Membership.Step.Learn(Set<ServerId> learners) ->
              parts.voters().reconfigure(new RaftGroup(planner.group().voters(), learners));
          case Membership.Step.Seat seat -> {
            parts.voters().retainLog(false);
            yield parts.commands().propose(new Mutation.SeatServer(seat.newcomer()));
          }
          case Membership.Step.HandOver(ServerId heir) -> {
            parts.raft().transferLeadership(heir);
            yield CompletableFuture.completedFuture(null);
          }
          case Membership.Step.Retire(ServerId server) ->
              parts.commands().propose(new Mutation.Heal(new HealingChange.Retire(server)));
        };
    return taken.whenComplete(
        (_, error) -> {
          failed = error == null ? null : first(step);
          if (error == null) {
            LOG.info("done: {}", step);
          } else {
            backoff.failed(step, Scheduler.current().nanos());
            LOG.info("membership step {} is pending: {}", step, error.getMessage());
          }
        });
  }

  private static @Nullable ServerId first(Membership.Step step) {
    return switch (step) {
      case Membership.Step.Vote vote -> vote.newcomers().stream().findFirst().orElse(null);
      case Membership.Step.Seat seat -> seat.newcomer();
      case Membership.Step.MoveVote _,
          Membership.Step.Learn _,
          Membership.Step.HandOver _,
          Membership.Step.Retire _ ->
          null;
    };
  }
}
