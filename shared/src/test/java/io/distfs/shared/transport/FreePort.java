package io.distfs.shared.transport;

import io.distfs.shared.cluster.HostPort;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.channels.FileLock;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * Loopback addresses nobody listens on, for tests. Ports lie below the kernel's ephemeral range, so
 * that no outgoing connection takes one before the test binds it. Thread-safe.
 *
 * <p>A port also looks free while its server starts or restarts. All JVMs of a checkout therefore
 * share one counter, and a port comes up again only after all the others have.
 */
public final class FreePort {
  private static final int FIRST = 15_000;
  static final int COUNT = 17_000;
  private static final Path TARGET =
      Path.of(System.getProperty("distfs.root", "."), "target").toAbsolutePath().normalize();

  private FreePort() {}

  /** An address of 127.0.0.1 that was free a moment ago. */
  public static HostPort next() {
    for (int attempt = 0; attempt < COUNT; attempt++) {
      int port = FIRST + nextOffset();
      if (isFree(port)) {
        return new HostPort("127.0.0.1", port);
      }
    }
    throw new IllegalStateException("no free port in " + FIRST + ".." + (FIRST + COUNT));
  }

  /** Synchronized because a file lock excludes only other processes. */
  private static synchronized int nextOffset() {
    try (RandomAccessFile counter = openCounter();
        FileLock _ = counter.getChannel().lock()) {
      // Checkouts that are tested side by side begin at different ports.
      int last = counter.length() == 0 ? TARGET.hashCode() : counter.readInt();
      int next = Math.floorMod(last + 1L, COUNT);
      counter.seek(0);
      counter.writeInt(next);
      return next;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static RandomAccessFile openCounter() throws IOException {
    return new RandomAccessFile(
        Files.createDirectories(TARGET).resolve("test-ports").toFile(), "rw");
  }

  private static boolean isFree(int port) {
    try (ServerSocket probe = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
      return probe.isBound();
    } catch (IOException e) {
      return false;
    }
  }
}
