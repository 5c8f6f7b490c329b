package io.distfs.server.raft;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.distfs.shared.cluster.HostPort;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

class PeerLogTest {
  private static final Logger LOGGER = (Logger) LoggerFactory.getLogger(PeerLog.class);
  private static final HostPort PEER = new HostPort("127.0.0.1", 7402);

  private final ListAppender<ILoggingEvent> lines = new ListAppender<>();
  private long nanos = 1;
  private final PeerLog log = new PeerLog(() -> nanos);

  @BeforeEach
  void listen() {
    lines.start();
    LOGGER.setLevel(Level.INFO);
    LOGGER.addAppender(lines);
  }

  @AfterEach
  void listenNoMore() {
    LOGGER.detachAppender(lines);
    LOGGER.setLevel(null);
  }

  @Test
  void outageIsToldOnceThenOnceAMinuteAndWhenItIsOver() {
    log.ended(PEER, null);
    failFor(150);
    log.ended(PEER, null);
    assertThat(told())
        .containsExactly(
            "WARN server at 127.0.0.1:7402 does not respond: connection refused",
            "WARN server at 127.0.0.1:7402 has not responded for 62s: connection refused",
            "WARN server at 127.0.0.1:7402 has not responded for 122s: connection refused",
            "INFO server at 127.0.0.1:7402 responds again after 150s");
  }

  @Test
  void lateAnswerIsNotTold() {
    log.ended(PEER, null);
    failFor(1);
    log.ended(PEER, null);
    assertThat(told()).isEmpty();
  }

  @Test
  void peerThatStartsLaterIsNoWarning() {
    failFor(30);
    log.ended(PEER, null);
    assertThat(told()).hasSize(2).allMatch(line -> line.startsWith("INFO"));
  }

  @Test
  void refusalOfAServerThatAnswersIsNoOutage() {
    log.ended(PEER, null);
    for (int i = 0; i < 100; i++) {
      log.ended(PEER, new FsException(Errno.EIO, "its disk hangs"));
      nanos += 1_000_000_000L;
    }
    assertThat(told()).isEmpty();
  }

  private void failFor(int seconds) {
    for (int i = 0; i < seconds; i++) {
      log.ended(PEER, new FsException(Errno.EHOSTDOWN, "connection refused"));
      nanos += 1_000_000_000L;
    }
  }

  private List<String> told() {
    return lines.list.stream().map(e -> e.getLevel() + " " + e.getFormattedMessage()).toList();
  }
}
