package io.distfs.shared.mount;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class RequestTimeoutsTest {
  @TempDir private Path root;

  private void write(String name, String content) throws IOException {
    Files.writeString(
        Files.createDirectories(root.resolve("proc/sys/fs/fuse")).resolve(name), content);
  }

  @Test
  void bothSysctlsAreRead() throws IOException {
    write("default_request_timeout", "60\n");
    write("max_request_timeout", "600\n");
    assertThat(RequestTimeouts.read(root)).isEqualTo(new RequestTimeouts(60, 600));
  }

  @Test
  void anOlderKernelHasNoLimit() throws IOException {
    assertThat(RequestTimeouts.read(root).areSet()).isFalse();
  }

  @Test
  void anUnknownFormatIsNamed() throws IOException {
    write("max_request_timeout", "never\n");
    assertThatIOException()
        .isThrownBy(() -> RequestTimeouts.read(root))
        .withMessageContaining("max_request_timeout holds 'never'");
  }

  @ParameterizedTest
  @CsvSource({
    "0, 0, 0, 65535",
    "60, 0, 60, 65535",
    "0, 600, 600, 600",
    "60, 600, 60, 600",
    "600, 60, 60, 60",
    "1, 2, 15, 15"
  })
  void negotiationReplacesTheDefaultButNotTheMaximum(
      long defaultSeconds, long maxSeconds, long unnegotiated, long negotiated) {
    var timeouts = new RequestTimeouts(defaultSeconds, maxSeconds);
    assertThat(timeouts.limitSeconds(false)).isEqualTo(unnegotiated);
    assertThat(timeouts.limitSeconds(true)).isEqualTo(negotiated);
  }
}
