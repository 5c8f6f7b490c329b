package io.distfs.client.meta;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.distfs.client.clock.ClientClock;
import io.distfs.client.journal.ChangeJournal;
import io.distfs.client.journal.StateJournal;
import io.distfs.client.uplink.UploadDemand;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.fs.BlockInfo;
import io.distfs.shared.fs.Extent;
import io.distfs.shared.fs.Timestamp;
import io.distfs.shared.id.BlockId;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.id.ServerId;
import io.distfs.shared.id.SessionId;
import io.distfs.shared.message.Command;
import io.distfs.shared.message.Footprint;
import io.distfs.shared.message.Mutation;
import io.distfs.shared.message.Outcome;
import io.distfs.shared.message.Result;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Numbers of mutations. */
class MutationPipelineTest {
  private static final long WAIT_NANOS = 300_000_000L;

  private final ClientClock clock = ClientClock.system();
  private final UploadDemand demand = new UploadDemand();
  private final MutationPipeline pipeline =
      new MutationPipeline(
          clock,
          demand,
          new ChangeJournal(StateJournal.NONE),
          new Session(new SessionId(1), new UUID(0, 1), true));

  private record Session(SessionId id, UUID nonce, boolean alive) implements ChangeJournal.Author {}

  private PendingMutation add() {
    return pipeline.add(() -> new Mutation.GrantInodes(1), Timeout.at(clock.nanos() + WAIT_NANOS));
  }

  /** Servers refuse what is further ahead, and take nothing of the session afterwards. */
  @Test
  void numbersStayNearTheLowestOpenOne() {
    PendingMutation slow = add();
    for (int i = 1; i < Command.OPEN_MAX; i++) {
      assertThat(pipeline.resolve(add(), Outcome.of(new Result.None()))).isTrue();
    }

    assertThatExceptionOfType(FsException.class)
        .isThrownBy(this::add)
        .matches(e -> e.errno() == Errno.ETIMEDOUT);

    assertThat(pipeline.resolve(slow, Outcome.of(new Result.None()))).isTrue();
    assertThat(add().sequence).isEqualTo(1 + Command.OPEN_MAX);
  }

  private record Change(
      Mutation.Together.Part part, int bytes, long sinceNanos, CompletableFuture<Outcome> outcome)
      implements DirtyChange {
    @Override
    public long position() {
      return 0;
    }

    @Override
    public void journal(boolean followsBarriers) {}

    @Override
    public void ended(Outcome told) {
      outcome.complete(told);
    }
  }

  private CompletableFuture<Outcome> ahead(long inode) {
    return ahead(punch(inode));
  }

  private static Mutation punch(long inode) {
    return new Mutation.PunchHole(new InodeId(inode), 0, 1, Timestamp.EPOCH);
  }

  private CompletableFuture<Outcome> ahead(Mutation mutation) {
    Change change =
        new Change(
            new Mutation.Together.Part(Timestamp.EPOCH, mutation),
            10,
            clock.nanos(),
            new CompletableFuture<>());
    assertThat(pipeline.addAhead(() -> change)).isNotNull();
    return change.outcome();
  }

  @Test
  void whatIsNotInOrderPassesThePiecesThatAreNotUnderWay() {
    for (int i = 1; i <= 6; i++) {
      var _ = ahead(i);
      var _ = pipeline.pushAhead(null);
    }
    List<PendingMutation> underWay = Stream.generate(() -> next().entry()).limit(4).toList();
    assertThat(pipeline.next()).isNull();

    PendingMutation claim = submit(new Mutation.Claim(List.of()));
    assertThat(next().entry()).isSameAs(claim);
    assertThat(add().sequence).as("behind the other two").isEqualTo(claim.sequence + 3);
    assertThat(pipeline.resolve(underWay.getFirst(), Outcome.of(new Result.None()))).isTrue();
    assertThat(next().entry().sequence).isEqualTo(claim.sequence + 1);
  }

  @Test
  void nothingMoreGoesAheadWhileSomethingOldIsUnderWay() {
    var _ = ahead(1);
    var _ = pipeline.pushAhead(null);
    PendingMutation sent = next().entry();
    assertThat(pipeline.hasRoomAhead(MutationPipeline.NEVER_NANOS)).isTrue();
    assertThat(pipeline.hasRoomAhead(0)).isFalse();
    assertThat(pipeline.resolve(sent, Outcome.of(new Result.None()))).isTrue();
    assertThat(pipeline.hasRoomAhead(0)).isTrue();
  }

  @Test
  void fourPiecesAreUnderWayAtOnce() {
    for (int i = 1; i <= 5 * Mutation.Together.PARTS_MAX; i++) {
      var _ = ahead(i);
    }
    var _ = pipeline.pushAhead(null);
    List<MutationPipeline.Sending> sent = List.of(next(), next(), next(), next());
    assertThat(pipeline.next()).isNull();
    assertThat(pipeline.resolve(sent.getFirst().entry(), Outcome.of(new Result.None()))).isTrue();
    assertThat(next().entry().sequence).isEqualTo(5);
  }

