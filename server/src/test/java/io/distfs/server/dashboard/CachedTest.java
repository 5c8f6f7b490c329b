package io.distfs.server.dashboard;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class CachedTest {

  private static final long SECOND = 1_000_000_000;

  private final AtomicLong nanos = new AtomicLong();
  private final AtomicInteger loads = new AtomicInteger();

  @Test
  void loadsOnceASecond() {
    Cached<Integer> cached =
        new Cached<>(loads::incrementAndGet, Duration.ofSeconds(1), nanos::get);
    assertThat(cached.get()).isEqualTo(1);
    nanos.set(SECOND - 1);
    assertThat(cached.get()).isEqualTo(1);
    nanos.set(SECOND);
    assertThat(cached.get()).isEqualTo(2);
  }

  @Test
  void slowLoadIsSharedAndItsFailureReachesTheCallers() {
    CompletableFuture<Integer> leader = new CompletableFuture<>();
    Cached<Integer> cached = new Cached<>(leader::join, Duration.ofSeconds(1), nanos::get);
    CompletableFuture<Integer> first = cached.load();
    nanos.set(10 * SECOND);
    assertThat(cached.load()).isSameAs(first);
    leader.completeExceptionally(new FsException(Errno.EHOSTDOWN, "no leader"));
    assertThatThrownBy(cached::get).isInstanceOf(FsException.class);
  }
}
