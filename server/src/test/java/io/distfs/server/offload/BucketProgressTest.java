package io.distfs.server.offload;

import static org.assertj.core.api.Assertions.assertThat;

import io.distfs.server.offload.BucketProgress.Position;
import io.distfs.shared.fs.StorageClass;
import io.distfs.shared.id.ClusterId;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;

class BucketProgressTest {
  private static final ProgressRecord FIRST = record(100, 10, 5);
  private static final ProgressRecord SECOND = record(200, 20, 10);

  private static ProgressRecord record(long index, long stamp, long previousStamp) {
    return new ProgressRecord(index, stamp, previousStamp, 0, true);
  }

  private static BucketProgress listed(ProgressRecord... records) {
    return new BucketProgress(List.of(records));
  }

  @Test
  void goldenNameIsReadAndWritten() {
    String fields = "00000000007be818-000000006b2d2563-000000006b2d2545-000000006b240000-1";
    var record = new ProgressRecord(8_120_344, 0x6b2d2563, 0x6b2d2545, 0x6b240000, true);

    assertThat(ProgressRecord.decode(fields)).isEqualTo(record);
    assertThat(record.encode()).isEqualTo(fields);
    assertThat(
            ProgressRecord.start(new ClusterId(new UUID(1, 2)), new StorageClass.InStore("cold")))
        .isEqualTo("00000000-0000-0001-0000-000000000002/progress/cold.");
    assertThat(ProgressRecord.decode(fields + ".bak")).isNull();
  }

  @Test
  void metadataThatCommittedAStampButDidNotRecordItIsCurrent() {
    assertThat(listed(FIRST).evidence(new Position(200, 20), null)).isNull();
    assertThat(listed().evidence(new Position(1, 1), null)).isNull();
  }

  @Test
  void olderStampIsBehindWhateverTheIndex() {
    assertThat(listed(SECOND, FIRST).evidence(new Position(1_000_000, 10), FIRST))
        .isEqualTo("newer metadata used it at 1970-01-01T00:00:20Z");
  }

  @Test
  void lowerIndexIsBehindWhateverTheStamp() {
    assertThat(listed(SECOND).evidence(new Position(199, 1_000_000), null)).isNotNull();
  }

  @Test
  void recordThatSkipsAnotherShowsTwoHistories() {
    BucketProgress forked = listed(FIRST, SECOND, record(300, 30, 10));

    assertThat(forked.evidence(new Position(300, 30), null)).startsWith("two copies");
    assertThat(forked.superseded()).containsExactly(FIRST);
  }

  @Test
  void stampThatAClockLoweredIsCurrentBeforeAndAfterItsRecord() {
    Position own = new Position(300, 7);

    assertThat(listed(SECOND).evidence(own, SECOND)).isNull();
    assertThat(listed(SECOND, record(300, 7, 20)).evidence(own, null)).isNull();
  }
}
