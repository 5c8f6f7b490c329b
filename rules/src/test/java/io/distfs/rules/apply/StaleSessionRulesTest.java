package io.distfs.rules.apply;

import static org.assertj.core.api.Assertions.assertThat;

import io.distfs.rules.query.StateFacts;
import io.distfs.rules.row.Level;
import io.distfs.rules.row.SessionState;
import io.distfs.rules.row.Written;
import io.distfs.shared.error.Errno;
import io.distfs.shared.fs.FileType;
import io.distfs.shared.fs.Timestamp;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.id.SessionId;
import io.distfs.shared.message.Answer;
import io.distfs.shared.message.Mutation;
import io.distfs.shared.message.Query;
import io.distfs.shared.message.Result;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** What a stale session keeps, and what no longer waits for it. */
class StaleSessionRulesTest {
  private final Scenario scenario = new Scenario();
  private final StateFacts facts = new StateFacts(scenario.store());
  private final SessionId session = scenario.session();

  @BeforeEach
  void takeLeases() {
    scenario.system(new Mutation.RaiseLevel(Level.STALE_SESSIONS));
    scenario.system(new Mutation.TakeLeases(session));
  }

  @AfterEach
  void theStructureIsSound() {
    assertThat(scenario.problems()).isEmpty();
  }

  private void markStale(SessionId stale, long clean) {
    assertThat(scenario.system(new Mutation.MarkStale(stale, clean)).errno()).isEqualTo(Errno.OK);
  }

  private void flush(Mutation change) {
    scenario.ok(
        new Mutation.Together(
            List.of(new Mutation.Together.Part(scenario.now(), change)), true, List.of()));
  }

  private Result collect(int segments) {
    return scenario.system(new Mutation.CollectOrphans(segments)).result();
  }

  @Test
  void orphanCollectionDoesNotWaitForIt() {
    SessionId other = scenario.open(77);
    markStale(other, 0);
    scenario.create(InodeId.ROOT, "f");
    scenario.ok(scenario.unlink(InodeId.ROOT, "f"));
    scenario.ok(new Mutation.ReportHeld(1, List.of()));
    assertThat(collect(10)).isEqualTo(new Result.Collected(1, false));
    assertThat(facts.hasSession(other)).isTrue();
  }

  @Test
  void fileThatItHasJustUnlinkedIsKeptUntilItReports() {
    scenario.create(InodeId.ROOT, "f");
    flush(scenario.unlink(InodeId.ROOT, "f"));
    markStale(session, 0);
    assertThat(collect(10)).isEqualTo(new Result.Collected(0, false));
    scenario.ok(new Mutation.ReportHeld(1, List.of()));
    assertThat(collect(10)).isEqualTo(new Result.Collected(1, false));
  }

  @Test
  void partlyFreedFileIsAnErrorAndNotZeros() {
    InodeId file = scenario.create(InodeId.ROOT, "f");
    scenario.writeBlock(file, 0, 5000);
    scenario.writeBlock(file, 5000, 5000);
    scenario.ok(scenario.unlink(InodeId.ROOT, "f"));
    markStale(session, 0);
    assertThat(collect(1)).isEqualTo(new Result.Collected(0, true));
    assertThat(scenario.ask(new Query.GetFileMap(file, 0, 10_000)))
        .isEqualTo(new Answer.Refused(Errno.ESTALE));
  }

  @Test
  void keepAliveOrCommandClearsTheMark() {
    markStale(session, 0);
    assertThat(facts.leaseTakers()).isEmpty();
    assertThat(facts.staleSessions()).isEqualTo(Map.of(session, scenario.now()));
    scenario.system(new Mutation.TakeLeases(session));
    assertThat(facts.leaseTakers()).containsExactly(session);
    markStale(session, 0);
    scenario.create(InodeId.ROOT, "f");
    assertThat(facts.leaseTakers()).containsExactly(session);
  }

  @Test
  void releasedWriteLeasesAreNoConflictForTheNextLeader() {
    flush(scenario.make(InodeId.ROOT, "released", FileType.REGULAR, 0644));
    long clean = scenario.lastSequence();
    flush(scenario.make(InodeId.ROOT, "held", FileType.REGULAR, 0644));
    markStale(session, clean);
    assertThat(facts.written())
        .extracting(Written::sequence)
        .containsExactly(scenario.lastSequence());
  }

  @Test
  void markIsRefusedBeforeItsFeatureLevel() {
    Scenario older = new Scenario();
    older.system(new Mutation.RaiseLevel(Level.STALE_SESSIONS - 1));
    assertThat(older.system(new Mutation.MarkStale(older.session(), 0)).errno())
        .isEqualTo(Errno.EOPNOTSUPP);
  }

  @Test
  void storedFormatMatchesItsSample() {
    byte[] sample =
        HexFormat.of()
            .parseHex(
                "02"
                    + "0000000000000005"
                    + "0000000000000004"
                    + "0000000000000003"
                    + "0000000000000002"
                    + "000000006553f100"
                    + "00000007");
    SessionState state = new SessionState(session, 5, 4, 3, 2, new Timestamp(1_700_000_000, 7));
    assertThat(state.encode()).isEqualTo(sample);
    assertThat(SessionState.decode(session, sample)).isEqualTo(state);
  }
}
