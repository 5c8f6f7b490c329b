package io.distfs.server.object;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpHandler;
import com.sun.net.httpserver.HttpServer;
import io.distfs.shared.error.Errno;
import io.distfs.shared.store.StoreAccess;
import io.distfs.shared.store.StoreCredentials;
import io.distfs.shared.store.StoreOptions;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Responses of stores that the suite cannot run, from a stand-in on loopback. */
class S3RepliesTest {
  private static final String PAGE =
      "<ListBucketResult><IsTruncated>%s</IsTruncated>%s</ListBucketResult>";

  private final HttpServer server =
      HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
  private final ExecutorService threads = Executors.newCachedThreadPool();
  private final Queue<String> requests = new ConcurrentLinkedQueue<>();

  S3RepliesTest() throws IOException {}

  @AfterEach
  void stop() {
    server.stop(0);
    threads.shutdownNow();
  }

  @Test
  void anUploadToABucketOfATenantHasItsChecksum() {
    try (var store =
        store(
            "acme:data",
            exchange -> {
              requests.add(exchange.getRequestHeaders().getFirst("Content-MD5"));
              exchange.getResponseHeaders().add("ETag", "x");
              respond(exchange, 200, "");
            })) {
      store.put("k", UTF_8.encode("-abc").position(1));
    }

    assertThat(requests)
        .containsExactly("PUT /acme:data/k", "kAFQmDzST7DWlj99KOF/cg=="); // RFC 1321
  }

  @ParameterizedTest
  @CsvSource({
    "400, XMinioAdminBucketQuotaExceeded, EACCES, is full",
    "507, XMinioStorageFull, EACCES, is full",
    "403, QuotaExceeded, EACCES, is full",
    "400, KMS.DisabledException, EACCES, KMS key",
    "400, ExpiredToken, EACCES, stores update",
    "403, InvalidObjectState, EIO, archived"
  })
  void aLastingRefusalGivesItsCauseAtOnce(int status, String code, Errno errno, String cause) {
    try (var store = store("data", exchange -> refuse(exchange, status, code))) {
      assertThatThrownBy(() -> store.get("k", 0, 1))
          .hasMessageStartingWith(errno.name())
          .hasMessageContainingAll(cause, code);
    }
    assertThat(requests).hasSize(1);
  }

  @Test
  void aRefusalThatLosesItsBodyIsNotTakenForAWrongEndpoint() {
    try (var store =
        store(
            "data",
            exchange -> {
              if (exchange.getRequestMethod().equals("PUT")) {
                respond(exchange, 400, "");
              } else {
                respond(exchange, 200, PAGE.formatted(false, ""));
              }
            })) {
      assertThatThrownBy(() -> store.put("k", ByteBuffer.allocate(1)))
          .hasMessageStartingWith("EACCES")
          .hasMessageContaining("free space");
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"RequestLimitExceeded", "SlowDown", "KMS.ThrottlingException"})
  void throttlingWithStatus400IsRetried(String code) {
    try (var store =
        store(
            "data",
            exchange -> {
              if (requests.size() == 1) {
                refuse(exchange, 400, code);
              } else {
                respond(exchange, 204, "");
              }
            })) {
      store.delete("k");
    }
    assertThat(requests).hasSize(2);
  }

  @Test
  void anArchivedObjectIsListedWithoutItsSize() {
    String objects =
        Stream.of("DEEP_ARCHIVE", "GLACIER", "GLACIER_IR", "OTHER")
            .map(
                "<Contents><Key>k</Key><Size>9</Size><StorageClass>%s</StorageClass></Contents>"
                    ::formatted)
            .collect(Collectors.joining());
    try (var store =
        store("data", exchange -> respond(exchange, 200, PAGE.formatted(false, objects)))) {
      assertThat(store.list("", null).entries())
          .map(ObjectStore.Entry::bytes)
          .containsExactly(0L, 0L, 9L, 9L);
    }
  }

