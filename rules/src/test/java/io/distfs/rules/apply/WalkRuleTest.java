package io.distfs.rules.apply;

import static org.assertj.core.api.Assertions.assertThat;

import io.distfs.rules.row.Level;
import io.distfs.rules.row.Table;
import io.distfs.rules.row.WalkRecord;
import io.distfs.shared.fs.ByteString;
import io.distfs.shared.message.Mutation;
import io.distfs.shared.message.Walk;
import org.junit.jupiter.api.Test;

final class WalkRuleTest {
  private final Scenario fs = new Scenario();

  private WalkRecord save(boolean complete, String state) {
    fs.system(new Mutation.SaveWalk(Walk.REPAIR, complete, ByteString.of(state)));
    return WalkRecord.read(fs.store(), Walk.REPAIR);
  }

  @Test
  void resultOutlastsThePositionsOfTheNextPass() {
    fs.system(new Mutation.RaiseLevel(Level.SCALE));
    assertThat(save(false, "a").isUnfinished()).isTrue();
    assertThat(save(true, "b").isUnfinished()).isFalse();
    long completed = fs.now().seconds();

    assertThat(save(false, "c"))
        .isEqualTo(new WalkRecord(ByteString.of("c"), completed, ByteString.of("b")));
    assertThat(fs.store().get(Table.META, new byte[] {60, 1}))
        .asHexString()
        .isEqualTo("010000000163%016X0000000162".formatted(completed));
    assertThat(WalkRecord.read(fs.store(), Walk.MIGRATION)).isEqualTo(WalkRecord.NONE);
    assertThat(fs.problems()).isEmpty();
  }
}
