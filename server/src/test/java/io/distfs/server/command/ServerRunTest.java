package io.distfs.server.command;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.distfs.server.assembly.ServerSettings;
import io.distfs.server.block.BlockStore;
import io.distfs.server.block.BlockStoreSettings;
import io.distfs.server.block.BlockWriter;
import io.distfs.server.cluster.FolderLayout;
import io.distfs.server.cluster.Formatter;
import io.distfs.shared.cluster.HostPort;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.id.BlockId;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.id.ServerId;
import io.distfs.shared.message.BlockPiece;
import io.distfs.shared.transport.FreePort;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

class ServerRunTest {
  private static final BlockStoreSettings SMALL =
      new BlockStoreSettings(16 << 20, 16 << 20, 4096, 0);

  @TempDir private Path data;

  /** They are read after the server has begun to answer. */
  @Test
  void blockFilesOfAnotherStoreEndTheServerAsAnyFaultOfAStart() throws IOException {
    HostPort address = FreePort.next();
    Formatter.format(
        data, Formatter.newCluster(List.of(address), 1, Instant.EPOCH), new ServerId(1));
    FolderLayout layout = new FolderLayout(data);
    try (BlockStore others =
        BlockStore.open(layout.blocks(), layout.blockRecord(), SMALL, new UUID(1, 2))) {
      BlockPiece.Hint hint = new BlockPiece.Hint(new InodeId(1), 0, 0);
      try (BlockWriter first = others.begin(new BlockId(1), 1, hint)) {
        assertThat(first.length()).isOne();
      }
    }
    Files.createDirectories(layout.raft().resolve("snapshot")); // as after a start
    ServerRun run = new ServerRun(ServerSettings.of(data, address));
    assertThatThrownBy(() -> run.untilStopped(_ -> {}))
        .isInstanceOfSatisfying(
            FsException.class, e -> assertThat(ExitCodes.of(e)).isEqualTo(ExitCodes.USAGE))
        .hasMessageContaining("point the server at its own directory");
  }

  @Test
  void endForGoodIsToldInOneLine() {
    Logger logger = (Logger) LoggerFactory.getLogger(ServerRun.class);
    ListAppender<ILoggingEvent> logged = new ListAppender<>();
    logged.start();
    logger.addAppender(logged);
    try {
      assertThat(ServerRun.ended(new FsException(Errno.ESTALE, "server 3 has been replaced")))
          .isEqualTo(ExitCodes.ENDED);
    } finally {
      logger.detachAppender(logged);
    }
    assertThat(logged.list)
        .singleElement()
        .satisfies(
            line -> {
              assertThat(line.getFormattedMessage()).endsWith(": server 3 has been replaced");
              assertThat(line.getThrowableProxy()).isNull();
            });
  }
}
