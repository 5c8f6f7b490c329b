package io.distfs.server.repair;

import io.distfs.rules.query.StateFacts;
import io.distfs.rules.row.BlockRow;
import io.distfs.rules.row.MetaStore;
import io.distfs.server.metadata.MetadataState;
import io.distfs.server.metadata.SystemCommands;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.fs.BlockInfo;
import io.distfs.shared.message.HealingChange;
import io.distfs.shared.message.LostCopies;
import io.distfs.shared.message.Mutation;
import io.distfs.shared.route.Call;
import io.distfs.shared.wire.Empty;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** The leader's end of the servers' reports of bad, stray and moved replicas. Thread-safe. */
public final class LostCopiesService {
  private final MetadataState state;
  private final SystemCommands commands;
  private final Repair repair;
  private final Executor readers;
  private final Consumer<BlockInfo> suspects;

  /**
   * A service over these, which stay the caller's; the pool is for reads of the state. The consumer
   * gets each reported block, since gateways report damaged objects this way too.
   */
  public LostCopiesService(
      MetadataState state,
      SystemCommands commands,
      Repair repair,
      Executor readers,
      Consumer<BlockInfo> suspects) {
    this.suspects = suspects;
    this.state = state;
    this.commands = commands;
    this.repair = repair;
    this.readers = readers;
  }

  /** {@code COPIES_LOST}: see {@link LostCopies}. */
  public void lost(LostCopies lost, Call<Empty> call) {
    call.request().requireFrom(lost.server());
    RepairLoop _ = repair.loop(); // only the leader's rows tell whether the report is news
    call.replyLater(
        CompletableFuture.supplyAsync(() -> rowsToChange(lost), readers)
            .thenCompose(rows -> record(lost, rows)));
  }

  /** {@code STRAY_REPLICAS}: the fields of {@link LostCopies}. */
  public void strays(LostCopies strays, Call<Empty> call) {
    call.request().requireFrom(strays.server());
    if (!repair.loop().offerStrays(strays)) {
      throw new FsException(Errno.EAGAIN, "too many stray replicas are waiting; try again");
    }
    call.reply(Empty.MESSAGE);
  }

  /** {@code UPLOADS_MOVED}. */
  public void moved(HealingChange.MoveUploads move, Call<Empty> call) {
    call.request().requireFrom(move.from());

    call.replyLater(commit(new Mutation.Heal(move)));
  }

  private CompletableFuture<Empty> record(LostCopies lost, List<BlockRow> rows) {

    if (rows.isEmpty()) {
      return CompletableFuture.completedFuture(Empty.MESSAGE);
    }
    Mutation command =
        new Mutation.Heal(
            new HealingChange.MarkBad(
                new LostCopies(lost.server(), rows.stream().map(BlockRow::block).toList())));
    return commit(command);
  }

  private CompletableFuture<Empty> commit(Mutation command) {
    return commands
        .propose(command)
        .thenApply(
            outcome -> {
              if (outcome.errno() != Errno.OK) {
                throw new FsException(outcome.errno(), "the map has just changed; try again");
              }
              return Empty.MESSAGE;
            });
  }

  private List<BlockRow> rowsToChange(LostCopies lost) {
    try (MetaStore.Snapshot snapshot = state.snapshot()) {
      StateFacts facts = new StateFacts(snapshot);
      lost.blocks().stream()
          .flatMap(block -> Stream.ofNullable(facts.block(block)))
          .forEach(suspects);
      return lost.blocks().stream()
          .flatMap(block -> Stream.ofNullable(facts.row(block)))
          .filter(row -> row.isIntactOn(lost.server()))
          .toList();
    }
  }
}
