package io.distfs.server.metadata;

import static org.assertj.core.api.Assertions.assertThat;

import io.distfs.rules.row.Limits;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.fs.Timestamp;
import io.distfs.shared.id.ServerId;
import io.distfs.shared.id.SessionId;
import io.distfs.shared.message.Command;
import io.distfs.shared.message.Mutation;
import io.distfs.shared.message.Outcome;
import io.distfs.shared.message.Result;
import io.distfs.shared.transport.NotLeaderException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Objects;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** One entry in flight, what queues meanwhile in the next, outcomes in order, nothing lost. */
class BatcherTest {
  private static final Timestamp TIME = new Timestamp(7, 7);
  private static final SessionId BUSY = new SessionId(1);
  private static final Placement SINGLE = new Placement(BUSY, false, 1, 0);
  private static final Placement LIGHT = new Placement(new SessionId(2), false, 1, 0);

  private final ScriptedRaft raft = new ScriptedRaft();

  /** The clock: entries are decided at once unless a test moves it. */
  private long nanos;

  /** Waits for companions that a test has yet to end. */
  private final List<Runnable> waits = new ArrayList<>();

  private final Batcher batcher = new Batcher(raft, () -> TIME, () -> nanos);
  private final List<String> heard = new ArrayList<>();
  private final List<BooleanSupplier> progress = new ArrayList<>();

  private void submit(int... commands) {
    submit(SINGLE, commands);
  }

  private void submit(Placement placement, int... commands) {
    for (int command : commands) {
      batcher.submit(
          ByteBuffer.allocate(4).putInt(command).flip(), placement, new Ear("" + command));
    }
  }

  /** Commands of the busy session, numbered from 1, of which four fill an entry. */
  private void submitBacklog(int count) {
    submit(0);
    submit(
        new Placement(BUSY, false, Batcher.ENTRY_OPERATIONS_MAX / 4, 0),
        IntStream.rangeClosed(1, count).toArray());
  }

  private List<Integer> decideAll() {
    List<Integer> order = new ArrayList<>();
    while (!raft.proposals.isEmpty()) {
      order.addAll(next());
      decide();
    }
    return order;
  }

  private static Placement ofLeader(Mutation mutation) {
    return Placement.of(Command.system(mutation), 0);
  }

  private List<Integer> next() {
    return Objects.requireNonNull(raft.proposals.peek()).batch().commands().stream()
        .map(command -> command.duplicate().order(ByteOrder.BIG_ENDIAN).getInt())
        .toList();
  }

  /** Decides the oldest entry: each command is granted the number it has in the entry. */
  private void decide() {
    ScriptedRaft.Proposal proposal = raft.proposals.remove();
    List<Outcome> outcomes = new ArrayList<>();
    for (int i = 0; i < proposal.batch().commands().size(); i++) {
      outcomes.add(Outcome.of(new Result.Granted(i, 1)));
    }
    proposal.fate().complete(new Outcomes(outcomes, new BitSet()));
  }

  /** What waiters put off until all that has arrived is queued; null while they put nothing off. */
  private @Nullable List<Runnable> putOff;

  private final class Ear implements Waiter {
    private final String name;

    @Override
    public void afterArrivals(Runnable task) {
      if (putOff == null) {
        task.run();
      } else {
        putOff.add(task);
      }
    }

    @Override
    public void afterWhile(long nanos, Runnable task) {
      waits.add(task);
    }

    @Override
    public void reportProgressWhile(BooleanSupplier advancing) {
      progress.add(advancing);
    }

    Ear(String name) {
      this.name = name;
    }

    @Override
    public void decided(Outcome outcome) {
      heard.add(name + " decided " + ((Result.Granted) outcome.result()).first());
    }

    @Override
    public void refused(Errno errno, String message) {
      heard.add(name + " refused " + errno);
    }

    @Override
    public void redirected(@Nullable ServerId leader) {
      heard.add(name + " redirected " + leader);
    }
  }

