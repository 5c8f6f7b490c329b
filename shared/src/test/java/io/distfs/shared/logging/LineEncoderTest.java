package io.distfs.shared.logging;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.LoggingEvent;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

class LineEncoderTest {
  private static final Logger LOGGER = (Logger) LoggerFactory.getLogger("io.distfs.Example");

  @TempDir private Path folder;
  private long millis = 1_700_000_000_000L;

  @Test
  void everyLineForTheJournalBeginsWithItsPriority() {
    LineEncoder encoder = encoder(LineEncoder.Form.JOURNAL);
    assertThat(line(encoder, Level.WARN, "slow", null)).isEqualTo("<4>Example - slow\n");
    assertThat(line(encoder, Level.INFO, "one\ntwo", null)).isEqualTo("<6>Example - one\n<6>two\n");
    assertThat(line(encoder, Level.ERROR, "broken", new IOException("disk")).lines())
        .hasSizeGreaterThan(2)
        .allMatch(line -> line.startsWith("<3>"));
  }

  @Test
  void journalIsKnownByDeviceAndInode() throws IOException {
    Path file = Files.createFile(folder.resolve("stream"));
    String stream =
        Files.getAttribute(file, "unix:dev") + ":" + Files.getAttribute(file, "unix:ino");
    assertThat(Journal.leadsTo(stream, file)).isTrue();
    assertThat(Journal.leadsTo(stream, folder)).isFalse();
    assertThat(Journal.leadsTo(null, file)).isFalse();
  }

  @Test
  void outageOfADayStaysWithinAMebibyte() {
    LineEncoder encoder = encoder(LineEncoder.Form.FILE);
    long bytes = 0;
    for (int i = 0; i < 24 * 3600 * 2; i++) {
      bytes += line(encoder, Level.WARN, "peer does not answer", null).length();
      millis += 500;
    }
    assertThat(bytes).isBetween(100_000L, 1L << 20);
    assertThat(line(encoder, Level.WARN, "another matter", null)).isNotEmpty();
  }

  @Test
  void leftOutLinesAreCountedInTheNextOne() {
    LineEncoder encoder = encoder(LineEncoder.Form.FILE);
    for (int i = 0; i < 15; i++) {
      boolean isLetThrough = !line(encoder, Level.INFO, "again", null).isEmpty();
      assertThat(isLetThrough).isEqualTo(i < 10);
    }
    millis += 60_000;
    assertThat(line(encoder, Level.INFO, "again", null))
        .endsWith("again (and 5 times more since)\n");
  }

  @Test
  void errorThatMayNameLostDataIsNeverLeftOut() {
    LineEncoder encoder = encoder(LineEncoder.Form.FILE);
    for (int i = 0; i < 100; i++) {
      assertThat(line(encoder, Level.ERROR, "not saved: {}", null)).isNotEmpty();
    }
  }

  @Test
  void lineThatIsMarkedUnlimitedIsNeverLeftOut() {
    LineEncoder encoder = encoder(LineEncoder.Form.FILE);
    for (int i = 0; i < 100; i++) {
      LoggingEvent event = new LoggingEvent("", LOGGER, Level.INFO, "audit", null, null);
      event.addMarker(ProgramLog.UNLIMITED);
      assertThat(encoder.encode(event)).isNotEmpty();
    }
  }

  private static LineEncoder encoder(LineEncoder.Form form) {
    LineEncoder encoder = new LineEncoder(form);
    encoder.setContext(LOGGER.getLoggerContext());
    encoder.start();
    return encoder;
  }

  private String line(
      LineEncoder encoder, Level level, String message, @Nullable Throwable thrown) {
    LoggingEvent event = new LoggingEvent("", LOGGER, level, message, thrown, null);
    event.setInstant(Instant.ofEpochMilli(millis));
    return new String(encoder.encode(event), StandardCharsets.UTF_8);
  }
}
