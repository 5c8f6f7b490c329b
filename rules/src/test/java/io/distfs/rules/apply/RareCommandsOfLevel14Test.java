package io.distfs.rules.apply;

import static org.assertj.core.api.Assertions.assertThat;

import io.distfs.rules.row.DelegationRow;
import io.distfs.rules.row.Level;
import io.distfs.shared.error.Errno;
import io.distfs.shared.fs.Attributes;
import io.distfs.shared.fs.FileName;
import io.distfs.shared.fs.FileType;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.id.ServerId;
import io.distfs.shared.id.SnapshotIds;
import io.distfs.shared.message.DelegationChange;
import io.distfs.shared.message.HealingChange;
import io.distfs.shared.message.Mutation;
import io.distfs.shared.message.Result;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;

/** As {@link RareCommandsTest}, for levels 7 to 14. */
final class RareCommandsOfLevel14Test {
  private static final ServerId ONE = new ServerId(1);

  private final Scenario scenario = new Scenario();
  private final InodeId file = scenario.create(InodeId.ROOT, "file");

  RareCommandsOfLevel14Test() {
    system(new Mutation.RaiseLevel(Level.READ_ONLY_KEYS));
  }

  private void system(Mutation mutation) {
    assertThat(scenario.system(mutation).errno()).as("%s", mutation).isEqualTo(Errno.OK);
  }

  @Test
  void copyOutOfASnapshotHasTheAttributesOfThatTime() {
    scenario.writeBlock(file, 0, 100);
    InodeId other = scenario.made(scenario.make(InodeId.ROOT, "other", FileType.REGULAR, 0600));
    system(new Mutation.IndexLinks());
    long snapshot =
        Scenario.granted(scenario.ok(new Mutation.TakeSnapshot(InodeId.ROOT, FileName.of("s"))));
    scenario.writeBlock(file, 100, 100);
    InodeId source = SnapshotIds.of(snapshot, file);

    var node = new Mutation.CopyNodes.Node(source, InodeId.ROOT, FileName.of("copy"));
    Attributes copy =
        ((Result.Advanced) scenario.ok(new Mutation.CopyNodes(List.of(node)))).attributes();
    scenario.ok(
        new Mutation.CopyAttributes(List.of(new Mutation.CopyAttributes.Pair(source, other))));

    assertThat(copy.size()).isEqualTo(100);
    assertThat(scenario.stat(other).mode()).isEqualTo(copy.mode());
    assertThat(scenario.problems()).isEmpty();
  }

  @Test
  void delegationEndsByReturnOrByRevocationOfAStaleHolder() {
    scenario.ok(new Mutation.Delegation(new DelegationChange.Acquire(file, 1, List.of())));
    scenario.ok(new Mutation.Delegation(new DelegationChange.Return(file, 1, List.of())));
    assertThat(DelegationRow.of(scenario.store(), file)).isNull();

    scenario.ok(new Mutation.Delegation(new DelegationChange.Acquire(file, 2, List.of())));
    Mutation revoke = new Mutation.Delegation(new DelegationChange.Revoke(file));
    assertThat(scenario.system(revoke).errno()).isEqualTo(Errno.EBUSY);
    system(new Mutation.MarkStale(scenario.session(), 0));
    system(revoke);
    system(
        new Mutation.Delegation(
            new DelegationChange.Surrender(file, 2, scenario.session(), false)));
    scenario.create(InodeId.ROOT, "no longer fenced");
  }

  @Test
  void serverStatesAndPlacementAreStored() {
    system(new Mutation.Heal(new HealingChange.SetQuiet(ONE, 60)));
    system(new Mutation.Heal(new HealingChange.SetPlacement(ONE, 50, "rack-a")));
    assertThat(Objects.requireNonNull(scenario.namespace().clusterMap().server(ONE)).weight())
        .isEqualTo(50);
    system(new Mutation.Heal(new HealingChange.SetOut(ONE, true)));
    assertThat(scenario.namespace().serverStates().of(ONE).out()).isTrue();
  }

  @Test
  void commandOfAReadOnlyKeyChangesNothing() {
    scenario.refused(Errno.EROFS, new Mutation.ReadOnly());
  }
}
