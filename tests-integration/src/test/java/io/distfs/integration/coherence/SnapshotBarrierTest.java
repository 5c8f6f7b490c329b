package io.distfs.integration.coherence;

import static org.assertj.core.api.Assertions.assertThat;

import io.distfs.client.admin.AdminSession;
import io.distfs.client.admin.SnapshotClient;
import io.distfs.server.assembly.ServerSettings;
import io.distfs.shared.fs.FileName;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.message.Command;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A mount's commit is held back, so only the barrier can bring its change into a snapshot. */
final class SnapshotBarrierTest {
  @TempDir private Path data;

  @Test
  void snapshotWaitsForAnAcknowledgedChange() {
    try (Stage stage = new Stage(data, ServerSettings.SESSION_DEFAULT);
        AdminSession admin = stage.admin()) {
      SnapshotClient snapshots = new SnapshotClient(admin);
      Player writer = stage.mount("writer");
      writer.chmod(); // brings the write lease
      Wire.Hold commits = writer.wire.hold(Command.class);
      writer.chmod();
      int acknowledged = writer.vfs.getAttributes(stage.file).mode();

      var taking =
          CompletableFuture.supplyAsync(
              () -> snapshots.take(InodeId.ROOT, FileName.of("s"), _ -> {}),
              Thread::startVirtualThread);
      stage.attempt(taking::join);
      commits.release();

      assertThat(taking.join().unflushed()).isEmpty();
      assertThat(
              stage
                  .plain
                  .vfs
                  .lookupPath(taking.join().root(), List.of(Stage.FOLDER, Stage.NAME))
                  .mode())
          .isEqualTo(acknowledged);
    }
  }
}
