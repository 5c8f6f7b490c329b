package io.distfs.cli.doctor;

import io.distfs.shared.runtime.Futures;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/** Runs a program with a time limit. Stateless. */
final class Subprocess {

  private static final int OUTPUT_BYTES_MAX = 4 << 20;

  private Subprocess() {}

  /** The program's output and errors, or null if it did not finish in time. */
  static @Nullable String output(Duration limit, String... command) throws IOException {
    ProcessBuilder builder = new ProcessBuilder(command).redirectErrorStream(true);
    builder.environment().put("LC_ALL", "C");
    Process process = builder.start();
    FutureTask<byte[]> output =
        new FutureTask<>(() -> process.getInputStream().readNBytes(OUTPUT_BYTES_MAX));
    Thread _ = Thread.ofPlatform().daemon().start(output);
    try {
      byte[] bytes =
          Futures.get(
              output,
              limit.toNanos(),
              cause -> new IOException("cannot read the output of " + command[0], cause));
      return new String(bytes, StandardCharsets.UTF_8);
    } catch (TimeoutException _) {
      return null;
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IOException("interrupted", e);
    } finally {
      boolean _ = process.toHandle().destroyForcibly();
    }
  }
}
