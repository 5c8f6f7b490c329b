package io.distfs.csi.server;

import io.distfs.shared.error.Reasons;
import io.distfs.shared.json.JsonText;
import java.io.IOException;
import java.io.InputStream;
import java.net.HttpURLConnection;
import java.net.Proxy;
import java.net.URI;
import java.net.URL;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.CertificateFactory;
import java.util.Map;
import javax.net.ssl.HttpsURLConnection;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocketFactory;
import javax.net.ssl.TrustManagerFactory;

/**
 * Reads and updates one Secret of the pod's namespace, as its service account. Thread-safe; blocks.
 */
public final class SecretClient {
  private static final Path ACCOUNT = Path.of("/var/run/secrets/kubernetes.io/serviceaccount");
  private static final int TIMEOUT_MILLIS = 10_000;

  /** A Secret holds at most 1 MiB, before encoding. */
  private static final int RESPONSE_BYTES_MAX = 4 << 20;

  private final String name;
  private final URL url;

  /** Throws outside a pod. */
  public SecretClient(String name) throws IOException {
    if (!name.matches("[a-z0-9][a-z0-9.-]*")) {
      throw new IOException("'" + name + "' is not the name of a Secret");
    }
    String host = System.getenv("KUBERNETES_SERVICE_HOST");
    if (host == null || !Files.isDirectory(ACCOUNT)) {
      throw new IOException(
          "this command needs a pod with a service account; elsewhere, use 'distfs-server init' and 'join'");
    }
    this.name = name;
    this.url =
        URI.create(
                "https://%s:%s/api/v1/namespaces/%s/secrets/%s"
                    .formatted(
                        host.contains(":") ? "[" + host + "]" : host,
                        System.getenv().getOrDefault("KUBERNETES_SERVICE_PORT", "443"),
                        Files.readString(ACCOUNT.resolve("namespace")).strip(),
                        name))
            .toURL();
  }

  ClusterSecret read() throws IOException {
    return new ClusterSecret(exchange("GET", new byte[0]));
  }

  /** Fails if the Secret has changed since it was read. */
  void write(ClusterSecret secret) throws IOException {
    var _ = exchange("PUT", secret.json().getBytes(StandardCharsets.UTF_8));
  }

  private Map<String, Object> exchange(String method, byte[] body) throws IOException {
    var connection = (HttpsURLConnection) url.openConnection(Proxy.NO_PROXY);
    try {
      // Kubelet rotates both files.
      connection.setSSLSocketFactory(trusting(ACCOUNT.resolve("ca.crt")));
      connection.setRequestProperty(
          "Authorization", "Bearer " + Files.readString(ACCOUNT.resolve("token")).strip());
      connection.setRequestProperty("Accept", "application/json");
      connection.setRequestProperty("Content-Type", "application/json");
      connection.setRequestMethod(method);
      connection.setInstanceFollowRedirects(false);
      connection.setConnectTimeout(TIMEOUT_MILLIS);
      connection.setReadTimeout(TIMEOUT_MILLIS);
      if (body.length > 0) {
        connection.setDoOutput(true);
        connection.getOutputStream().write(body);
      }
      if (connection.getResponseCode() != HttpURLConnection.HTTP_OK) {
        throw new IOException(refusal(connection.getResponseCode()));
      }
      return JsonText.parseObject(connection.getInputStream().readNBytes(RESPONSE_BYTES_MAX));
    } catch (IOException | GeneralSecurityException e) {
      throw new IOException("%s of Secret %s: %s".formatted(method, name, Reasons.of(e)), e);
    } finally {
      connection.disconnect();
    }
  }

  private static String refusal(int status) {
    return switch (status) {
      case HttpURLConnection.HTTP_NOT_FOUND -> "it does not exist; 'helm upgrade' creates it again";
      case HttpURLConnection.HTTP_FORBIDDEN ->
          "the service account needs the verbs get and update on it";
      case HttpURLConnection.HTTP_CONFLICT -> "it was changed meanwhile";
      default -> "HTTP status " + status;
    };
  }

  private static SSLSocketFactory trusting(Path authorities)
      throws IOException, GeneralSecurityException {
    KeyStore store = KeyStore.getInstance(KeyStore.getDefaultType());
    store.load(null, null);
    try (InputStream in = Files.newInputStream(authorities)) {
      for (var authority : CertificateFactory.getInstance("X.509").generateCertificates(in)) {
        store.setCertificateEntry(Integer.toString(store.size()), authority);
      }
    }
    TrustManagerFactory trust =
        TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
    trust.init(store);
    SSLContext context = SSLContext.getInstance("TLS");
    context.init(null, trust.getTrustManagers(), null);
    return context.getSocketFactory();
  }
}
