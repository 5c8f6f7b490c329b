package io.distfs.benchmark.fleet;

import io.distfs.client.call.Waiting;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/**
 * A user beside the fleet, who saves a small file up to ten times a second. An operation is the
 * create, the write and the fsync of one file. Confined to one thread.
 */
final class LightClient implements AutoCloseable {
  private static final Path HOME = Path.of("light");
  private static final Duration PAUSE = Duration.ofMillis(100);
  private static final int FILE_BYTES = 2048;

  private final ClientFiles files;
  private int saved;

  /** Takes over the client. */
  LightClient(ClientFiles files) {
    this.files = files;
    files.makeDirectory(HOME);
    files.sync();
  }

  /** Saves one file, and further ones until the future is done. */
  Tally.Total workUntil(CompletableFuture<?> end) {
    Tally tally = new Tally();
    do {
      tally.time(
          () -> {
            files.write(HOME.resolve("file" + saved++), FILE_BYTES, 0);
            files.sync();
          });
    } while (!Waiting.endsWithin(end, PAUSE));
    return tally.total();
  }

  @Override
  public void close() {
    files.close();
  }
}
