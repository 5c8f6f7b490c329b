package io.distfs.server.space;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.distfs.rules.apply.Clusters;
import io.distfs.rules.apply.Genesis;
import io.distfs.rules.apply.Namespace;
import io.distfs.rules.row.InMemoryMetaStore;
import io.distfs.rules.row.Level;
import io.distfs.rules.row.MetaStore;
import io.distfs.server.cluster.ReportBoard;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.fs.BlockInfo;
import io.distfs.shared.fs.ByteRange;
import io.distfs.shared.fs.ByteString;
import io.distfs.shared.fs.Credentials;
import io.distfs.shared.fs.Extent;
import io.distfs.shared.fs.FileName;
import io.distfs.shared.id.BlockId;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.id.ServerId;
import io.distfs.shared.id.SessionId;
import io.distfs.shared.message.Answer;
import io.distfs.shared.message.Command;
import io.distfs.shared.message.Mutation;
import io.distfs.shared.message.Outcome;
import io.distfs.shared.message.Query;
import io.distfs.shared.message.Result;
import io.distfs.shared.message.ServerReport;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Whether a write has space, over a state in memory and reports that the test makes. */
final class SpaceAdmissionTest {
  private static final int MIB = 1 << 20;
  private static final long CAPACITY = 1L << 40;

  /** What new data leaves to overwrites at this capacity. */
  private static final long RESERVE = 1L << 30;

  private static final FileName NAME = FileName.of("file");

  private long nanos;
  private long sequence;
  private long writers = 1;
  private final InMemoryMetaStore store = new InMemoryMetaStore();
  private final ReportBoard board = new ReportBoard(() -> nanos);
  private final SpaceAdmission admission =
      new SpaceAdmission(
          new SpaceAdmission.Parts(
              store::snapshot,
              Clusters::ofThree,
              board,
              _ -> writers,
              () -> Clusters.CREATED,
              () -> nanos));
  private SessionId session;
  private InodeId file;

  @BeforeEach
  void createFile() {
    Genesis.format(store, Clusters.ofThree(), Level.HIGHEST);
    var open = new Mutation.OpenSession(new UUID(0, 1), ByteString.EMPTY);
    session = ((Result.SessionOpened) apply(Command.system(open))).session();
    file = new InodeId(((Result.Granted) apply(new Mutation.GrantInodes(1))).first());
    Result _ = apply(creation());
  }

  @Test
  void spaceIsPromisedOnceUntilLaterReportsArrive() {
    reportFree(RESERVE + 3 * MIB);
    assertThat(write(2 * MIB)).isEqualTo(new Answer.Room(3 * MIB, 2 * MIB));
    assertWriteWaits(2 * MIB, "promised to writes in flight");
    assertThat(admission.admit(reservation(2 * MIB))).isEqualTo(new Mutation.NotYet());

    nanos += TimeUnit.SECONDS.toNanos(3);
    reportFree(RESERVE + 3 * MIB);
    assertThat(write(2 * MIB)).isEqualTo(new Answer.Room(3 * MIB, 2 * MIB));
  }

  @Test
  void newLeaderHasPromisedNothing() {
    reportFree(RESERVE + 3 * MIB);
    Answer first = write(2 * MIB);
    admission.restart();
    assertThat(write(2 * MIB)).isEqualTo(first);
  }

  @Test
  void beforeAllServersHaveReportedWritesPassAndReservationsWait() {
    report(1, 0, false);
    assertThat(write(MIB)).isEqualTo(new Answer.Room(Long.MAX_VALUE, MIB));
    assertThat(admission.admit(reservation(MIB))).isEqualTo(new Mutation.NotYet());
    assertThat(admission.isShort()).isFalse();
  }

  @Test
  void reservationIsLoggedWithTheSpareSpace() {
    reportFree(RESERVE + 3 * MIB);
    assertThat(admission.admit(reservation(MIB))).isEqualTo(reservation(MIB).withSpare(3 * MIB));
  }

  @Test
  void redoneReservationIsAdmittedLikeAnyOther() {
    assertThat(admission.admit(redo(reservation(MIB)))).isEqualTo(new Mutation.NotYet());
    reportFree(RESERVE + 3 * MIB);
    assertThat(admission.admit(redo(reservation(MIB).withSpare(CAPACITY))))
        .isEqualTo(redo(reservation(MIB).withSpare(3 * MIB)));
  }

  private static Mutation redo(Mutation change) {
    return new Mutation.Redo(List.of(new Mutation.Redo.Step(Clusters.CREATED, change, List.of())));
  }

