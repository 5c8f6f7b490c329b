package io.distfs.integration.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertTimeout;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import io.distfs.backup.bucket.CredentialsFile;
import io.distfs.integration.harness.FaultyProxy;
import io.distfs.integration.harness.FaultyProxy.Fault;
import io.distfs.integration.harness.Ports;
import io.distfs.integration.harness.S3Server;
import io.distfs.integration.harness.S3Server.Kind;
import io.distfs.integration.harness.Shell;
import io.distfs.server.object.ObjectStore;
import io.distfs.server.object.S3ObjectStore;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.store.StoreAccess;
import io.distfs.shared.store.StoreCredentials;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.SocketTimeoutException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.time.Duration;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.FutureTask;
import java.util.stream.IntStream;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.slf4j.LoggerFactory;

/** The contract of {@link ObjectStore}, against real servers. */
class ObjectStoreIT {
  private static final Map<Kind, S3Server> SERVERS = new EnumMap<>(Kind.class);
  private static final int LARGE_BYTES = 4_400_000;
  private static final String JDK = System.getProperty("java.home");

  @SuppressWarnings("NullAway") // JUnit sets it
  @TempDir
  static Path folder;

  @AfterAll
  static void stopServers() {
    SERVERS.values().forEach(S3Server::close);
    SERVERS.clear();
  }

  @ParameterizedTest
  @EnumSource
  void rangesEndWithTheObject(Kind kind) {
    try (var store = new S3ObjectStore(server(kind).access())) {
      String key = "range/ä +%&";
      ByteBuffer data = random(LARGE_BYTES + 5).position(5);
      store.put(key, data);
      assertThat(data.position()).isEqualTo(5);
      assertThat(store.get(key, 0, Integer.MAX_VALUE)).isEqualTo(data);
      assertThat(store.get(key, 70_000, 4096)).isEqualTo(data.slice(70_005, 4096));
      assertThat(store.get(key, LARGE_BYTES - 5, 99)).isEqualTo(data.slice(LARGE_BYTES, 5));
      assertThat(store.get(key, LARGE_BYTES, 9).remaining()).isZero();
      assertThat(store.get(key, LARGE_BYTES + 1, 9).remaining()).isZero();
      assertThat(store.get(key, 3, 0).remaining()).isZero();
      assertThat(store.list("range/", null).entries())
          .containsExactly(new ObjectStore.Entry(key, LARGE_BYTES));
      store.put(key, random(0));
      assertThat(store.get(key, 0, 9).remaining()).isZero();
      store.delete(key);
      store.delete(key);
      assertFails(Errno.ENOENT, key, () -> store.get(key, 0, 1));
    }
  }

  @ParameterizedTest
  @EnumSource
  void listingsContinuePastAThousandKeys(Kind kind) {
    try (var store = new S3ObjectStore(server(kind).access())) {
      List<String> directories =
          IntStream.range(0, 1005).mapToObj("page/%04d/"::formatted).toList();
      directories.parallelStream().forEach(directory -> store.put(directory + "k", random(1)));
      ObjectStore.Page first = store.list("page/", null);
      ObjectStore.Page last = store.list("page/", first.next());
      assertThat(first.entries()).hasSize(1000);
      assertThat(last.entries()).hasSize(5).doesNotContainAnyElementsOf(first.entries());
      assertThat(last.next()).isNull();
      assertThat(store.directories("page/")).isEqualTo(directories);
      assertThat(store.list("none/", null)).isEqualTo(new ObjectStore.Page(List.of(), null));
    }
  }

  @ParameterizedTest
  @EnumSource
  void wrongBucketOrCredentialsAreDenied(Kind kind) {
    StoreAccess good = server(kind).access();
    StoreCredentials keys = good.credentials();
    for (var wrong :
        List.of(
            new StoreCredentials("GKwrong", keys.secretKey()),
            new StoreCredentials(keys.accessKey(), "wrong"))) {
      assertAllFail(
          Errno.EACCES,
          "credentials",
          new StoreAccess(good.endpoint(), good.region(), good.bucket(), false, "", wrong));
    }
    assertAllFail(
        Errno.EACCES,
        "absent",
        new StoreAccess(good.endpoint(), good.region(), "absent", false, "", keys));
  }

  /** SeaweedFS accepts any region. */
  @Test
  void wrongRegionIsDenied() {
    StoreAccess good = garage().access();
    assertAllFail(
        Errno.EACCES,
        "region does not match",
        new StoreAccess(good.endpoint(), "mars", good.bucket(), false, "", good.credentials()));
  }

  @Test
  void refusedConnectionFailsQuickly() {
    try (var store = new S3ObjectStore(at("http://127.0.0.1:" + Ports.free(1).getFirst(), ""))) {
      assertTimeout(
          Duration.ofSeconds(6),
          () -> assertFails(Errno.EHOSTDOWN, "unreachable", () -> store.get("k", 0, 1)));
    }
  }

