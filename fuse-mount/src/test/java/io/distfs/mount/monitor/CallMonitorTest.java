package io.distfs.mount.monitor;

import static org.assertj.core.api.Assertions.assertThat;

import io.distfs.client.trace.CallTrace;
import io.distfs.shared.error.Errno;
import io.distfs.shared.fs.ByteString;
import io.distfs.shared.id.SessionId;
import io.distfs.shared.inspect.Holder;
import io.distfs.shared.inspect.LoadSample;
import io.distfs.shared.inspect.SlowCall;
import io.distfs.shared.inspect.WaitReason;
import io.distfs.shared.metrics.Metrics;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class CallMonitorTest {
  private static final int LOOKUP = 1;
  private static final Holder PAUSED = new Holder(new SessionId(7), ByteString.of("web2:/mnt"));

  private final Metrics metrics = new Metrics();
  private final CallMonitor monitor = new CallMonitor(metrics);

  @BeforeEach
  void treatEveryCallAsSlow() {
    monitor.setSlowCall(Duration.ZERO);
  }

  @ParameterizedTest
  @CsvSource({
    "QUERY, LEASE, LEASE",
    "LOCK, LEASE, LOCK",
    "BLOCK_READ, LEASE, BLOCK_READ",
    "COMMIT, LEADER, LEADER",
    "BLOCK_WRITE, SPACE, SPACE",
    "QUERY, SPACE, QUERY"
  })
  void waitIsBlamedOnAnObstacleThatCanExplainIt(
      WaitReason apparent, WaitReason obstacle, WaitReason shown) {
    monitor.begin(LOOKUP, 0, 5);
    CallTrace.expect(apparent);
    CallTrace.waiting();
    monitor.inspect(new CallMonitor.Cause(obstacle, PAUSED, System.nanoTime()));
    assertThat(monitor.calls().waiting()).extracting(SlowCall::reason).containsExactly(shown);

    CallTrace.end();

    assertThat(monitor.calls().waiting()).isEmpty();
    assertThat(monitor.calls().recent()).extracting(SlowCall::reason).containsExactly(shown);
  }

  @Test
  void callThatIsHandedOffCountsOnceAtItsEnd() {
    monitor.begin(LOOKUP, 0, 5);
    Runnable rest = CallTrace.handOff(() -> CallTrace.failed(Errno.ENOENT));
    CallTrace.end();
    assertThat(monitor.totals().operations()).isZero();

    rest.run();

    assertThat(monitor.totals().operations()).isOne();
    assertThat(metrics.scrape())
        .contains(
            "distfs_mount_errors_total{errno=\"ENOENT\",op=\"lookup\"} 1",
            "distfs_mount_cache_requests_total{cache=\"entry\",result=\"hit\"} 1");
  }

  @Test
  void tablesAreBounded() {
    CompletableFuture<Void> end = new CompletableFuture<>();
    CompletableFuture<LoadSample> sample = monitor.watchUntil(end);
    for (int inode = 1; inode <= 5 * LoadTables.KEYS_MAX; inode++) {
      monitor.begin(LOOKUP, 0, inode);
      CallTrace.end();
    }
    end.complete(null);

    assertThat(monitor.calls().recent()).hasSize(SlowCallLog.KEPT_MAX);
    assertThat(sample.join().files())
        .anyMatch(row -> row.id() == 0 && row.traffic().operations() == 4 * LoadTables.KEYS_MAX);
  }
}
