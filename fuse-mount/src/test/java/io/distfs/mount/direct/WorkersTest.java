package io.distfs.mount.direct;

import static org.assertj.core.api.Assertions.assertThat;

import io.distfs.mount.adapter.KilledCallers;
import io.distfs.mount.adapter.NodeIds;
import io.distfs.shared.id.InodeId;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class WorkersTest {
  private static final int NO_DESCRIPTOR = -1;

  @Test
  void anEndWithoutAnUnmountIsAFailure() throws InterruptedException {
    try (KilledCallers killed = new KilledCallers((_, _) -> {})) {
      Workers workers =
          new Workers(new Device(NO_DESCRIPTOR), new NodeIds(InodeId.ROOT), _ -> {}, killed, 2);
      workers.start();
      workers.gate().open();
      assertThat(workers.awaitEnd(Duration.ofSeconds(20))).isTrue();
      assertThat(workers.hasFailed()).isTrue();
    }
  }
}
