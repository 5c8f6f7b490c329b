package io.distfs.shared.transport;

import io.distfs.shared.cluster.HostPort;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.concurrent.CompletableFuture;
import org.slf4j.LoggerFactory;

/** A loopback TCP relay that carries a fixed rate per connection and direction. */
public final class SlowLink implements AutoCloseable {
  private static final int STEP_BYTES = 4 << 10;
  private static final int STEP_MILLIS = 20;
  static final int BYTES_PER_SECOND = STEP_BYTES * 1000 / STEP_MILLIS;

  private final ServerSocket listener = new ServerSocket(0, 8, InetAddress.getLoopbackAddress());
  private volatile int stepMillis;
  private volatile CompletableFuture<Void> flowing = CompletableFuture.completedFuture(null);

  SlowLink(HostPort server) throws IOException {
    this(server, BYTES_PER_SECOND);
  }

  public SlowLink(HostPort server, int bytesPerSecond) throws IOException {
    stepMillis = STEP_BYTES * 1000 / bytesPerSecond;
    start(
        () -> {
          while (!listener.isClosed()) {
            Socket near = listener.accept();
            Socket far = new Socket(server.host(), server.port());
            start(() -> relay(near, far));
            start(() -> relay(far, near));
          }
        });
  }

  private interface Io {
    void run() throws IOException, InterruptedException;
  }

  private static void start(Io work) {
    Thread.startVirtualThread(
        () -> {
          try {
            work.run();
          } catch (IOException | InterruptedException e) {
            LoggerFactory.getLogger(SlowLink.class).debug("the relay has ended", e);
          }
        });
  }

  private void relay(Socket from, Socket to) throws IOException, InterruptedException {
    try (from;
        to) {
      byte[] step = new byte[STEP_BYTES];
      for (int count; (count = from.getInputStream().read(step)) > 0; ) {
        flowing.join();
        to.getOutputStream().write(step, 0, count);
        Thread.sleep(stepMillis);
      }
    }
  }

  public HostPort address() {
    return new HostPort("127.0.0.1", listener.getLocalPort());
  }

  void stall() {
    flowing = new CompletableFuture<>();
  }

  void runAtFullSpeed() {
    stepMillis = 0;
    flowing.complete(null);
  }

  @Override
  public void close() throws IOException {
    runAtFullSpeed();
    listener.close();
  }
}
