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
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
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

  private S3ObjectStore store(String bucket, HttpHandler handler) {
    server.createContext(
        "/",
        exchange -> {
          exchange.getRequestBody().readAllBytes();
          requests.add(exchange.getRequestMethod() + " " + exchange.getRequestURI().getPath());
          handler.handle(exchange);
        });
    server.setExecutor(threads);
    server.start();
    return new S3ObjectStore(
        new StoreAccess(
            "http://127.0.0.1:" + server.getAddress().getPort(),
            "region",
            bucket,
            false,
            "",
            new StoreCredentials("HUSH1", "HUSH2")));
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
