package io.distfs.shared.wire;

import static org.assertj.core.api.Assertions.assertThat;

import io.distfs.shared.fs.FileLock;
import io.distfs.shared.fs.FileName;
import io.distfs.shared.id.BlockId;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.id.SessionId;
import io.distfs.shared.id.SnapshotIds;
import io.distfs.shared.key.Right;
import io.distfs.shared.key.Scope;
import io.distfs.shared.key.UserMapping;
import io.distfs.shared.message.DelegationChange;
import io.distfs.shared.message.Footprint;
import io.distfs.shared.message.Mutation;
import io.distfs.shared.message.Need;
import io.distfs.shared.message.Query;
import io.distfs.shared.setting.Setting;
import io.distfs.shared.setting.SettingsOwner;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** A field that a {@link Need} omits would let a scoped key name what lies outside its tree. */
class NeedTest {
  private static Stream<Object> requests() {
    return Stream.concat(MutationSamples.all().values().stream(), Messages.queries().stream());
  }

  private static Need needOf(Object request) {
    return request instanceof Query query ? Need.of(query) : Need.of((Mutation) request);
  }

  /** Those that some scope permits, with another ID in every field. */
  static Stream<Object> permitted() {
    AtomicLong ids = new AtomicLong(1000);
    return requests()
        .filter(request -> needOf(request).never() == null && !isCheckedOtherwise(request))
        .map(
            request ->
                Messages.replace(request, InodeId.class, _ -> new InodeId(ids.incrementAndGet())));
  }

  private static boolean isCheckedOtherwise(Object request) {
    return switch (request) {
      case Mutation.Together _, Mutation.Redo _ -> true; // part by part
      case Mutation.Denied _ -> true; // only the leader logs it
      case Mutation.OpenSession _ -> true; // its scope must be the key's
      // These touch only what the session holds.
      case Mutation.UnlockOwner _,
          Mutation.Delegation(DelegationChange.Return _),
          Mutation.Delegation(DelegationChange.Surrender _) ->
          true;
      case Mutation.SetLock set -> set.lock().mode() == FileLock.Mode.UNLOCK;
      default -> false;
    };
  }

  @ParameterizedTest
  @MethodSource("permitted")
  void everyInodeAndBlockIsNeeded(Object request) {
    Need need = needOf(request);
    assertThat(
            Stream.concat(need.inodes().stream().map(Need.Target::inode), need.created().stream()))
        .containsAll(Messages.find(request, InodeId.class));
    assertThat(need.blocks()).containsAll(Messages.find(request, BlockId.class));
  }

  @Test
  void aCopyNeedsEveryDirectoryThatItDoesNotMake() {
    InodeId source = SnapshotIds.of(1, new InodeId(5));
    InodeId foreign = SnapshotIds.of(2, new InodeId(6));
    var copy =
        new Mutation.CopyNodes(
            Stream.of(InodeId.ROOT, source, foreign)
                .map(directory -> new Mutation.CopyNodes.Node(source, directory, FileName.of("a")))
                .toList());
    assertThat(Need.of(copy).entries())
        .map(Footprint.Entry::directory)
        .containsExactly(InodeId.ROOT, foreign);
  }

  @Test
  void onlyKnownRequestsNameASession() {
    assertThat(
            requests()
                .filter(
                    request ->
                        needOf(request).never() == null
                            && !Messages.find(request, SessionId.class).isEmpty())
                .<Class<?>>map(Object::getClass)
                .distinct())
        .containsExactlyInAnyOrder(
            Query.FindLock.class, // whose locks to pass over
            Mutation.TakeSnapshot.class, // a note for administrators
            Mutation.AdoptSession.class, // its rule compares nonce and key
            Mutation.Delegation.class); // a surrender, which SessionOwners checks
  }

  @Test
  void aScheduleNeedsAllRightsAndTheRootKeepsItsSettings() {
    Scope scope = new Scope(Values.DIRECTORY_ID, Set.of(Right.SETTINGS), UserMapping.none());
    assertThat(setting(Values.FILE_ID, Setting.QUOTA).refusal(scope)).isNull();
    assertThat(setting(Values.FILE_ID, Setting.SNAPSHOTS).refusal(scope))
        .endsWith("lacks the rights snapshot-create, snapshot-delete");
    assertThat(setting(scope.root(), Setting.QUOTA).refusal(scope)).contains("its own root");
  }

  private static Need setting(InodeId directory, Setting setting) {
    return Need.of(
        new Mutation.ChangeSettings(SettingsOwner.of(directory), Map.of(setting, Setting.OFF)));
  }
}