  @Test
  void aSlowListingContinuesInSmallerPages() {
    Queue<String> queries = new ConcurrentLinkedQueue<>();
    try (var store =
        store(
            "data",
            exchange -> {
              String query = exchange.getRequestURI().getQuery();
              if (query == null) {
                refuse(exchange, 404, "NoSuchKey");
              } else if (query.contains("max-keys=1000")) {
                queries.add(query); // and no response
              } else {
                respond(
                    exchange,
                    200,
                    PAGE.formatted(
                        !query.contains("token"),
                        "<NextContinuationToken>t</NextContinuationToken>"));
              }
            })) {
      assertThat(store.list("p/", store.list("p/", null).next()).next()).isNull();
    }
    assertThat(queries).hasSize(1);
  }

  @Test
  void aProxyGetsTheRequestsWithTheirTokenAndStorageClass() {
    serve(
        exchange -> {
          requests.add(
              exchange.getRequestURI().getHost()
                  + " "
                  + exchange.getRequestHeaders().getFirst("X-Amz-Security-Token")
                  + " "
                  + exchange.getRequestHeaders().getFirst("X-Amz-Storage-Class"));
          exchange.getResponseHeaders().add("ETag", "x");
          exchange.getResponseHeaders().add("x-amz-version-id", "v1");
          respond(exchange, 200, "");
        });
    var options = new StoreOptions(false, address(), 0, 0, "STANDARD_IA");
    try (var store =
        new S3ObjectStore(
            new StoreAccess(
                "http://127.0.0.2:" + server.getAddress().getPort(),
                "region",
                "data",
                false,
                "",
                new StoreCredentials("HUSH1", "HUSH2", "token"),
                options))) {
      store.put("small", ByteBuffer.allocate(1));
      store.put("large", ByteBuffer.allocate(1 << 20));
      assertThat(store.keepsVersions()).isTrue();
    }

    assertThat(requests)
        .containsExactly(
            "PUT /data/small",
            "127.0.0.2 token null",
            "PUT /data/large",
            "127.0.0.2 token STANDARD_IA");
  }

  /** A lower bound only, which a slow machine cannot break. */
  @Test
  void aBandwidthLimitHoldsInBothDirections() {
    int rate = 256 << 10;
    serve(
        exchange -> {
          exchange.getResponseHeaders().add("ETag", "x");
          respond(exchange, 200, exchange.getRequestMethod().equals("GET") ? "x".repeat(rate) : "");
        });
    try (var store =
        new S3ObjectStore(
            new StoreAccess(
                address(),
                "region",
                "data",
                false,
                "",
                new StoreCredentials("HUSH1", "HUSH2"),
                new StoreOptions(false, "", rate, rate, "")))) {
      for (Runnable transfer :
          List.<Runnable>of(
              () -> store.put("k", ByteBuffer.allocate(rate)), () -> store.get("k", 0, rate))) {
        long began = System.nanoTime();
        transfer.run();
        assertThat(Duration.ofNanos(System.nanoTime() - began))
            .isGreaterThan(Duration.ofMillis(900));
      }
    }
  }

  private String address() {
    return "http://127.0.0.1:" + server.getAddress().getPort();
  }

  private void serve(HttpHandler handler) {
    server.createContext(
        "/",
        exchange -> {
          exchange.getRequestBody().readAllBytes();
          requests.add(exchange.getRequestMethod() + " " + exchange.getRequestURI().getPath());
          handler.handle(exchange);
        });
    server.setExecutor(threads);
    server.start();
  }

  private S3ObjectStore store(String bucket, HttpHandler handler) {
    serve(handler);
    return new S3ObjectStore(
        new StoreAccess(
            address(), "region", bucket, false, "", new StoreCredentials("HUSH1", "HUSH2")));
  }

  private static void refuse(HttpExchange exchange, int status, String code) throws IOException {
    respond(exchange, status, "<Error><Code>" + code + "</Code></Error>");
  }

  private static void respond(HttpExchange exchange, int status, String body) throws IOException {
    try (exchange) {
      exchange.sendResponseHeaders(status, body.isEmpty() ? -1 : body.length());
      exchange.getResponseBody().write(body.getBytes(UTF_8));
    }
  }
}
