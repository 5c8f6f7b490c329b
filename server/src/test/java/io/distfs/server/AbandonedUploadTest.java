package io.distfs.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.distfs.server.assembly.ServerSettings;
import io.distfs.server.cluster.Formatter;
import io.distfs.server.store.StoreSettings;
import io.distfs.shared.cluster.HostPort;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.id.ServerId;
import io.distfs.shared.message.ClusterState;
import io.distfs.shared.message.Mutation;
import io.distfs.shared.message.ServerReport;
import io.distfs.shared.transport.FreePort;
import io.distfs.shared.transport.OtherUsers;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.function.Predicate;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A block that its writer never commits. */
class AbandonedUploadTest {
  private static final Duration SOON = Duration.ofMinutes(1);
  private static final long FILE_BYTES = 16L << 20;
  private static final ServerId ONE = new ServerId(1);

  private final HostPort address = FreePort.next();

  @Test
  void isSweptSoonAfterItsSessionEndsThoughTheLastPassHadToKeepIt(@TempDir Path data) {
    Formatter.format(data, Formatter.newCluster(List.of(address), 1, Instant.EPOCH), ONE);
    try (TestClient client = new TestClient(List.of(address))) {
      try (ServerAssembly server = start(data)) {
        server.blocksOpened().join();
        client.open();
        client.writeBlock(client.grantBlock(), new byte[4096], address, List.of());
      }
      try (ServerAssembly _ = start(data)) { // which makes a pass
        awaitReport(client, each -> each.store() != null && each.store().uncommittedBlock() != 0);

        assertThat(client.mutate(new Mutation.CloseSession()).errno()).isEqualTo(Errno.OK);

        awaitReport(client, each -> each.blocks() == 0);
      }
    }
  }

  private ServerAssembly start(Path data) {
    ServerSettings settings =
        new ServerSettings(
            data,
            address,
            4 * FILE_BYTES,
            FILE_BYTES,
            StoreSettings.DEFAULT,
            SOON.multipliedBy(2),
            OtherUsers.REFUSED);
    return ServerAssembly.start(settings, _ -> {});
  }

  private void awaitReport(TestClient client, Predicate<ServerReport> wanted) {
    await()
        .atMost(SOON)
        .ignoreExceptionsInstanceOf(FsException.class)
        .until(
            () ->
                client.cluster(address).reports().stream()
                    .map(ClusterState.Member::report)
                    .anyMatch(wanted));
  }
}