  @ParameterizedTest
  @EnumSource
  void passingFaultsAreRetried(Kind kind) {
    try (var proxy = new FaultyProxy(server(kind));
        var store = new S3ObjectStore(at(proxy.endpoint(), ""))) {
      ByteBuffer data = random(200_000);
      for (Fault fault : List.of(Fault.UNAVAILABLE, Fault.CUT_RESPONSE, Fault.RESET)) {
        String key = "retry/" + fault;
        proxy.fail(fault, 1);
        store.put(key, data);
        proxy.fail(fault, 2);
        assertThat(store.get(key, 0, 300_000)).isEqualTo(data);
        assertThat(proxy.count("GET", key)).isEqualTo(3);
        proxy.fail(fault, 1);
        assertThat(store.list(key, null).entries()).hasSize(1);
      }
      proxy.fail(Fault.DELAY, 1);
      store.put("delayed", data);
      assertThat(proxy.count("PUT", "delayed")).isOne();
    }
  }

  @ParameterizedTest
  @EnumSource(
      names = {"DELAY", "HANG"},
      mode = EnumSource.Mode.EXCLUDE)
  void lastingFaultIsNeitherSuccessNorAbsence(Fault fault) {
    try (var proxy = new FaultyProxy(garage())) {
      proxy.fail(fault, Integer.MAX_VALUE);
      assertAllFail(
          fault == Fault.DENY ? Errno.EACCES : Errno.EHOSTDOWN,
          proxy.endpoint(),
          at(proxy.endpoint(), ""));
    }
  }

  @Test
  void unresponsiveStoreTimesOut() {
    try (var proxy = new FaultyProxy(garage())) {
      proxy.fail(Fault.HANG, Integer.MAX_VALUE);
      assertTimeout(
          Duration.ofSeconds(30),
          () -> assertAllFail(Errno.EHOSTDOWN, "timed out", at(proxy.endpoint(), "")));
    }
  }

  @Test
  void interruptEndsAStuckCall() {
    try (var proxy = new FaultyProxy(garage());
        var store = new S3ObjectStore(at(proxy.endpoint(), ""))) {
      proxy.fail(Fault.HANG, Integer.MAX_VALUE);
      var call =
          new FutureTask<>(
              () -> {
                assertFails(Errno.EINTR, "interrupted", () -> store.put("k", random(LARGE_BYTES)));
                return Thread.interrupted();
              });
      Thread caller = Thread.ofPlatform().start(call);
      await().until(() -> proxy.count("PUT", "/k") > 0);
      caller.interrupt();
      assertThat(call).succeedsWithin(Duration.ofSeconds(5)).isEqualTo(true);
    }
  }

  @Test
  void privateCertificateIsTrustedOnlyIfGivenOrInstalled() throws Exception {
    Path file = folder.resolve("tls.p12");
    String keytool = "'%s/bin/keytool' -keystore '%s' -storepass secret ".formatted(JDK, file);
    Shell.bash(keytool + "-genkeypair -keyalg EC -dname CN=test -ext san=ip:127.0.0.1");
    String pem = Shell.bash(keytool + "-exportcert -rfc");
    char[] password = "secret".toCharArray();
    var keys = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
    keys.init(KeyStore.getInstance(file.toFile(), password), password);
    SSLContext tls = SSLContext.getInstance("TLS");
    tls.init(keys.getKeyManagers(), null, null);
    try (var proxy = new FaultyProxy(garage(), tls.getServerSocketFactory());
        var store = new S3ObjectStore(at(proxy.endpoint(), pem))) {
      store.put("tls", random(99));
      assertThat(store.get("tls", 0, 99)).isEqualTo(random(99));
      assertAllFail(Errno.EHOSTDOWN, "TLS", at(proxy.endpoint(), ""));
      assertAllFail(
          Errno.EHOSTDOWN, "check", at(proxy.endpoint().replace("127.0.0.1", "localhost"), pem));
      String unparsable = "-----BEGIN CERTIFICATE-----\nAAAA\n-----END CERTIFICATE-----\n";
      assertThat(runChildWithSystemBundle(proxy.endpoint(), "# comment\n" + unparsable + pem))
          .contains("read 7 bytes");
    }
  }

  /** This also hides Debian's trust store for Java, which the package's runtime does not read. */
  private static String runChildWithSystemBundle(String endpoint, String pem) throws IOException {
    Path certificates = Files.createDirectory(folder.resolve("certs"));
    Files.writeString(certificates.resolve("ca-certificates.crt"), pem);
    StoreAccess access = garage().access();
    return Shell.bash(
        """
        unshare --mount sh -c 'mount --bind "$0" /etc/ssl/certs && exec "$@"' '%s' \\
          '%s/bin/java' -XX:TieredStopAtLevel=1 -Dlogback.configurationFile=logback-distfs-server.xml \\
          -cp '%s' '%s' %s %s %s <'%s'
        """
            .formatted(
                certificates,
                JDK,
                System.getProperty("java.class.path"),
                Child.class.getName(),
                endpoint,
                access.region(),
                access.bucket(),
                garage().credentialsFile()));
  }

