package io.distfs.shared.systemd;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.libc.DescriptorSocket;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ServiceManagerTest {

  @TempDir Path folder;

  @Test
  void nobodyListeningIsNoFailure() {
    ServiceManager.listeningOn(folder.resolve("nobody").toString()).ready("here");
    ServiceManager.ofEnvironment().stopping();
  }

  @Test
  void aFailedConnectionHasItsErrno() {
    assertThatThrownBy(
            () -> DescriptorSocket.connect(DescriptorSocket.Type.DATAGRAM, folder + "/nobody"))
        .isInstanceOfSatisfying(
            FsException.class, e -> assertThat(e.errno()).isEqualTo(Errno.ENOENT));
    assertThatThrownBy(
            () -> DescriptorSocket.connect(DescriptorSocket.Type.DATAGRAM, "/" + "x".repeat(200)))
        .isInstanceOfSatisfying(
            FsException.class, e -> assertThat(e.errno()).isEqualTo(Errno.ENAMETOOLONG));
  }
}
