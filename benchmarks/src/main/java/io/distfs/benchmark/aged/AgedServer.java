package io.distfs.benchmark.aged;

import static io.distfs.shared.libc.OpenFlags.O_WRONLY;

import io.distfs.client.admin.AdminClient;
import io.distfs.client.vfs.ClientSettings;
import io.distfs.client.vfs.DistfsClient;
import io.distfs.client.vfs.Vfs;
import io.distfs.server.ServerAssembly;
import io.distfs.server.assembly.Platform;
import io.distfs.server.assembly.ServerParts;
import io.distfs.server.assembly.ServerSettings;
import io.distfs.server.assembly.SystemPlatform;
import io.distfs.server.block.medium.BlockFileDirectory;
import io.distfs.server.block.medium.MappedDirectory;
import io.distfs.server.cluster.DataFolder;
import io.distfs.shared.cluster.HostPort;
import io.distfs.shared.fs.Credentials;
import io.distfs.shared.fs.FileName;
import io.distfs.shared.fs.NewMode;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.message.VerifyReport;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicReference;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * A server in this process on an {@link AgedDirectory}. It has the default settings, and differs
 * from {@code distfs-server} in leaving its block files sparse. Confined to one thread.
 */
public final class AgedServer implements AutoCloseable {
  private static final Pattern ROWS_READ =
      Pattern.compile("(?m)^distfs_task_rows_read_total\\{task=\"([^\"]+)\"} (\\S+)");
  private static final Duration POLL = Duration.ofMillis(20);
  private static final Duration ELECTION_MAX = Duration.ofMinutes(3);

  /** The block files may be larger than their filesystem. */
  private static final long CAPACITY_BYTES = 1L << 42;

  private final AtomicReference<@Nullable Throwable> failure = new AtomicReference<>();
  private final HostPort address;
  private final ServerAssembly server;

  private static final class SparsePlatform extends SystemPlatform implements ServerParts {
    @Override
    public Platform platform() {
      return this;
    }

    @Override
    public BlockFileDirectory openBlocks(Path directory, Path record) {
      return MappedDirectory.take(directory, record).leavingHoles();
    }
  }

  /** Starts it. */
  public AgedServer(Path directory) {
    if (!Files.exists(directory.resolve(AgedDirectory.MARKER))) {
      throw new IllegalArgumentException(directory + " was not written by 'sizing-bench age'");
    }
    address = DataFolder.firstMap(directory).servers().getFirst().address();
    ServerSettings usual = ServerSettings.of(directory, address);
    ServerSettings settings =
        new ServerSettings(
            directory,
            address,
            CAPACITY_BYTES,
            0,
            usual.store(),
            usual.session(),
            usual.otherUsers());
    server = ServerAssembly.start(settings, new SparsePlatform(), failure::set);
  }

  /** Waits until it leads and serves its blocks. */
  public void awaitReady() throws InterruptedException {
    server.blocksOpened().join();
    long deadline = System.nanoTime() + ELECTION_MAX.toNanos();
    while (!server.isReady()) {
      if (failure.get() != null || System.nanoTime() - deadline > 0) {
        throw new IllegalStateException("the server does not start", failure.get());
      }
      Thread.sleep(POLL);
    }
  }

  /** By task, since the start. */
  public Map<String, Long> rowsRead() {
    if (failure.get() != null) {
      throw new IllegalStateException("the server has failed", failure.get());
    }
    return ROWS_READ
        .matcher(server.metrics().scrape())
        .results()
        .collect(
            Collectors.toMap(row -> row.group(1), row -> (long) Double.parseDouble(row.group(2))));
  }

  /** Writes a file of one block, and overwrites enough of it for compaction to rewrite the rest. */
  public void overwrite() {
    try (Vfs vfs =
        DistfsClient.connect(ClientSettings.defaults(List.of(address), "sizing-bench"))) {
      FileName name = FileName.of("overwritten-" + System.currentTimeMillis());
      Vfs.OpenFile file =
          vfs.create(InodeId.ROOT, name, new NewMode(0644, 0), O_WRONLY, Credentials.ROOT);
      for (int bytes : List.of(1 << 20, 768 << 10)) {
        byte[] data = new byte[bytes];
        new SplittableRandom(bytes).nextBytes(data);
        int _ = vfs.write(file, 0, ByteBuffer.wrap(data));
        vfs.sync(file, false);
      }
      vfs.release(file);
    }
  }

  /** As {@code distfs verify}. */
  public VerifyReport verify() {
    try (AdminClient admin = new AdminClient(List.of(address))) {
      return admin.verify(address, admin.mark().orElseThrow());
    }
  }

  @Override
  public void close() {
    server.close();
  }
}