  @Test
  void environmentIsIgnoredAndNoKeyIsLogged() throws IOException {
    StoreAccess access = garage().access();
    Path profile = Files.writeString(folder.resolve("profile"), "[does not parse");
    try (var listener = new ServerSocket(0, 50, InetAddress.ofLiteral("127.0.0.1"))) {
      String script =
          """
          trap=http://127.0.0.1:%1$d
          env -i {http,https}_proxy=$trap AWS_ENDPOINT_URL{,_S3}=$trap \\
            AWS_{EC2_METADATA_SERVICE_ENDPOINT,CONTAINER_CREDENTIALS_FULL_URI}=$trap \\
            AWS_{CONFIG,SHARED_CREDENTIALS,WEB_IDENTITY_TOKEN}_FILE='%2$s' AWS_DEFAULTS_MODE=auto \\
            AWS_{PROFILE,ACCESS_KEY_ID,SECRET_ACCESS_KEY,SESSION_TOKEN,RETRY_MODE,MAX_ATTEMPTS}=x \\
            AWS_{USE_{FIPS,DUALSTACK}_ENDPOINT,REQUEST_CHECKSUM_CALCULATION,S3_USE_ARN_REGION}=x \\
            AWS_{REGION,DISABLE_REQUEST_COMPRESSION}=x AWS_AUTH_SCHEME_PREFERENCE=sigv4a \\
            '%3$s/bin/java' -XX:TieredStopAtLevel=1 -Daws.ec2MetadataServiceEndpoint=$trap \\
            -Dhttp.proxyHost=127.0.0.1 -Dhttp.proxyPort=%1$d -Dhttp.nonProxyHosts= \\
            -Dsoftware.amazon.awssdk.http.service.impl=x \\
            -Dlogback.configurationFile=logback-distfs-server.xml \\
            -cp '%4$s' '%5$s' %6$s %7$s %8$s <'%9$s' 2>&1
          """
              .formatted(
                  listener.getLocalPort(),
                  profile,
                  JDK,
                  System.getProperty("java.class.path"),
                  Child.class.getName(),
                  access.endpoint(),
                  access.region(),
                  access.bucket(),
                  garage().credentialsFile());
      assertThat(Shell.bash(script))
          .contains("read 7 bytes")
          .doesNotContain(
              "AWS4", access.credentials().accessKey(), access.credentials().secretKey());
      listener.setSoTimeout(1);
      assertThatThrownBy(listener::accept).isInstanceOf(SocketTimeoutException.class);
    }
  }

  /** Writes and reads an object, logging at trace level. */
  static final class Child {
    private Child() {}

    static void main(String[] arguments) throws IOException {
      var log = (Logger) LoggerFactory.getLogger(Logger.ROOT_LOGGER_NAME);
      log.setLevel(Level.TRACE);
      var keys = CredentialsFile.parse(System.in.readAllBytes());
      try (var store =
          new S3ObjectStore(
              new StoreAccess(arguments[0], arguments[1], arguments[2], false, "", keys))) {
        store.put("child", ByteBuffer.allocate(7));
        log.trace("read {} bytes", store.get("child", 0, 9).remaining());
      }
    }
  }

  /** Started by the first test that needs it, so that each skipped test reports the reason. */
  private static S3Server server(Kind kind) {
    return SERVERS.computeIfAbsent(kind, _ -> S3Server.start(kind, folder.resolve(kind.name())));
  }

  private static S3Server garage() {
    return server(Kind.GARAGE);
  }

  /** Both servers have the same region, bucket and credentials. */
  private static StoreAccess at(String endpoint, String caPem) {
    StoreAccess direct = garage().access();
    return new StoreAccess(
        endpoint, direct.region(), direct.bucket(), false, caPem, direct.credentials());
  }

  private static ByteBuffer random(int count) {
    byte[] bytes = new byte[count];
    new Random(count).nextBytes(bytes);
    return ByteBuffer.wrap(bytes);
  }

  /** The calls run concurrently, since each waits for its retries. */
  private static void assertAllFail(Errno errno, String text, StoreAccess access) {
    try (var store = new S3ObjectStore(access);
        var threads = Executors.newCachedThreadPool()) {
      List<Runnable> calls =
          List.of(
              () -> store.put("k", random(LARGE_BYTES)),
              () -> store.get("k", 0, 9),
              () -> store.list("k", null),
              () -> store.delete("k"));
      calls.stream()
          .map(call -> CompletableFuture.runAsync(() -> assertFails(errno, text, call), threads))
          .toList()
          .forEach(CompletableFuture::join);
    }
  }

  private static void assertFails(Errno errno, String text, Runnable call) {
    assertThatThrownBy(call::run)
        .isInstanceOf(FsException.class)
        .hasMessageStartingWith(errno.name())
        .hasMessageContaining(text)
        .hasMessageNotContaining("GK") // begins every access key
        .hasNoCause();
  }
}
