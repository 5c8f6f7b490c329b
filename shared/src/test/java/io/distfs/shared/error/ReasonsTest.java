package io.distfs.shared.error;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.UnresolvedAddressException;
import org.junit.jupiter.api.Test;

class ReasonsTest {
  @Test
  void exceptionWithoutMessageStillHasAReason() {
    assertThat(Reasons.of(new ClosedChannelException())).contains("closed");
    assertThat(Reasons.of(new IOException(null, new UnresolvedAddressException())))
        .isEqualTo("the host name does not resolve");
    assertThat(Reasons.of(new IOException())).isEqualTo("java.io.IOException");
  }

  @Test
  void messageIsKeptWithoutTheErrno() {
    assertThat(Reasons.of(new FsException(Errno.EIO, "bad disk"))).isEqualTo("bad disk");
    assertThat(Reasons.of(new IOException("bad disk"))).isEqualTo("bad disk");
  }
}