  private MutationPipeline.Sending next() {
    return Objects.requireNonNull(pipeline.next());
  }

  @Test
  void whatIsChangedAheadLeavesTogetherWhenItIsPushed() {
    CompletableFuture<Outcome> first = ahead(1);
    CompletableFuture<Outcome> second = ahead(2);
    assertThat(pipeline.next()).isNull();
    var _ = pipeline.pushAhead(null);
    var _ = ahead(3);
    MutationPipeline.Sending all = next();
    assertThat(((Mutation.Together) all.mutation()).parts()).hasSize(2);
    assertThat(pipeline.next()).isNull();
    boolean _ =
        all.entry()
            .outcome
            .complete(
                Outcome.of(new Result.Parts(List.of(Outcome.DONE, Outcome.refused(Errno.ENOSPC)))));
    assertThat(first).isCompletedWithValue(Outcome.DONE);
    assertThat(second).isCompletedWithValue(Outcome.refused(Errno.ENOSPC));
    assertThat(pipeline.pushAhead(null)).as("the third").isNotDone();
    assertThat(((Mutation.Together) next().mutation()).parts()).hasSize(1);
  }

  @Test
  void whatIsWaitedForComesAfterWhatWasChangedAheadBefore() {
    var _ = ahead(1);
    PendingMutation waited = add();
    assertThat(next().mutation()).isInstanceOf(Mutation.Together.class);
    assertThat(next().entry()).isSameAs(waited);
    assertThat(waited.sequence).isEqualTo(2);
  }

  private PendingMutation submit(Mutation mutation) {
    return pipeline.addLike(
        mutation,
        new MutationPipeline.Wish(
            () -> mutation, Timeout.at(clock.nanos() + WAIT_NANOS), ChangeJournal.Cargo.NONE));
  }

  private void raise(long inode) {
    assertThat(pipeline.raiseBarrier(new InodeId(inode))).isTrue();
  }

  @Test
  void contentTakesThePositionOfItsBarrierWhateverUploadEndsFirst() {
    raise(1);
    var _ = ahead(2);
    raise(3);
    raise(1);
    var _ = ahead(4);
    assertThat(pipeline.pushAhead(new InodeId(1))).isDone();
    assertThat(pipeline.pushAhead(null)).isNotDone();

    var _ = ahead(3);
    pipeline.liftBarrier(new InodeId(3));
    var _ = ahead(1);
    pipeline.liftBarrier(new InodeId(1));
    assertThat(pipeline.next()).as("closed twice").isNull();
    pipeline.liftBarrier(new InodeId(1));

    assertThat(Footprint.of(next().mutation()).inodes())
        .map(InodeId::value)
        .containsExactly(1L, 2L, 3L, 4L);
  }

  @Test
  void onlyGrantsAndTheFilesOwnCommandsPassABarrier() {
    raise(1);
    var _ = ahead(2);
    raise(2);

    assertThat(submit(new Mutation.GrantBlocks(1, 0)).sequence).isEqualTo(1);
    assertThat(submit(punch(1)).sequence).isEqualTo(2);
    assertThatExceptionOfType(FsException.class)
        .isThrownBy(() -> submit(punch(2)))
        .withMessageContaining("still being uploaded");

    pipeline.liftBarrier(new InodeId(1));
    assertThat(submit(punch(2)).sequence).as("after the held change").isEqualTo(4);
    raise(3);
  }

  @Test
  void aCommandBehindABarrierSendsTheHeldUploads() {
    raise(1);
    demand.onDemand(() -> pipeline.liftBarrier(new InodeId(1)));

    assertThat(submit(punch(2)).sequence).isOne();
  }

  @Test
  void blocksOfHeldChangesKeepTheirGrantOpen() {
    BlockInfo block = new BlockInfo(new BlockId(7), 1, 0, List.of(new ServerId(1)), 1);
    raise(1);
    var _ =
        ahead(
            new Mutation.WriteData(
                new InodeId(2),
                List.of(new Extent(0, 1, block.block(), 0)),
                List.of(block),
                Timestamp.EPOCH));

    assertThat(pipeline.lowestHeldBlock()).isEqualTo(7);
    pipeline.liftBarrier(new InodeId(1));
    assertThat(pipeline.lowestHeldBlock()).isEqualTo(Long.MAX_VALUE);
  }

  @Test
  void whatHasNotLeftIsLostWithTheSession() {
    CompletableFuture<Outcome> lost = ahead(1);
    FsException reason = new FsException(Errno.EIO, "over");
    for (PendingMutation entry : pipeline.end(reason)) {
      boolean _ = entry.outcome.completeExceptionally(reason);
    }
    assertThat(lost).isCompletedWithValue(Outcome.refused(Errno.EIO));
    assertThat(pipeline.pushAhead(null)).isDone();
  }
}
