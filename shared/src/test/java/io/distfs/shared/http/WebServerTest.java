package io.distfs.shared.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.distfs.shared.cluster.HostPort;
import io.distfs.shared.key.NodeKey;
import io.distfs.shared.key.TestKeys;
import io.distfs.shared.metrics.Metrics;
import io.distfs.shared.transport.FreePort;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class WebServerTest {
  private static final String TOKEN = "0123456789abcdef";
  private static final Duration PATIENCE = Duration.ofSeconds(60);

  @TempDir private Path folder;
  private final HostPort address = FreePort.next();
  private final Metrics metrics = new Metrics();
  private final Map<String, Route> routes = new HashMap<>(Endpoints.of(metrics, () -> "no leader"));

  WebServerTest() {
    routes.put("/", () -> WebResponse.text(200, "/private"));
  }

  private HttpSettings settings(@Nullable Path token) {
    return new HttpSettings(address, false, token, null, null, false);
  }

  private Socket connect() throws IOException {
    Socket socket = new Socket(InetAddress.getLoopbackAddress(), address.port());
    socket.setSoTimeout((int) PATIENCE.toMillis());
    return socket;
  }

  private static String exchange(Socket socket, String line, String header) throws IOException {
    try (socket) {
      socket
          .getOutputStream()
          .write((line + " HTTP/1.1\r\n" + header + "\r\n\r\n").getBytes(StandardCharsets.UTF_8));
      return new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    }
  }

  private String request(String line) throws IOException {
    return exchange(connect(), line, "Host: localhost:8400");
  }

  private String get(String header) throws IOException {
    return exchange(connect(), "GET /", header);
  }

  @Test
  void onlyReadsOfFixedRoutesAreServed() throws IOException {
    try (WebServer _ = new WebServer(settings(null), () -> routes, PATIENCE)) {
      assertThat(request("GET /"))
          .contains(" 200 ", "default-src 'self'; frame-ancestors 'none'", "nosniff", "/private")
          .doesNotContainIgnoringCase("access-control");
      assertThat(request("HEAD /")).contains(" 200 ").endsWith("\r\n\r\n");
      assertThat(request("GET /readyz")).contains(" 503 ", "no leader");
      for (String method : List.of("POST", "PUT", "DELETE", "OPTIONS")) {
        assertThat(request(method + " /")).contains(" 405 ");
      }
      assertThat(request("GET /../metrics")).contains(" 404 ");
      assertThat(request("GET /%zz")).contains(" 400 ");
      assertThat(get("Cookie: " + "x".repeat(8200))).contains(" 431 ");
    }
  }

  @Test
  @Tag("root")
  void otherUsersGetNoPath() throws IOException {
    metrics.gauges(
        "things",
        "Things.",
        List.of("future", "kind"),
        out -> List.of("/private", "a:\\\"/private\n").forEach(path -> out.add(7, path, "plain")));
    try (WebServer _ = new WebServer(settings(null), () -> routes, PATIENCE)) {
      assertThat(request("GET /metrics")).contains("future=\"/private\"");
      assertThat(getAsNobody("/")).contains(" 403 ", "http-token-file").doesNotContain("private");
      assertThat(getAsNobody("/healthz")).contains(" 200 ");
      String scrape = getAsNobody("/metrics");
      assertThat(scrape).doesNotContain("private");
      assertThat(scrape.lines().filter(line -> line.endsWith("kind=\"plain\"} 7.0")).distinct())
          .hasSize(2);
    }
  }

  private String getAsNobody(String path) throws IOException {
    String script =
        "exec 3<>/dev/tcp/%s/%d; printf 'GET %s HTTP/1.1\\r\\nHost: localhost\\r\\n\\r\\n' >&3; cat <&3"
            .formatted(address.host(), address.port(), path);
    Process reader =
        new ProcessBuilder("setpriv", "--reuid=65534", "--clear-groups", "bash", "-c", script)
            .start();
    return new String(reader.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
  }

  @Test
  void withoutATokenTheHostMustBeLoopback() throws IOException {
    try (WebServer _ = new WebServer(settings(null), () -> routes, PATIENCE)) {
      for (String header :
          List.of(
              "Host: a.example",
              "Host: 127.0.0.1.example",
              "Host: localhost.example:80",
              "Accept: */*")) {
        assertThat(get(header)).contains(" 403 ");
      }
      assertThat(get("Host: [::1]:9000")).contains(" 200 ");
    }
  }

  @Test
  void tokenGuardsAllButTheProbesAndIsReloaded() throws IOException {
    Path file = Files.writeString(folder.resolve("token"), TOKEN + "\n");
    try (WebServer server = new WebServer(settings(file), () -> routes, PATIENCE)) {
      assertThat(request("GET /metrics")).contains(" 401 ", "WWW-Authenticate: Basic");
      assertThat(request("GET /healthz")).contains(" 200 ");
      for (String wrong : List.of("Bearer", "Bearer " + TOKEN + "0", "Basic !", TOKEN)) {
        assertThat(get("Authorization: " + wrong)).contains(" 401 ");
      }
      assertThat(
              get(
                  "Authorization: Basic "
                      + Base64.getEncoder()
                          .encodeToString(("any:" + TOKEN).getBytes(StandardCharsets.UTF_8))))
          .contains(" 200 ");
      Files.writeString(file, "short");
      assertThatThrownBy(() -> server.reload(settings(file))).hasMessageContaining("at least 16");
      assertThat(get("Authorization: Bearer " + TOKEN)).contains(" 200 ");
      Files.writeString(file, TOKEN + "new");
      server.reload(settings(file));
      assertThat(get("Authorization: Bearer " + TOKEN)).contains(" 401 ");
      assertThat(get("Authorization: Bearer " + TOKEN + "new")).contains(" 200 ");
    }
  }

  @Test
  void tokenFileIsDecodedLikeOtherTextFiles() throws IOException {
    Path file = Files.writeString(folder.resolve("token"), TOKEN, StandardCharsets.UTF_16);
    assertThat(new AccessPolicy(settings(file), true).refusal("/", "", "Bearer " + TOKEN)).isNull();

    Files.writeString(file, TOKEN, StandardCharsets.UTF_16LE);
    assertThatThrownBy(() -> new AccessPolicy(settings(file), true))
        .hasMessageContainingAll("http-token-file " + file, "without a byte order mark");
  }

  @Test
  void beyondLoopbackTokenAndTlsAreRequired() throws IOException {
    Path file = Files.writeString(folder.resolve("token"), TOKEN);
    assertThatThrownBy(() -> new AccessPolicy(settings(null), false))
        .hasMessageContaining("http-token-file");
    assertThatThrownBy(() -> new AccessPolicy(settings(file), false))
        .hasMessageContaining("http-plain");
    assertThatThrownBy(
            () ->
                new AccessPolicy(new HttpSettings(address, false, file, file, file, false), false))
        .hasMessageContaining("want PEM");
    assertThat(
            new AccessPolicy(new HttpSettings(address, false, file, null, null, true), false).tls())
        .isNull();
  }

  @Test
  void certificateIsServedAfterAReloadUnlessItsKeyIsAnother() throws Exception {
    NodeKey key = TestKeys.of("server");
    KeyStore trusted = KeyStore.getInstance("PKCS12");
    trusted.load(null, null);
    trusted.setCertificateEntry("server", key.certificate());
    TrustManagerFactory trust = TrustManagerFactory.getInstance("PKIX");
    trust.init(trusted);
    SSLContext tls = SSLContext.getInstance("TLS");
    tls.init(null, trust.getTrustManagers(), null);
    try (WebServer server = new WebServer(settings(null), () -> routes, PATIENCE)) {
      server.reload(
          new HttpSettings(
              address,
              false,
              null,
              pem("CERTIFICATE", key.certificate().getEncoded()),
              pem("PRIVATE KEY", key.key().getEncoded()),
              false));
      Path renewed = pem("CERTIFICATE", TestKeys.of("renewed").certificate().getEncoded());
      HttpSettings withOldKey =
          new HttpSettings(address, false, null, renewed, folder.resolve("PRIVATE KEY"), false);
      assertThatThrownBy(() -> server.reload(withOldKey)).hasMessageContaining("is not the key of");
      Socket socket =
          tls.getSocketFactory().createSocket(connect(), "localhost", address.port(), true);
      assertThat(exchange(socket, "GET /healthz", "Host: localhost")).contains(" 200 ");
    }
  }

  private Path pem(String kind, byte[] der) throws IOException {
    return Files.writeString(
        folder.resolve(kind),
        "-----BEGIN %s-----\n%s\n-----END %1$s-----\n"
            .formatted(kind, Base64.getMimeEncoder().encodeToString(der)));
  }

  @Test
  void connectionsAreBoundedInTimeAndTheOldestIdleOneGivesWay() throws IOException {
    List<Socket> idle = new ArrayList<>();
    try (WebServer _ = new WebServer(settings(null), () -> routes, PATIENCE.multipliedBy(2))) {
      for (int i = 0; i <= WebServer.CONNECTIONS_MAX; i++) {
        idle.add(connect());
      }
      assertThat(idle.getFirst().getInputStream().read()).isEqualTo(-1);
      assertThat(exchange(idle.getLast(), "GET /", "Host: localhost")).contains(" 200 ");
    } finally {
      for (Socket socket : idle) {
        socket.close();
      }
    }
    try (WebServer _ = new WebServer(settings(null), () -> routes, Duration.ofMillis(50));
        Socket slow = connect()) {
      assertThat(slow.getInputStream().read()).isEqualTo(-1);
    }
  }

  @Test
  void busyPortIsAnErrorUnlessItIsAutomatic() {
    try (WebServer _ = new WebServer(settings(null), () -> routes, PATIENCE)) {
      assertThatThrownBy(() -> WebServer.start(settings(null), routes))
          .hasMessageContaining("set 'http' to another address");
      assertThat(WebServer.start(new HttpSettings(address, true, null, null, null, false), routes))
          .isNull();
    }
  }

  @Test
  void portIsFreeWhenCloseReturns() throws IOException {
    for (int i = 0; i < 100; i++) {
      try (WebServer _ = new WebServer(settings(null), () -> routes, PATIENCE)) {
        connect().close();
      }
    }
  }
}
