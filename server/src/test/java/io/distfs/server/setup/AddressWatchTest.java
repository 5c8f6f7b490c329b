package io.distfs.server.setup;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.distfs.shared.cluster.HostPort;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

class AddressWatchTest {
  private static List<String> warnings(String announced, boolean hasLeader) {
    Logger logger = (Logger) LoggerFactory.getLogger(AddressWatch.class);
    ListAppender<ILoggingEvent> lines = new ListAppender<>();
    lines.start();
    logger.addAppender(lines);
    try {
      AddressWatch watch =
          new AddressWatch(
              HostPort.parse(announced), () -> hasLeader, () -> List.of("203.0.113.8"));
      for (int i = 0; i < 4; i++) {
        watch.run();
      }
    } finally {
      logger.detachAppender(lines);
    }
    return lines.list.stream().map(ILoggingEvent::getFormattedMessage).toList();
  }

  @Test
  void outdatedAddressIsReportedOnceUnlessTheLeaderGetsThrough() {

    assertThat(warnings("203.0.113.7", false))
        .singleElement()
        .asString()
        .contains("announces 203.0.113.7:7400", "has 203.0.113.8", "set 'address:'");
    assertThat(warnings("203.0.113.7", true)).isEmpty();
    assertThat(warnings("127.0.0.1", false)).isEmpty();
  }
}
