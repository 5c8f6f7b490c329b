package io.distfs.client.meta;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import io.distfs.client.clock.ClientClock;
import io.distfs.client.fake.FakeCluster;
import io.distfs.client.fake.HoldsNothing;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

/** Periodic work. */
class TicksTest {
  private static final Logger LOGGER = (Logger) LoggerFactory.getLogger(MetadataClient.class);
  private static final Duration PATIENCE = Duration.ofSeconds(8);

  private final FakeCluster cluster = new FakeCluster(1);
  private final MetadataClient client =
      new MetadataClient(
          cluster,
          ClientClock.system(),
          new MetadataClient.Settings(cluster.addresses(), PATIENCE, "test"),
          new HoldsNothing());
  private final CompletableFuture<Level> firstLogged = new CompletableFuture<>();
  private final AppenderBase<ILoggingEvent> listener =
      new AppenderBase<>() {
        @Override
        protected void append(ILoggingEvent line) {
          firstLogged.complete(line.getLevel());
        }
      };

  @BeforeEach
  void listen() {
    listener.start();
    LOGGER.setLevel(Level.DEBUG);
    LOGGER.addAppender(listener);
  }

  @AfterEach
  void end() {
    client.close();
    LOGGER.detachAppender(listener);
    LOGGER.setLevel(null);
  }

  @Test
  void taskThatEndsWithAnErrorIsCalledAgain() {
    AtomicInteger calls = new AtomicInteger();
    client.onTick(
        _ -> {
          if (calls.incrementAndGet() == 1) {
            throw new OutOfMemoryError("unable to create native thread");
          }
        });
    await().until(() -> calls.get() > 1);
  }

  @Test
  void taskThatFailsIsWarnedOf() {
    client.onTick(
        _ -> {
          throw new FsException(Errno.EIO, "no way");
        });
    assertThat(firstLogged).succeedsWithin(PATIENCE).isEqualTo(Level.WARN);
  }

  @Test
  void taskThatTheClosingOvertakesIsNotWarnedOf() {
    client.onTick(
        _ -> {
          client.close();
          MetaSession _ = client.session();
        });
    assertThat(firstLogged).succeedsWithin(PATIENCE).isEqualTo(Level.DEBUG);
  }
}