  @Test
  void entryThatCannotBeProposedHoldsUpNobodyBehindIt() {
    raft.broken = true;
    submit(1);
    submit(2);
    decide();
    assertThat(heard).containsExactly("1 refused EAGAIN", "2 decided 0");
  }

  @Test
  void whatMayCutManyPiecesIsSpreadOverEntries() {
    submit(0);
    for (int command = 1; command <= 35; command++) {
      submit(new Placement(BUSY, false, 1, Limits.CUTS_PER_COMMAND_MAX), command);
    }
    decide();
    assertThat(next()).hasSize(32).startsWith(1);
    decide();
    assertThat(next()).containsExactly(33, 34, 35);
    decide();
    assertThat(heard).hasSize(36);
  }

  @Test
  void firstCommandGoesAtOnceAndTheRestTogether() {
    submit(1, 2, 3, 4);
    assertThat(raft.proposals).hasSize(1);
    assertThat(next()).containsExactly(1);
    assertThat(raft.proposals.peek().batch().time()).isEqualTo(TIME);
    decide();
    assertThat(next()).containsExactly(2, 3, 4);
    submit(5);
    decide();
    assertThat(next()).containsExactly(5);
    assertThat(heard).containsExactly("1 decided 0", "2 decided 0", "3 decided 1", "4 decided 2");
  }

  @Test
  void commandsThatArrivedInOneGoShareTheFirstEntry() {
    putOff = new ArrayList<>();
    submit(1, 2, 3);
    assertThat(raft.proposals).isEmpty();
    putOff.forEach(Runnable::run);
    assertThat(raft.proposals).hasSize(1);
    assertThat(next()).containsExactly(1, 2, 3);
    decide();
    assertThat(raft.proposals).isEmpty();
    assertThat(heard).containsExactly("1 decided 0", "2 decided 1", "3 decided 2");
  }

  private void decideAfterAMillisecond() {
    nanos += 1_000_000;
    decide();
  }

  @Test
  void sendersThatTookTurnsShareAnEntry() {
    submit(1);
    submit(2, 3);
    decideAfterAMillisecond();
    assertThat(raft.proposals).as("2 and 3 wait for the next of 1").isEmpty();
    assertThat(heard).containsExactly("1 decided 0");
    submit(4);
    assertThat(next()).containsExactly(2, 3, 4);
    decideAfterAMillisecond();
    submit(5, 6);
    assertThat(raft.proposals).as("three were under way").isEmpty();
    submit(7);
    assertThat(next()).containsExactly(5, 6, 7);
    waits.forEach(Runnable::run);
    assertThat(raft.proposals).as("what came too late changes nothing").hasSize(1);
  }

  @Test
  void whoStaysAwayIsNotWaitedForLong() {
    submit(1);
    submit(2);
    decideAfterAMillisecond();
    assertThat(raft.proposals).isEmpty();
    waits.remove(0).run();
    assertThat(next()).containsExactly(2);
    decideAfterAMillisecond();
    submit(3);
    assertThat(next()).as("alone now, and not kept waiting").containsExactly(3);
    assertThat(waits).isEmpty();
  }

  @Test
  void leadershipLostDuringAWaitRedirectsWhatWaited() {
    submit(1);
    submit(2);
    decideAfterAMillisecond();
    raft.leading = false;
    raft.leader = new ServerId(2);
    batcher.redirectQueued();
    assertThat(heard).containsExactly("1 decided 0", "2 redirected 2");
    waits.remove(0).run();
    assertThat(raft.proposals).isEmpty();
    raft.leading = true;
    submit(3);
    assertThat(next()).containsExactly(3);
  }

  @Test
  void leadershipLostBeforeTheFirstEntryRedirectsIt() {
    putOff = new ArrayList<>();
    submit(1);
    raft.leading = false;
    raft.leader = new ServerId(2);
    batcher.redirectQueued();
    putOff.forEach(Runnable::run);
    assertThat(raft.proposals).isEmpty();
    assertThat(heard).containsExactly("1 redirected 2");
  }

