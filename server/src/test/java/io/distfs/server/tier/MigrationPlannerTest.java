package io.distfs.server.tier;

import static org.assertj.core.api.Assertions.assertThat;

import io.distfs.rules.plan.FileWalk;
import io.distfs.rules.query.StoragePolicy;
import io.distfs.shared.fs.StorageClass;
import io.distfs.shared.fs.Timestamp;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.setting.Setting;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Which blocks move. */
class MigrationPlannerTest {
  private static final StorageClass CODED = new StorageClass.Coded(2, 1);
  private static final long DAY = 86_400;
  private static final Selection ALL = new Selection(InodeId.ROOT, new Timestamp(DAY, 0), null);

  private static FileWalk.File file(
      FileWalk.Role role, @Nullable StorageClass set, long ctimeSeconds) {
    var policy =
        new StoragePolicy(
            set == null ? Map.of() : Map.of(Setting.CLASS, set.number()), false, true);
    return new FileWalk.File(new InodeId(9), role, policy, new Timestamp(ctimeSeconds, 0), 1);
  }

  private static StorageClass next(StorageClass present, FileWalk.File... files) {
    Verdict verdict = new Verdict(present);
    Stream.of(files).forEach(file -> verdict.add(file, ALL));
    return verdict.isDue() ? verdict.wanted() : present;
  }

  @Test
  void aYoungFileDelaysAColderClassButNoWarmerOne() {
    FileWalk.File young = file(FileWalk.Role.LIVE, CODED, 1);
    assertThat(next(StorageClass.REPLICAS, file(FileWalk.Role.LIVE, CODED, 0), young))
        .isEqualTo(StorageClass.REPLICAS);
    assertThat(next(CODED, file(FileWalk.Role.LIVE, null, 0), young))
        .isEqualTo(StorageClass.REPLICAS);
  }

  @Test
  void onlyALiveFileOrAnExplicitClassBringsABlockBack() {
    assertThat(
            next(
                CODED,
                file(FileWalk.Role.TRASH, StorageClass.REPLICAS, 0),
                file(FileWalk.Role.SNAPSHOT, null, 0)))
        .isEqualTo(CODED);
    FileWalk.File kept = file(FileWalk.Role.SNAPSHOT, StorageClass.REPLICAS, 0);
    assertThat(next(CODED, kept)).isEqualTo(StorageClass.REPLICAS);
    assertThat(next(CODED, file(FileWalk.Role.LIVE, CODED, 0), kept)).isEqualTo(CODED);
  }
}
