package io.distfs.rules.apply;

import static org.assertj.core.api.Assertions.assertThat;

import io.distfs.rules.query.StateFacts;
import io.distfs.rules.row.LateDeliveryTable;
import io.distfs.rules.row.Level;
import io.distfs.rules.row.Table;
import io.distfs.shared.error.Errno;
import io.distfs.shared.fs.AttributeChange;
import io.distfs.shared.fs.Credentials;
import io.distfs.shared.fs.FileLock;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.id.SessionId;
import io.distfs.shared.message.Command;
import io.distfs.shared.message.DelegationChange;
import io.distfs.shared.message.Mutation;
import io.distfs.shared.message.Mutation.LateDelivery.Step;
import io.distfs.shared.message.Result;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What keeps a stale session from resuming after another one has read beside it. */
class LateDeliveryRuleTest {
  private static final FileLock LOCK =
      new FileLock(FileLock.Kind.RECORD, FileLock.Mode.EXCLUSIVE, 0, 99, 7, 1);

  private final Scenario scenario = new Scenario();
  private final SessionId writer = scenario.session();
  private final SessionId reader = scenario.open(77);
  private final InodeId file = scenario.create(InodeId.ROOT, "file");
  private long readerSequence;

  @BeforeEach
  void takeAWriteLease() {
    scenario.system(new Mutation.RaiseLevel(Level.SCALE));
    assertThat(step(Step.ENABLE)).isEqualTo(Errno.OK);
    scenario.ok(leasing(chmod(file)));
  }

  @AfterEach
  void endedSessionsLeaveNoRows() {
    assertThat(scenario.problems()).isEmpty();
    scenario.system(new Mutation.ExpireSession(writer));
    assertThat(scenario.problems()).isEmpty();
  }

  private static Mutation chmod(InodeId inode) {
    return new Mutation.SetAttributes(inode, AttributeChange.ofMode(0700), Credentials.ROOT);
  }

  private Mutation leasing(Mutation change) {
    return new Mutation.Together(
        List.of(new Mutation.Together.Part(scenario.now(), change)), false, List.of());
  }

  private Errno step(Step step) {
    return scenario.system(new Mutation.LateDelivery(step, writer)).errno();
  }

  private void markStale() {
    scenario.system(new Mutation.MarkStale(writer, 0));
  }

  private Errno read(SessionId by) {
    return scenario.system(new Mutation.LateDelivery(Step.READ, writer, List.of(by))).errno();
  }

  private void byReader(Mutation mutation) {
    readerSequence++;
    assertThat(
            scenario.apply(new Command(reader, readerSequence, readerSequence, mutation)).errno())
        .isEqualTo(Errno.OK);
  }

  private boolean resumes() {
    step(Step.RESUME);
    return scenario.system(new Mutation.TakeLeases(writer)).errno() == Errno.OK;
  }

  @Test
  void aReadFencesOnlyAStaleSessionAndUntilItResumes() {
    assertThat(read(reader)).isEqualTo(Errno.EBUSY);
    markStale();
    read(reader);
    long next = scenario.lastSequence() + 1;
    Command late = new Command(writer, next, next, chmod(file));
    assertThat(scenario.apply(late).result()).isEqualTo(new Result.OutOfOrder(next));
    assertThat(step(Step.ENABLE)).isEqualTo(Errno.EAGAIN);
    assertThat(step(Step.FINISH)).isEqualTo(Errno.EBUSY);
    assertThat(resumes()).isTrue();
    assertThat(step(Step.CONFLICT)).isEqualTo(Errno.EBUSY);
    assertThat(scenario.apply(late).errno()).isEqualTo(Errno.OK);
  }

  @Test
  void atimesLocksRefusalsAndAnUnmountAreNoConflict() {
    markStale();
    read(reader);
    byReader(new Mutation.NoteReads(List.of(new Mutation.NoteReads.Read(file, scenario.now()))));
    byReader(new Mutation.SetLock(file, LOCK));
    byReader(leasing(scenario.unlink(InodeId.ROOT, "missing")));
    byReader(new Mutation.CloseSession());
    assertThat(resumes()).isTrue();
  }

  @Test
  void afterAnUnknownReaderEveryChangeConflictsForGood() {
    markStale();
    read(SessionId.SYSTEM);
    byReader(chmod(InodeId.ROOT));
    read(reader);
    assertThat(resumes()).isFalse();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void readersCountUntilTheDeliveryIsFinished(boolean isFinished) {
    markStale();
    read(reader);
    assertThat(resumes()).isTrue();
    byReader(chmod(InodeId.ROOT));
    if (isFinished) {
      step(Step.FINISH);
    }
    markStale();
    assertThat(resumes()).isEqualTo(isFinished);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aRevokedDelegationConflictsBeforeAndAfterTheRead(boolean isReadFirst) {
    scenario.ok(new Mutation.Delegation(new DelegationChange.Acquire(file, 1, List.of())));
    markStale();
    if (isReadFirst) {
      read(reader);
    }
    scenario.system(new Mutation.Delegation(new DelegationChange.Revoke(file)));
    if (!isReadFirst) {
      read(reader);
    }
    assertThat(LateDeliveryTable.hasConflict(scenario.store(), writer)).isTrue();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aReadersLockConflictsOnlyIfTheWriterHadJustReleasedOne(boolean hasReleased) {
    scenario.ok(new Mutation.SetLock(file, LOCK));
    if (hasReleased) {
      scenario.ok(new Mutation.SetLock(file, LOCK.unlocked()));
    }
    markStale();
    byReader(new Mutation.SetLock(hasReleased ? file : InodeId.ROOT, LOCK));
    read(reader);
    assertThat(resumes()).isEqualTo(!hasReleased);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aNewDaemonKeepsTheSessionUnlessThereWasAConflict(boolean hasConflict) {
    markStale();
    read(reader);
    if (hasConflict) {
      step(Step.CONFLICT);
    }
    UUID nonce = Objects.requireNonNull(new StateFacts(scenario.store()).session(writer)).nonce();
    assertThat(
            scenario
                .apply(new Command(writer, 1000, 1000, new Mutation.ResumeSession(nonce)))
                .errno())
        .isEqualTo(hasConflict ? Errno.ESTALE : Errno.OK);
    assertThat(LateDeliveryTable.isMissed(scenario.store(), writer)).isEqualTo(hasConflict);
  }

  @Test
  void storedFormatMatchesItsSample() {
    markStale();
    read(reader);
    step(Step.CONFLICT);
    HexFormat hex = HexFormat.of();
    assertThat(
            Stream.of("0a0000000000000001", "0b0000000000000002", "0c0000000000000001")
                .map(key -> hex.formatHex(scenario.store().get(Table.SESSION, hex.parseHex(key)))))
        .containsExactly("010000000000000000", "010000000000000001", "010000000000000001");
  }
}
