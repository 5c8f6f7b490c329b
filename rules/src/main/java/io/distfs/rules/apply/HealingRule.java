package io.distfs.rules.apply;

import io.distfs.rules.row.BlockRecord;
import io.distfs.rules.row.Keys;
import io.distfs.rules.row.MovedUploads;
import io.distfs.rules.row.Records;
import io.distfs.rules.row.Refusal;
import io.distfs.rules.row.ServerState;
import io.distfs.rules.row.ServerStates;
import io.distfs.rules.row.Table;
import io.distfs.shared.cluster.ClusterMap;
import io.distfs.shared.cluster.ServerInfo;
import io.distfs.shared.error.Errno;
import io.distfs.shared.id.BlockId;
import io.distfs.shared.id.ServerId;
import io.distfs.shared.message.HealingChange;
import io.distfs.shared.message.LostCopies;
import io.distfs.shared.message.Result;
import io.distfs.shared.message.ServerRequest;
import java.util.ArrayList;
import java.util.List;

/** Applies the leader's changes to replicas and to the states of servers. Stateless. */
final class HealingRule {
  private HealingRule() {}

  static Result change(Transition transition, HealingChange change) {
    switch (change) {
      case HealingChange.UpdateReplicas(var updates) -> update(transition, updates);
      case HealingChange.MarkBad(LostCopies replicas) -> markBad(transition, replicas);
      case HealingChange.SetOut(ServerId server, boolean out) ->
          publish(transition, server, state(transition, server).withOut(out));
      case HealingChange.SetDraining set -> setDraining(transition, set);
      case HealingChange.SetQuiet set -> setQuiet(transition, set);
      case HealingChange.SetPlacement set -> setPlacement(transition, set);
      case HealingChange.MoveUploads move -> moveUploads(transition, move);
      case HealingChange.Leave leave -> leave(transition, leave);
      case HealingChange.Retire(ServerId server) -> retire(transition, server);
    }
    return new Result.None();
  }

  private static void update(Transition transition, List<HealingChange.ReplicaUpdate> updates) {
    ServerStates states = ServerStates.read(transition.transaction());
    for (HealingChange.ReplicaUpdate update : updates) {
      BlockRecord record = transition.records().block(update.block());
      if (record == null) {
        discardReplicas(transition, update);
        continue;
      }
      ReplicaInvariant.Accepted accepted =
          ReplicaInvariant.apply(record.row(), update, transition.cluster(), states);
      if (accepted != null) {
        MovedBlocks.update(transition, record.withRow(accepted.row()));
        accepted
            .deletions()
            .forEach(server -> Blocks.queueReclaim(transition, server, update.block()));
      }
    }
  }

  /**
   * The block was freed while it was copied. Its ID is never used again, but no sweep takes it
   * while its grant is open.
   */
  private static void discardReplicas(Transition transition, HealingChange.ReplicaUpdate update) {
    for (ServerId server : update.verified()) {
      if (transition.cluster().server(server) != null) {
        Blocks.queueReclaim(transition, server, update.block());
      }
    }
  }

  /** An unchanged epoch shows that no target has been told to delete the block since its copy. */
  private static void moveUploads(Transition transition, HealingChange.MoveUploads move) {
    Refusal.when(move.epoch() != transition.cluster().epoch(), Errno.EAGAIN);
    Refusal.when(!state(transition, move.from()).isDeparting(), Errno.EINVAL);
    for (HealingChange.Upload upload : move.uploads()) {
      List<ServerId> lasting =
          upload.servers().stream()
              .distinct()
              .filter(server -> state(transition, server).acceptsBlocks())
              .toList();
      Refusal.when(lasting.size() < transition.cluster().replicas(), Errno.EINVAL);
      Records records = transition.records();
      if (records.block(upload.block()) == null
          && records.grants(upload.session()).blockRange(upload.block().value()) != null) {
        MovedUploads.put(transition.transaction(), upload.session(), upload.block(), lasting);
        Blocks.queueReclaim(transition, move.from(), upload.block());
      }
    }
  }

