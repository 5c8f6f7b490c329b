package io.distfs.integration.operations;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

/**
 * Adoptium's API and the host of its archives, on loopback. The API redirects to an archive, and
 * the archive's URL with {@code .sha256.txt} has a line as of {@code sha256sum}: see
 * https://adoptium.net/installation/ci-scripts. Thread-safe.
 */
final class FakeAdoptium implements AutoCloseable {
  private static final String API =
      "/v3/binary/latest/25/ga/linux/(x64|aarch64)/jdk/hotspot/normal/eclipse";
  private static final String NAME = "OpenJDK25U-jdk_linux_hotspot_25.0.1_8.tar.gz";
  private static final String ARCHIVE = "/download/jdk-25.0.1%2B8/" + NAME;
  private static final String STORED = "/stored";

  enum Fault {
    NONE,
    API_ERROR,
    NO_REDIRECT,
    MISSING_CHECKSUM,
    PAGE_AS_CHECKSUM,
    WRONG_CHECKSUM,
    ARCHIVE_ERROR,
    TRUNCATED_BODY
  }

  private final HttpServer server;
  private final byte[] archive;
  private final Fault fault;
  private final List<String> requests = new CopyOnWriteArrayList<>();

  FakeAdoptium(byte[] archive, Fault fault) throws IOException {
    this.archive = archive.clone();
    this.fault = fault;
    server = HttpServer.create(new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), 0), 0);
    server.createContext("/", this::respond);
    server.start();
  }

  String url() {
    return "http://127.0.0.1:" + server.getAddress().getPort();
  }

  /** The paths requested so far, in order. */
  List<String> requests() {
    return List.copyOf(requests);
  }

  private void respond(HttpExchange exchange) throws IOException {
    try (exchange) {
      String path = exchange.getRequestURI().getRawPath();
      requests.add(path);
      if (path.matches(API)) {
        switch (fault) {
          case API_ERROR -> exchange.sendResponseHeaders(503, -1);
          case NO_REDIRECT -> send(exchange, "<html>Sign in</html>");
          default -> redirect(exchange, 307, ARCHIVE);
        }
      } else if (path.startsWith(ARCHIVE)) {
        redirect(exchange, 302, path.replace(ARCHIVE, STORED));
      } else if (path.equals(STORED + ".sha256.txt")) {
        switch (fault) {
          case MISSING_CHECKSUM -> exchange.sendResponseHeaders(404, -1);
          case PAGE_AS_CHECKSUM -> send(exchange, "<html>Sign in</html>");
          case WRONG_CHECKSUM -> send(exchange, checksumLine(new byte[1]));
          default -> send(exchange, checksumLine(archive));
        }
      } else if (path.equals(STORED) && fault != Fault.ARCHIVE_ERROR) {
        exchange.sendResponseHeaders(200, archive.length);
        int bytes = fault == Fault.TRUNCATED_BODY ? archive.length / 2 : archive.length;
        exchange.getResponseBody().write(archive, 0, bytes);
        exchange.getResponseBody().flush();
      } else {
        exchange.sendResponseHeaders(404, -1);
      }
    }
  }

  private void redirect(HttpExchange exchange, int status, String path) throws IOException {
    exchange.getResponseHeaders().add("Location", url() + path);
    exchange.sendResponseHeaders(status, -1);
  }

  private static void send(HttpExchange exchange, String text) throws IOException {
    byte[] body = text.getBytes(StandardCharsets.UTF_8);
    exchange.sendResponseHeaders(200, body.length);
    exchange.getResponseBody().write(body);
  }

  private static String checksumLine(byte[] content) {
    try {
      byte[] sum = MessageDigest.getInstance("SHA-256").digest(content);
      return HexFormat.of().formatHex(sum) + "  " + NAME + "\n";
    } catch (NoSuchAlgorithmException e) {
      throw new AssertionError("every Java has SHA-256", e);
    }
  }

  @Override
  public void close() {
    server.stop(0);
  }
}
