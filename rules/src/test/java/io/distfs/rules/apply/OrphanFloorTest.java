package io.distfs.rules.apply;

import static org.assertj.core.api.Assertions.assertThat;

import io.distfs.rules.query.StateFacts;
import io.distfs.rules.row.OrphanRecord;
import io.distfs.rules.row.Table;
import io.distfs.shared.error.Errno;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.id.SessionId;
import io.distfs.shared.message.FeatureLevel;
import io.distfs.shared.message.Mutation;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The floor stands for the reports of sessions that hold nothing new. */
class OrphanFloorTest {
  private final Scenario scenario = new Scenario();

  @BeforeEach
  void removeThreeFiles() {
    SessionId _ = scenario.open(77);
    List<InodeId> files = new ArrayList<>();
    for (String name : List.of("held", "below", "above")) {
      files.add(scenario.create(InodeId.ROOT, name));
      scenario.ok(scenario.unlink(InodeId.ROOT, name));
    }
    scenario.ok(new Mutation.ReportHeld(1, List.of(files.getFirst())));
  }

  private Errno raise(long floor) {
    return scenario.system(new Mutation.RaiseOrphanFloor(floor)).errno();
  }

  @Test
  void freesOnlyWhatIsUnheldAndNotAboveIt() {
    scenario.system(new Mutation.RaiseLevel(FeatureLevel.SCALE));
    assertThat(raise(2)).isEqualTo(Errno.OK);
    assertThat(raise(1)).isEqualTo(Errno.OK);
    assertThat(raise(4)).isEqualTo(Errno.EINVAL);
    scenario.system(new Mutation.CollectOrphans(10));

    assertThat(new StateFacts(scenario.store()).orphansAfter(0, 10))
        .extracting(OrphanRecord::sequence)
        .containsExactly(1L, 3L);
    assertThat(scenario.store().get(Table.META, new byte[] {19}))
        .isEqualTo(HexFormat.of().parseHex("01" + "0000000000000002"));
    assertThat(scenario.problems()).isEmpty();
  }

  @Test
  void isRefusedBeforeItsFeatureLevel() {
    scenario.system(new Mutation.RaiseLevel(FeatureLevel.SCALE - 1));
    assertThat(raise(2)).isEqualTo(Errno.EOPNOTSUPP);
  }
}
