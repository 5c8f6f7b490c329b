package io.distfs.client.uplink;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.transport.LinkMonitor;
import java.time.Duration;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.junit.jupiter.api.Test;

/** The upload window and progress-based waits, on a simulated link. */
class UplinkTest {
  private static final long SECOND = 1_000_000_000L;
  private static final Duration TIMEOUT = Duration.ofSeconds(30);

  private final LinkMonitor link = new LinkMonitor();
  private long now = System.nanoTime();
  private final Uplink uplink = new Uplink(link, () -> now);

  private void upload(long bytes, long nanos, boolean linkLimited, boolean delivered) {
    CompletableFuture<Boolean> call = new CompletableFuture<>();
    var _ = uplink.measure((int) bytes, call, response -> response);
    now += nanos;
    if (linkLimited) {
      link.backlogMoved(now);
    }
    call.complete(delivered);
  }

  private void sendWindows(int count, long bytesPerSecond) {
    for (int i = 0; i < count; i++) {
      long bytes = Math.min(uplink.windowBytes(), 32 << 20);
      upload(bytes, bytes * SECOND / bytesPerSecond, true, true);
    }
  }

  @Test
  void windowFollowsAnyChangeOfThroughput() {
    link.connectedRemotely();
    Random random = new Random(1);
    for (int round = 0; round < 200; round++) {
      long bytesPerSecond = 200_000L << random.nextInt(11);
      sendWindows(5, bytesPerSecond);
      assertThat(uplink.windowBytes())
          .as("round " + round)
          .isBetween(
              bytesPerSecond / 2,
              Math.max(bytesPerSecond, bytesPerSecond > 32 << 20 ? 256 << 20 : 0));
    }
  }

  @Test
  void remoteWindowStartsSmallAndRestartsAfterIdling() {
    assertThat(uplink.windowBytes()).isEqualTo(Long.MAX_VALUE);
    link.connectedRemotely();
    assertThat(uplink.windowBytes()).isEqualTo(UploadWindow.INITIAL_BYTES);
    sendWindows(3, 100 << 20);
    assertThat(uplink.windowBytes()).isGreaterThan(64 << 20);

    now += Uplink.IDLE_NANOS;
    assertThat(uplink.windowBytes()).isEqualTo(UploadWindow.INITIAL_BYTES);
  }

  @Test
  void shortBurstAtFullSpeedDoesNotOpenTheWindow() {
    link.connectedRemotely();
    upload(64 << 10, SECOND / 1000, false, true);
    assertThat(uplink.windowBytes()).isEqualTo(UploadWindow.INITIAL_BYTES);
  }

  @Test
  void outageWidensTheWindowUnlessTheLinkWasSlow() {
    link.connectedRemotely();
    assertThat(uplink.windowBytes()).isLessThan(uplink.outageWindowBytes());

    sendWindows(3, 2 << 20);
    upload(20_000, SECOND / 100, false, true);
    assertThat(uplink.outageWindowBytes()).isEqualTo(uplink.windowBytes());

    sendWindows(3, 100 << 20);
    now += Uplink.IDLE_NANOS;
    assertThat(uplink.windowBytes()).isEqualTo(UploadWindow.INITIAL_BYTES);
    assertThat(uplink.outageWindowBytes()).isEqualTo(UploadWindow.OUTAGE_BYTES);
  }

  @Test
  void slowDisksDoNotCollapseTheWindow() {
    upload(100_000, 3 * SECOND, false, true);
    assertThat(uplink.windowBytes()).isEqualTo(UploadWindow.SLOW_SERVER_BYTES_MIN);
  }

  /** Waits for what never comes, while one upload ends each second for a time. */
  private long secondsUntilTimeout(int movingSeconds, boolean delivered) {
    long began = now;
    Function<Duration, Boolean> wait =
        limit -> {
          for (long end = now + limit.toNanos(); now < end; ) {
            if (now - began < movingSeconds * SECOND) {
              upload(1 << 20, SECOND, true, delivered);
            } else {
              now += SECOND;
            }
          }
          throw new FsException(Errno.ETIMEDOUT, "not yet");
        };
    assertThatThrownBy(() -> uplink.awaitWhileMoving(TIMEOUT, wait))
        .hasMessageContaining("not yet");
    return (now - began) / SECOND;
  }

  @Test
  void waitEndsOneTimeoutAfterTheLastProgress() {
    assertThat(secondsUntilTimeout(0, true)).isEqualTo(30);
    assertThat(secondsUntilTimeout(100, true)).isEqualTo(130);
  }

  @Test
  void retriesThatKeepFailingAreNoProgress() {
    assertThat(secondsUntilTimeout(1000, false)).isEqualTo(30);
  }
}
