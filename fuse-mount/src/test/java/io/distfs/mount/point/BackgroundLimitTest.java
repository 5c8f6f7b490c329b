package io.distfs.mount.point;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.Test;

class BackgroundLimitTest {
  private final ByteArrayOutputStream file = new ByteArrayOutputStream();
  private final BackgroundLimit limit = new BackgroundLimit(file);

  private List<String> writtenFor(int stalled) {
    file.reset();
    limit.adjust(stalled);
    return file.toString(StandardCharsets.US_ASCII).lines().toList();
  }

  @Test
  void limitRisesStepByStepAndFallsWhenNothingIsStalled() {
    assertThat(writtenFor(0)).isEmpty();
    assertThat(writtenFor(31)).isEmpty();
    assertThat(writtenFor(32)).hasSize(4096 - 64).startsWith("65").endsWith("4096");
    assertThat(writtenFor(2000)).isEmpty();
    assertThat(writtenFor(1)).isEmpty();
    assertThat(writtenFor(0)).containsExactly("64");
  }
}
