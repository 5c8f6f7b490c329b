package io.distfs.client.lease;

import static org.assertj.core.api.Assertions.assertThat;

import io.distfs.client.fake.FakeClock;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.id.SessionId;
import io.distfs.shared.message.Generation;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.LongStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class EvictionReporterTest {
  private static final InodeId OPEN = new InodeId(1);
  private static final InodeId WRITTEN = new InodeId(2);
  private static final InodeId GRANTED_AGAIN = new InodeId(3);
  private static final InodeId UNUSED = new InodeId(4);

  private final FakeClock clock = new FakeClock();
  private final HeldLeases held = new HeldLeases(clock, (_, _) -> false, 80);
  private final WriteLeases writes = new WriteLeases(held, clock);
  private final EvictionReporter reporter = new EvictionReporter(held, writes, OPEN::equals, clock);
  private final CompletableFuture<Void> response = new CompletableFuture<>();

  @BeforeEach
  void overflow() {
    held.heard(new SessionId(1), new Generation(1, 0), clock.nanos(), clock.bootNanos() + 1);
    writes.born(WRITTEN);
    LongStream.rangeClosed(1, 120).mapToObj(InodeId::new).forEach(held::born);
    held.born(GRANTED_AGAIN);
  }

  private List<InodeId> report() {
    List<InodeId> sent = new ArrayList<>();
    reporter.report(
        inodes -> {
          sent.addAll(inodes);
          return response;
        });
    return sent;
  }

  @Test
  void onlyUnusedLeasesAreReportedOneBatchAtATime() {
    assertThat(report()).contains(UNUSED).doesNotContain(OPEN, WRITTEN, GRANTED_AGAIN);
    writes.end();
    assertThat(report()).isEmpty();
    response.complete(null);
    assertThat(report()).containsExactly(WRITTEN);
  }

  @Test
  void refusedReportIsRepeatedAfterAPause() {
    response.completeExceptionally(new FsException(Errno.EAGAIN, "busy"));
    List<InodeId> first = report();
    assertThat(report()).isEmpty();
    clock.advance(Duration.ofSeconds(1));
    assertThat(report()).isNotEmpty().isEqualTo(first);
  }
}
