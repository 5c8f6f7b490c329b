package io.distfs.shared.runtime;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.Test;

class FuturesTest {
  private final FsException full = new FsException(Errno.ENOSPC, "full", new IOException());

  @Test
  void failureIsTheSameHoweverTheFutureWasComposed() {
    CompletableFuture<String> direct = failedFuture(full);
    CompletableFuture<String> nested =
        failedFuture(new ExecutionException(new CompletionException(full)));
    for (CompletableFuture<String> future :
        List.of(direct, direct.thenApply(String::strip), nested)) {
      assertThat(Futures.awaitFailure(future)).isSameAs(full);
      assertThatThrownBy(() -> Futures.join(future)).isSameAs(full);
      assertThatThrownBy(() -> Futures.join(future, IOException::new)).cause().isSameAs(full);
      assertThatThrownBy(() -> Futures.get(future, IOException::new)).cause().isSameAs(full);
      assertThatThrownBy(() -> Futures.get(future, 0, IOException::new)).cause().isSameAs(full);
    }
  }

  @Test
  void successHasAValueAndNoFailure() {
    assertThat(Futures.join(completedFuture("value"))).isEqualTo("value");
    assertThat(Futures.awaitFailure(completedFuture("value"))).isNull();
  }

  @Test
  void checkedFailuresAndErrorsSurviveBeingThrownUnchecked() {
    for (Throwable failure : List.of(new IOException(), new InternalError())) {
      assertThat(Futures.cause(Futures.unchecked(failure))).isSameAs(failure);
    }
  }

  @Test
  void onlyAnUnknownFailureGetsTheErrnoOfTheCaller() {
    assertThat(Futures.asFsException(new CompletionException(full), Errno.EIO, "copy"))
        .isSameAs(full);
    assertThat(Futures.asFsException(new IOException(), Errno.EIO, "copy"))
        .hasMessage("EIO: copy")
        .hasCauseInstanceOf(IOException.class);
  }

  @Test
  void timeoutOfTheWaitDiffersFromATimeoutOfTheWork() {
    assertThatThrownBy(() -> Futures.get(new CompletableFuture<String>(), 0, IOException::new))
        .isInstanceOf(TimeoutException.class);
    assertThatThrownBy(() -> Futures.get(failedFuture(new TimeoutException()), 0, IOException::new))
        .isInstanceOf(IOException.class);
  }
}
