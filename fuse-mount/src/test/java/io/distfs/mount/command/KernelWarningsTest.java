package io.distfs.mount.command;

import static org.assertj.core.api.Assertions.assertThat;

import io.distfs.mount.option.MountOptions;
import io.distfs.shared.mount.RequestTimeouts;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class KernelWarningsTest {
  private static Optional<String> warning(String option, String release) {
    return KernelWarnings.of(MountOptions.parse(List.of(option), Set.of(), true), release);
  }

  @ParameterizedTest
  @ValueSource(strings = {"5.19.0", "6.8.0-45-generic", "6.17.13+deb13-amd64", "unknown"})
  void anOlderKernelGetsAWarningForBlkdevOnly(String release) {
    assertThat(warning("blkdev", release).orElseThrow()).contains("Linux 6.18", release);
    assertThat(warning("noatime", release)).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(strings = {"6.18", "6.18.0-rc1", "7.0.1", "10.2.0"})
  void aKernelThatSendsSyncfsGetsNone(String release) {
    assertThat(warning("blkdev", release)).isEmpty();
  }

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
