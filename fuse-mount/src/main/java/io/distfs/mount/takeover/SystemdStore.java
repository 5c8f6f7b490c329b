package io.distfs.mount.takeover;

import io.distfs.shared.error.FsException;
import io.distfs.shared.libc.DescriptorSocket;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The descriptor store of the service: see sd_notify(3). Immutable. */
record SystemdStore(String socket) implements DescriptorStore {
  private static final Logger LOG = LoggerFactory.getLogger(SystemdStore.class);

  /** Without FDPOLL=0, each request would also wake systemd's epoll. */
  @Override
  public void keep(Descriptors descriptors) {
    for (int i = 0; i < Descriptors.NAMES.size(); i++) {
      tell(
          "FDSTORE=1\nFDPOLL=0\nFDNAME=" + Descriptors.NAMES.get(i),
          List.of(descriptors.list().get(i)));
    }
  }

  @Override
  public void drop(Descriptors descriptors) {
    Descriptors.NAMES.forEach(name -> tell("FDSTOREREMOVE=1\nFDNAME=" + name, List.of()));
  }

  private void tell(String message, List<Integer> descriptors) {
    try (DescriptorSocket manager =
        DescriptorSocket.connect(DescriptorSocket.Type.DATAGRAM, socket)) {
      manager.send(message.getBytes(StandardCharsets.UTF_8), descriptors);
    } catch (FsException e) {
      LOG.warn(
          "the descriptor store of the service manager on {} is not updated: {}",
          socket,
          e.detail());
    }
  }
}