  @Test
  void entryHoldsAtMostSoManyCommands() {
    submit(0);
    for (int i = 1; i <= Batcher.ENTRY_OPERATIONS_MAX + 1; i++) {
      submit(i);
    }
    decide();
    assertThat(next()).hasSize(Batcher.ENTRY_OPERATIONS_MAX);
    decide();
    assertThat(next()).containsExactly(Batcher.ENTRY_OPERATIONS_MAX + 1);
  }

  @Test
  void entryHoldsAtMostSoManyBytes() {
    submit(0);
    for (int i = 0; i < 3; i++) {
      batcher.submit(ByteBuffer.allocate(Batcher.ENTRY_BYTES_MAX / 2), SINGLE, new Ear("big"));
    }
    decide();
    assertThat(raft.proposals.peek().batch().commands()).hasSize(1);
    batcher.submit(ByteBuffer.allocate(Batcher.ENTRY_BYTES_MAX), SINGLE, new Ear("too big"));
    assertThat(heard).contains("too big refused EINVAL");
  }

  @Test
  void sessionThatHasFilledItsShareOfTheQueueIsRefusedAlone() {
    submit(0);
    for (int i = 0; i < Batcher.QUEUE_BYTES_MAX / Batcher.QUEUED_BYTES_MIN / 2; i++) {
      submit(i);
    }
    assertThat(heard).isEmpty();
    submit(99);
    submit(LIGHT, 100);
    assertThat(heard).containsExactly("99 refused EAGAIN");
  }

  @Test
  void lightSessionGoesIntoTheNextEntry() {
    submitBacklog(12);
    submit(LIGHT, 100);
    decide();
    assertThat(next()).containsExactly(100, 1, 2, 3);
    assertThat(decideAll()).filteredOn(command -> command != 100).isSorted();
  }

  @Test
  void expiryNeitherOvertakesNorIsOvertaken() {
    submitBacklog(6);
    submit(ofLeader(new Mutation.ExpireSession(BUSY)), 7);
    submit(LIGHT, 8);
    assertThat(decideAll()).hasSize(9).isSorted();
  }

  @Test
  void markOfAStaleSessionKeepsItsOrderOnlyWithThatSession() {
    submitBacklog(3);
    submit(ofLeader(new Mutation.MarkStale(BUSY, 0)), 4);
    submit(5);
    submit(LIGHT, 100);
    assertThat(decideAll()).containsExactly(0, 100, 1, 2, 3, 4, 5);
  }

  @Test
  void commandBehindAFullEntryHearsOfProgressWhileEntriesAreApplied() {
    submitBacklog(5);
    assertThat(progress).hasSize(1);
    decide();
    assertThat(progress.getFirst().getAsBoolean()).isTrue();
    assertThat(progress.getFirst().getAsBoolean()).isFalse();
  }

  @Test
  void followerRedirects() {
    raft.leading = false;
    raft.leader = new ServerId(3);
    submit(1);
    raft.leader = null;
    submit(2);
    assertThat(heard).containsExactly("1 redirected 3", "2 redirected null");
    assertThat(raft.proposals).isEmpty();
  }

  @Test
  void lostLeadershipRedirectsWhatQueuesAndLeavesOpenWhatFlew() {
    submit(1, 2, 3);
    raft.leading = false;
    raft.leader = new ServerId(2);
    batcher.redirectQueued();
    assertThat(heard).containsExactly("2 redirected 2", "3 redirected 2");
    raft.proposals
        .remove()
        .fate()
        .completeExceptionally(new FsException(Errno.EAGAIN, "leadership lost"));
    assertThat(heard).last().isEqualTo("1 refused EAGAIN");
    raft.leading = true;
    submit(4);
    assertThat(next()).containsExactly(4);
  }

  @Test
  void entryThatWasNeverAppendedIsRedirected() {
    submit(1, 2);
    raft.proposals.remove().fate().completeExceptionally(new NotLeaderException(new ServerId(2)));
    assertThat(heard).containsExactly("1 redirected 2");
    assertThat(next()).containsExactly(2);
  }
}