  @Test
  void trashIsAskedOnlyForTheMissingBytes() {
    reportFree(RESERVE + MIB);
    assertThat(write(3 * MIB)).isEqualTo(new Answer.Room(MIB, 3 * MIB));

    List<Long> missing = new ArrayList<>();
    admission.makeRoomBy(missing::add);
    assertWriteWaits(3 * MIB, "the trash");
    assertThat(admission.admit(reservation(4 * MIB))).isEqualTo(new Mutation.NotYet());
    assertThat(write(MIB)).isEqualTo(new Answer.Room(MIB, MIB));
    assertThat(missing).containsExactly(2L * MIB, 3L * MIB);
  }

  @Test
  void onlyAnOverwriteWaitsForCompaction() {
    BlockId block = new BlockId(((Result.Granted) apply(new Mutation.GrantBlocks(1, 0))).first());
    BlockInfo row = new BlockInfo(block, MIB, 0, List.of(new ServerId(1), new ServerId(2)), 3);
    Result _ =
        apply(
            new Mutation.WriteData(
                file, List.of(new Extent(0, MIB, block, 0)), List.of(row), Clusters.CREATED));
    reportFree(0);
    assertThat(write(MIB)).isEqualTo(new Answer.Refused(Errno.ENOSPC));

    admission.holdOverwritesWhile(() -> true);
    assertWriteWaits(MIB, "compaction");
    assertThat(write(2 * MIB)).isEqualTo(new Answer.Room(0, MIB));
  }

  @Test
  void metadataOnlyShrinksWhileMostDisksAreFull() {
    reportFree(CAPACITY);
    assertThat(admission.admit(creation())).isEqualTo(creation());

    report(1, CAPACITY, true);
    report(2, CAPACITY, true);
    assertThat(admission.checkMetadataSpace(new ServerId(1))).isNull();
    Mutation unlink = new Mutation.Unlink(InodeId.ROOT, NAME, Credentials.ROOT);
    assertThat(admission.admit(creation())).isEqualTo(new Mutation.NoRoom());
    assertThat(admission.admit(unlink)).isEqualTo(unlink);
    assertThat(allowsWriteBehind()).isFalse();
  }

  @Test
  void writeBehindNeedsSpaceForEveryWriter() {
    reportFree(600 * MIB);
    assertThat(allowsWriteBehind()).isTrue();
    assertThat(admission.isShort()).isFalse();

    writers = 2;
    assertThat(allowsWriteBehind()).isFalse();
    assertThat(admission.isShort()).isTrue();
  }

  private void assertWriteWaits(int bytes, String reason) {
    assertThatThrownBy(() -> write(bytes))
        .isInstanceOfSatisfying(
            FsException.class, e -> assertThat(e.errno()).isEqualTo(Errno.EAGAIN))
        .hasMessageContaining(reason);
  }

  private Answer write(int bytes) {
    try (MetaStore.Snapshot snapshot = store.snapshot()) {
      return admission.roomFor(new Query.RoomFor(file, List.of(new ByteRange(0, bytes))), snapshot);
    }
  }

  private boolean allowsWriteBehind() {
    try (MetaStore.Snapshot snapshot = store.snapshot()) {
      return admission.allowsWriteBehind(snapshot);
    }
  }

  private Mutation.Allocate reservation(int bytes) {
    return new Mutation.Allocate(file, 0, 0, bytes, 0, Clusters.CREATED);
  }

  private Mutation creation() {
    return new Mutation.MakeNode(
        InodeId.ROOT, NAME, file, 0100644, 0, ByteString.EMPTY, Credentials.ROOT, true);
  }

  private void reportFree(long bytes) {
    for (int server = 1; server <= 3; server++) {
      report(server, bytes, false);
    }
  }

  private void report(int server, long freeBytes, boolean metadataDiskFull) {
    board.put(
        new ServerReport(
            new ServerId(server), CAPACITY, CAPACITY - freeBytes, 0, 0, 0, metadataDiskFull));
  }

  private Result apply(Mutation mutation) {
    sequence++;
    return apply(new Command(session, sequence, sequence, mutation));
  }

  private Result apply(Command command) {
    Namespace namespace = new Namespace(store);
    Outcome outcome =
        namespace
            .apply(namespace.appliedIndex() + 1, Clusters.CREATED, List.of(command))
            .getFirst();
    assertThat(outcome.errno()).isEqualTo(Errno.OK);
    return outcome.result();
  }
}
