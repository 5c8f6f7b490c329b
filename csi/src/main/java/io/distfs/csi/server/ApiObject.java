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
 * One object of the Kubernetes API, as the pod's service account reaches it. Thread-safe; blocks.
 */
final class ApiObject {
  private static final Path ACCOUNT = Path.of("/var/run/secrets/kubernetes.io/serviceaccount");
  private static final int TIMEOUT_MILLIS = 10_000;

  /** An object holds about 1 MiB at most, before encoding. */
  private static final int RESPONSE_BYTES_MAX = 4 << 20;

  private final String description;
  private final URL url;

  private ApiObject(String kind, String collection, String name) throws IOException {
    if (!name.matches("[a-z0-9][a-z0-9.-]*")) {
      throw new IOException("'" + name + "' is not the name of a " + kind);
    }
    String host = System.getenv("KUBERNETES_SERVICE_HOST");
    if (host == null || !Files.isDirectory(ACCOUNT)) {
      throw new IOException(
          "this command needs a pod with a service account; elsewhere, use 'distfs-server init' and 'join'");
    }
    description = kind + " " + name;
    url =
        URI.create(
                "https://%s:%s/api/v1/%s/%s"
                    .formatted(
                        host.contains(":") ? "[" + host + "]" : host,
                        System.getenv().getOrDefault("KUBERNETES_SERVICE_PORT", "443"),
                        collection.replace(
                            "NAMESPACE", Files.readString(ACCOUNT.resolve("namespace")).strip()),
                        name))
            .toURL();
  }

  /** In the pod's namespace. Throws outside a pod. */
  static ApiObject secret(String name) throws IOException {
    return new ApiObject("Secret", "namespaces/NAMESPACE/secrets", name);
  }

  static ApiObject node(String name) throws IOException {
    return new ApiObject("Node", "nodes", name);
  }

  Map<String, Object> get() throws IOException {
    return exchange("GET", new byte[0]);
  }

  /** Fails if the object has changed since it was read. */
  void put(String json) throws IOException {
    var _ = exchange("PUT", json.getBytes(StandardCharsets.UTF_8));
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
      throw new IOException("%s of %s: %s".formatted(method, description, Reasons.of(e)), e);
    } finally {
      connection.disconnect();
    }
  }

  private static String refusal(int status) {
    return switch (status) {
      case HttpURLConnection.HTTP_NOT_FOUND ->
          "it does not exist; 'helm upgrade' creates the chart's objects again";
      case HttpURLConnection.HTTP_FORBIDDEN ->
          "the service account lacks the right; 'helm upgrade' restores its roles";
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
