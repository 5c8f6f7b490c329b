package io.distfs.server.repair;

import io.distfs.rules.query.StateFacts;
import io.distfs.rules.row.MetaStore;
import io.distfs.rules.row.ServerState;
import io.distfs.rules.row.ServerStates;
import io.distfs.rules.row.SessionIdentity;
import io.distfs.server.cluster.ReportBoard;
import io.distfs.server.cluster.ServerRoles;
import io.distfs.server.metadata.MetadataState;
import io.distfs.server.metadata.SystemCommands;
import io.distfs.server.raft.RaftEngine;
import io.distfs.shared.cluster.ClusterMap;
import io.distfs.shared.cluster.ServerInfo;
import io.distfs.shared.fs.BlockInfo;
import io.distfs.shared.fs.FileName;
import io.distfs.shared.id.BlockId;
import io.distfs.shared.id.ServerId;
import io.distfs.shared.message.Command;
import io.distfs.shared.message.HealingChange;
import io.distfs.shared.message.LostCopies;
import io.distfs.shared.message.Mutation;
import io.distfs.shared.message.RepairStatus;
import io.distfs.shared.message.ServerStatus;
import io.distfs.shared.message.StoreChange;
import io.distfs.shared.transport.NotLeaderException;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Runs a {@link RepairLoop} while this server leads, and tells it of changes to the block table.
 * Thread-safe.
 */
public final class Repair {
  private final Parts parts;
  private final RepairPorts ports;
  private final AtomicBoolean woken = new AtomicBoolean();
  private final AtomicReference<@Nullable Term> term = new AtomicReference<>();

  /**
   * What repair works with; all of it stays the caller's.
   *
   * @param thread runs tasks on the thread that calls {@link #run}
   */
  public record Parts(
      RaftEngine raft,
      MetadataState state,
      ReportBoard board,
      SystemCommands commands,
      CopyClient copies,
      Executor thread,
      LongSupplier nanoClock,
      LongSupplier rebalanceBytesPerSecond) {}

  private record Term(long number, RepairLoop loop) {}

  /** Repair over these parts. */
  public Repair(Parts parts) {
    this.parts = parts;
    this.ports =
        new RepairPorts(
            () -> RepairSnapshot.of(parts.state().snapshot()),
            parts.board()::members,
            parts.copies(),
            parts.commands()::propose,
            this::wake,
            parts.nanoClock(),
            parts.rebalanceBytesPerSecond());
    parts.state().onApplied((commands, _) -> applied(commands));
  }

  /**
   * One step. Called a few times a second, to notice changes in the cluster; responses cause
   * further steps.
   */
  public void run() {
    woken.set(false);
    RepairLoop loop = loopIfLeading();
    // Until all have had the time to report to a new leader, healthy servers would look silent.
    if (loop != null && parts.board().isComplete(parts.state().clusterMap())) {

      loop.step();
    }
  }

  private void wake() {
    if (!woken.getAndSet(true)) {
      parts.thread().execute(this::run);
    }
  }

  private @Nullable RepairLoop loopIfLeading() {
    Term now =
        term.updateAndGet(
            last -> {
              if (!parts.raft().isLeader()) {
                return null;
              }
              long number = parts.raft().term();
              return last != null && last.number() == number
                  ? last
                  : new Term(number, new RepairLoop(ports));
            });
    return now == null ? null : now.loop();
  }

  /**
   * The loop of the current term.
   *
   * @throws NotLeaderException if this server does not lead
   */
  RepairLoop loop() {
    RepairLoop loop = loopIfLeading();
    if (loop == null) {
      throw new NotLeaderException(parts.raft().leader());
    }
    return loop;
  }

  /** Null if this server does not lead, or has yet to look at the current map. */
  @Nullable RepairProgress progress() {
    RepairLoop loop = loopIfLeading();
    return loop == null ? null : loop.progress(epoch());
  }

  /** The shortage of replicas; null if this server does not lead, or has not checked. */
  public @Nullable RepairStatus status() {
    RepairLoop loop = loopIfLeading();
    return loop == null ? null : loop.status(epoch());
  }

  /** The state of each server; empty if this one does not lead. */
  public List<ServerStatus> servers() {
    if (!parts.raft().isLeader()) {
      return List.of();
    }
    RepairProgress progress = progress();
    ClusterMap map = parts.state().clusterMap();
    ServerRoles roles = parts.board().roles();
    Set<ServerId> responsive = parts.board().responsive();
    return map.servers().stream()
        .map(ServerInfo::id)
        .map(
            id -> {
              Node node = progress == null ? null : progress.cluster().node(id);
              boolean drained = progress != null && node != null && progress.isDrained(node);
              return new ServerStatus(
                  id,
                  state(parts.state().serverStates().of(id), responsive.contains(id), drained),
                  roles.votes(id));
            })
        .toList();
  }

  private static ServerStatus.State state(ServerState flags, boolean responsive, boolean drained) {
    if (flags.out()) {
      return ServerStatus.State.OUT;
    }
    if (!responsive) {
      return ServerStatus.State.SILENT;
    }
    if (!flags.isDeparting()) {
      return ServerStatus.State.UP;
    }
    return drained ? ServerStatus.State.DRAINED : ServerStatus.State.DRAINING;
  }

  Parts parts() {
    return parts;
  }

  /** The name of the mount that may still commit this block, or null. */
  @Nullable String uploader(BlockId block) {
    try (MetaStore.Snapshot snapshot = parts.state().snapshot()) {
      SessionIdentity session = new StateFacts(snapshot).grantee(block);
      return session == null ? null : FileName.printable(session.client().toByteArray());
    }
  }

  private long epoch() {
    return parts.state().clusterMap().epoch();
  }

  /** On the apply thread, for every entry: reads no row. */
  private void applied(List<Command> commands) {
    Term now = term.get();
    if (now != null) {
      commands.forEach(command -> note(command.mutation(), now.loop()));
    }
  }

  private void note(Mutation mutation, RepairLoop loop) {
    switch (mutation) {
      case Mutation.WriteData write -> noteMisplaced(write.blocks(), loop);
      case Mutation.AppendData append -> noteMisplaced(append.blocks(), loop);
      case Mutation.RelocateData relocate -> noteMisplaced(relocate.blocks(), loop);
      case Mutation.Repack repack -> noteMisplaced(List.of(repack.block()), loop);
      case Mutation.Pack pack -> noteMisplaced(List.of(pack.block()), loop);
      case Mutation.Together together ->
          together.parts().forEach(part -> note(part.mutation(), loop));
      case Mutation.Redo redo -> redo.steps().forEach(step -> note(step.mutation(), loop));
      case Mutation.Heal(HealingChange.MarkBad(LostCopies bad)) ->
          bad.blocks().forEach(loop::noteChanged);
      case Mutation.Storage(StoreChange.Mark _) -> loop.requestScan();
      default -> {}
    }
  }

  private void noteMisplaced(List<BlockInfo> blocks, RepairLoop loop) {
    ClusterMap map = parts.state().clusterMap();
    ServerStates states = parts.state().serverStates();
    for (BlockInfo block : blocks) {
      if (block.servers().size() != map.replicas()
          || block.servers().stream()
              .anyMatch(id -> map.server(id) == null || !states.of(id).acceptsBlocks())) {
        loop.noteChanged(block.block());
      }
    }
  }
}