  private static void markBad(Transition transition, LostCopies replicas) {
    for (BlockId block : replicas.blocks()) {
      BlockRecord record = transition.records().block(block);
      if (record != null) {
        MovedBlocks.update(transition, record.withRow(record.row().withBad(replicas.server())));
      }
    }
  }

  private static void setDraining(Transition transition, HealingChange.SetDraining set) {
    ServerState state = state(transition, set.server());
    Refusal.when(state.leaving(), Errno.EBUSY);
    if (set.draining()) {
      requireEnoughOthers(transition, set.server());
    }
    publish(transition, set.server(), state.withDraining(set.draining()));
  }

  private static void setQuiet(Transition transition, HealingChange.SetQuiet set) {
    Refusal.when(set.seconds() > ServerRequest.Quiet.SECONDS_MAX, Errno.EINVAL);
    long until = set.seconds() == 0 ? 0 : transition.now().seconds() + set.seconds();
    publish(transition, set.server(), state(transition, set.server()).withQuietUntil(until));
  }

  private static void setPlacement(Transition transition, HealingChange.SetPlacement set) {
    ClusterMap map = transition.cluster();
    Refusal.when(map.server(set.server()) == null, Errno.ENODEV);
    Refusal.when(set.weight() < 1 || set.weight() > ServerInfo.WEIGHT_MAX, Errno.EINVAL);
    List<ServerInfo> servers = new ArrayList<>(map.servers());
    servers.replaceAll(
        each ->
            each.id().equals(set.server())
                ? new ServerInfo(each.id(), each.uuid(), each.address(), set.weight(), set.domain())
                : each);
    MemberRule.change(transition, map.replicas(), servers);
  }

  private static void leave(Transition transition, HealingChange.Leave leave) {
    ServerState state = state(transition, leave.server());
    Refusal.when(leave.epoch() != transition.cluster().epoch(), Errno.EAGAIN);
    requireEnoughOthers(transition, leave.server());
    publish(transition, leave.server(), state.asLeaving());
  }

  private static void retire(Transition transition, ServerId server) {
    Refusal.when(!state(transition, server).leaving(), Errno.EBUSY);
    ClusterMap map = transition.cluster();
    // Until this row exists, the highest ID ever given is derived from the map.
    MemberRule.store(transition, transition.records().members());
    AccessRule.forget(transition, server);
    forget(transition, server);
    MemberRule.change(
        transition,
        map.replicas(),
        map.servers().stream().filter(each -> !each.id().equals(server)).toList());
  }

  /** Drops the state of a server that leaves the map. */
  static void forget(Transition transition, ServerId server) {
    boolean _ = store(transition, server, ServerState.NORMAL);
  }

  private static void requireEnoughOthers(Transition transition, ServerId server) {
    ClusterMap map = transition.cluster();
    List<ServerId> staying = ServerStates.read(transition.transaction()).staying(map);
    Refusal.when(
        staying.stream().filter(id -> !id.equals(server)).count() < map.replicas(), Errno.EINVAL);
  }

  private static ServerState state(Transition transition, ServerId server) {
    Refusal.when(transition.cluster().server(server) == null, Errno.ENODEV);
    return ServerStates.read(transition.transaction()).of(server);
  }

  private static void publish(Transition transition, ServerId server, ServerState state) {
    if (store(transition, server, state)) {
      MemberRule.change(
          transition, transition.cluster().replicas(), transition.cluster().servers());
    }
  }

  /** Returns whether the state differs from the stored one. */
  private static boolean store(Transition transition, ServerId server, ServerState state) {
    ServerStates states = ServerStates.read(transition.transaction());
    if (states.of(server).equals(state)) {
      return false;
    }
    transition
        .transaction()
        .put(Table.META, Keys.META_SERVER_STATES, states.with(server, state).encode());
    return true;
  }
}
