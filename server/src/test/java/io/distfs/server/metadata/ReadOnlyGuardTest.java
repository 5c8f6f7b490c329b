package io.distfs.server.metadata;

import static org.assertj.core.api.Assertions.assertThat;

import io.distfs.shared.error.Errno;
import io.distfs.shared.fs.FileLock;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.message.FeatureLevel;
import io.distfs.shared.message.Footprint;
import io.distfs.shared.message.Mutation;
import io.distfs.shared.message.MutationKind;
import io.distfs.shared.message.TrashChange;
import io.distfs.shared.wire.MutationSamples;
import java.util.Collection;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What the log gets for each mutation of a read-only key, stated by type and not by kind. */
final class ReadOnlyGuardTest {
  private static final Mutation REFUSAL = new Mutation.ReadOnly();
  private static final Collection<Mutation> SAMPLES = MutationSamples.all().values();

  @Test
  void everyMutationHasASample() {
    assertThat(SAMPLES.stream().<Class<?>>map(Mutation::getClass))
        .contains(Mutation.class.getPermittedSubclasses());
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void everyMutationIsRefusedUnlessListed(boolean isSpaceShort) {
    for (Mutation sent : SAMPLES) {

      boolean isAudited =
          sent instanceof Mutation.DeleteSnapshot
              || sent instanceof Mutation.ChangeSettings
              || (sent instanceof Mutation.TakeSnapshot take && take.name() != null)
              || sent instanceof Mutation.Trash(TrashChange.Empty _)
              || sent instanceof Mutation.Trash(TrashChange.EmptyPart _);
      assertThat(ReadOnlyGuard.asLogged(sent, () -> isSpaceShort))
          .as("%s", sent)
          .isEqualTo(
              isAudited ? new Mutation.Denied(Errno.EROFS, sent) : expected(sent, isSpaceShort));
    }
  }

  private static Mutation expected(Mutation sent, boolean isSpaceShort) {
    return switch (sent) {
      case Mutation.OpenSession _,
          Mutation.ResumeSession _,
          Mutation.CloseSession _,
          Mutation.UnlockOwner _ ->
          sent;
      case Mutation.ReportHeld report ->
          isSpaceShort ? new Mutation.ReportHeld(report.orphanSequence(), List.of()) : sent;
      case Mutation.SetLock set when set.lock().mode() != FileLock.Mode.EXCLUSIVE -> sent;
      case Mutation.NoteReads _, Mutation.GrantInodes _ -> new Mutation.NoteReads(List.of());
      default -> REFUSAL;
    };
  }

  @ParameterizedTest
  @EnumSource
  void onlyExclusiveLocksAreRefused(FileLock.Mode mode) {
    for (FileLock.Kind kind : FileLock.Kind.values()) {
      Mutation sent =
          new Mutation.SetLock(new InodeId(7), new FileLock(kind, mode, 0, Long.MAX_VALUE, 3, 4));
      assertThat(ReadOnlyGuard.asLogged(sent, () -> false))
          .isEqualTo(mode == FileLock.Mode.EXCLUSIVE ? REFUSAL : sent);
    }
  }

  @Test
  void grantsKeepTheirReleasedLevelSenderAndBatching() {
    for (Mutation grant : List.of(new Mutation.GrantInodes(1), new Mutation.GrantBlocks(1, 0))) {
      MutationKind kind = Footprint.of(grant).kind();
      assertThat(kind.level()).isEqualTo(FeatureLevel.FIRST);
      assertThat(kind.sender()).isEqualTo(MutationKind.Sender.SESSION);
      assertThat(kind.isBatchable()).isFalse();
    }
  }
}
