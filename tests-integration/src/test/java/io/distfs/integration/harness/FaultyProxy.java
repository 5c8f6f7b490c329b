package io.distfs.integration.harness;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.distfs.shared.store.StoreAccess;
import java.io.BufferedInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.time.Duration;
import java.util.Objects;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.net.ServerSocketFactory;
import javax.net.ssl.SSLServerSocket;

/**
 * A loopback proxy that counts the requests to an {@link S3Server} and injects faults. Each
 * connection carries one request. Thread-safe.
 */
public final class FaultyProxy implements AutoCloseable {
  /** What happens to a request. */
  public enum Fault {
    /** It is forwarded after a second. */
    DELAY,
    /** Its body is not read, and it gets no response; {@link #heal} closes its connection. */
    HANG,
    /** 503 SlowDown. */
    UNAVAILABLE,
    /** 403 AccessDenied, which echoes the access key. */
    DENY,
    /** It is executed, but half of the response's body is lost; without a body, the response. */
    CUT_RESPONSE,
    /** Its connection is reset. */
    RESET,
    /** 200 with HTML, as from a wrong endpoint. */
    WEB_PAGE,
    /** 404 without an S3 error code. */
    NOT_FOUND
  }

  private record Plan(Fault fault, int times) {}

  private static final Plan HEALTHY = new Plan(Fault.DELAY, 0);
  private static final String HEAD_END = "\r\n\r\n";
  private static final Pattern LENGTH = Pattern.compile("(?im)^content-length: *(\\d+)");

  private final StoreAccess target;
  private final ServerSocket listener;
  private final Queue<String> requests = new ConcurrentLinkedQueue<>();
  private final Set<Thread> handlers = ConcurrentHashMap.newKeySet();
  private final AtomicReference<Plan> plan = new AtomicReference<>(HEALTHY);
  private final AtomicReference<CountDownLatch> healed =
      new AtomicReference<>(new CountDownLatch(1));

  private volatile Predicate<String> isBroken = _ -> false;

  public FaultyProxy(S3Server server) {
    this(server, ServerSocketFactory.getDefault());
  }

  /** With a factory of TLS sockets, the endpoint is https. */
  public FaultyProxy(S3Server server, ServerSocketFactory sockets) {
    target = server.access();
    try {
      listener = sockets.createServerSocket(0, 256, InetAddress.ofLiteral("127.0.0.1"));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    spawn(
        () -> {
          while (true) {
            Socket client = listener.accept();
            spawn(() -> serve(client));
          }
        });
  }

  public String endpoint() {
    return (listener instanceof SSLServerSocket ? "https" : "http")
        + "://127.0.0.1:"
        + listener.getLocalPort();
  }

  /** The requests so far, failed ones included, whose encoded path or query has that part. */
  public long count(String method, String pathPart) {
    return requests.stream()
        .map(line -> line.split(" ", 3))
        .filter(words -> words[0].equals(method) && words[1].contains(pathPart))
        .count();
  }

  /** Applies a fault to the next requests, in place of an earlier one. */
  public void fail(Fault fault, int times) {
    plan.set(new Plan(fault, times));
  }

  /** Until {@link #heal}, responds with 503 to each request whose first line has that part. */
  public void breakPath(String pathPart) {
    isBroken = line -> line.contains(pathPart);
  }

  public void heal() {
    isBroken = _ -> false;
    plan.set(HEALTHY);
    healed.getAndSet(new CountDownLatch(1)).countDown();
  }

  @Override
  public void close() {
    try {
      listener.close();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    handlers.forEach(Thread::interrupt);
  }

  private void serve(Socket client) throws IOException, InterruptedException {
    try (client) {
      String head = readHead(client.getInputStream());
      CountDownLatch healing = Objects.requireNonNull(healed.get());
      Plan now = plan.getAndUpdate(old -> new Plan(old.fault(), Math.max(0, old.times() - 1)));
      String line = head.substring(0, head.indexOf('\r'));
      requests.add(line);
      if (isBroken.test(line)) {
        respond(client, head, 503, error("SlowDown"));
        return;
      }
      if (now.times() == 0) {
        forward(client, head, false);
        return;
      }
      switch (now.fault()) {
        case DELAY -> {
          Thread.sleep(Duration.ofSeconds(1));
          forward(client, head, false);
        }
        case HANG -> healing.await();
        case UNAVAILABLE -> respond(client, head, 503, error("SlowDown"));
        case DENY -> respond(client, head, 403, error("AccessDenied"));
        case CUT_RESPONSE -> forward(client, head, true);
        case RESET -> client.setSoLinger(true, 0);
        case WEB_PAGE -> respond(client, head, 200, "<html><body>Welcome</body></html>");
        case NOT_FOUND -> respond(client, head, 404, "not found");
      }
    }
  }

  private void forward(Socket client, String head, boolean cut) throws IOException {
    try (var server =
        new Socket(listener.getInetAddress(), URI.create(target.endpoint()).getPort())) {
      server.setTcpNoDelay(true);
      client.setTcpNoDelay(true);
      send(server, closing(head));
      spawn(() -> client.getInputStream().transferTo(server.getOutputStream()));
      InputStream response = new BufferedInputStream(server.getInputStream());
      String responseHead = readHead(response);
      if (responseHead.startsWith("HTTP/1.1 100")) {
        send(client, responseHead);
        responseHead = readHead(response);
      }
      byte[] body = response.readAllBytes();
      if (!cut || body.length > 0) {
        send(client, closing(responseHead));
        client.getOutputStream().write(body, 0, cut ? body.length / 2 : body.length);
      }
    }
  }

  private String error(String code) {
    return "<Error><Code>%s</Code><Message>%s</Message></Error>"
        .formatted(code, target.credentials().accessKey());
  }

  private static void respond(Socket client, String head, int status, String body)
      throws IOException {
    Matcher length = LENGTH.matcher(head);
    if (length.find() && !head.contains("100-continue")) {
      client.getInputStream().skipNBytes(Long.parseLong(length.group(1)));
    }
    send(
        client,
        "HTTP/1.1 %d Fault\r\nConnection: close\r\nContent-Length: %d\r\n\r\n%s"
            .formatted(status, body.length(), body));
  }

  private static String closing(String head) {
    return head.replaceAll("(?im)^connection:.*\r\n", "")
        .replace(HEAD_END, "\r\nConnection: close" + HEAD_END);
  }

  private static void send(Socket socket, String text) throws IOException {
    socket.getOutputStream().write(text.getBytes(ISO_8859_1));
  }

  private static String readHead(InputStream stream) throws IOException {
    var head = new StringBuilder();
    while (head.indexOf(HEAD_END, head.length() - HEAD_END.length()) < 0) {
      int next = stream.read();
      if (next < 0) {
        throw new EOFException();
      }
      head.append((char) next);
    }
    return head.toString();
  }

  private void spawn(Handler handler) {
    Thread thread =
        Thread.ofVirtual()
            .unstarted(
                () -> {
                  try {
                    handler.run();
                  } catch (IOException | InterruptedException _) {
                    // A peer or the proxy has closed the socket, which the client reports.
                  } finally {
                    handlers.remove(Thread.currentThread());
                  }
                });
    handlers.add(thread);
    thread.start();
  }

  private interface Handler {
    void run() throws IOException, InterruptedException;
  }
}
