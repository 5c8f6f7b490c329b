package io.distfs.mount.command;

import static org.assertj.core.api.Assertions.assertThat;

import io.distfs.shared.mount.RequestTimeouts;
import org.junit.jupiter.api.Test;

final class KernelWarningsTest {
  @Test
  void aMountWithoutARequestTimeoutGetsNone() {
    assertThat(KernelWarnings.of(RequestTimeouts.NONE, false)).isEmpty();
  }

  @Test
  void aRequestTimeoutIsNamedWithCauseAndRemedy() {
    assertThat(KernelWarnings.of(new RequestTimeouts(60, 600), true).orElseThrow())
        .contains("over 600 s", "fs.fuse.max_request_timeout=600", RequestTimeouts.REMEDY)
        .doesNotContain("direct adapter");
  }

  @Test
  void aMountThatDidNotNegotiateIsToldWhatANewOneWouldGet() {
    assertThat(KernelWarnings.of(new RequestTimeouts(60, 600), false).orElseThrow())
        .contains("over 60 s")
        .endsWith("mount again with the direct adapter, for 600 s");
    assertThat(KernelWarnings.of(new RequestTimeouts(0, 600), false).orElseThrow())
        .doesNotContain("direct adapter");
  }
}
