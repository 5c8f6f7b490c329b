package io.distfs.server.replication;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class CopyPaceTest {
  @Test
  void threadsRestSoThatTheirShareCopiesAtOnce() {
    assertThat(CopyPace.rest(1_000, 0, false, 1.0 / 16)).isEqualTo(15_000);
    assertThat(CopyPace.rest(1_000, 0, false, 16.0 / 64)).isEqualTo(3_000);
    assertThat(CopyPace.rest(1_000, 0, true, 1.0 / 16)).isZero();
  }
}
