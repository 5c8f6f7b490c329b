package io.distfs.server.object;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.net.ssl.HttpsURLConnection;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocketFactory;
import javax.net.ssl.TrustManagerFactory;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The certificate authorities for connections to a store. By default they are those of the system's
 * PEM bundle, because a Java runtime's own list follows neither the administrator nor the
 * distribution's updates. Thread-safe.
 */
final class StoreTrust {
  private static final Logger LOG = LoggerFactory.getLogger(StoreTrust.class);

  /** Debian and Alpine; Red Hat, old and new; SUSE. */
  private static final List<Path> SYSTEM_BUNDLES =
      Stream.of(
              "/etc/ssl/certs/ca-certificates.crt",
              "/etc/pki/tls/certs/ca-bundle.crt",
              "/etc/pki/ca-trust/extracted/pem/tls-ca-bundle.pem",
              "/etc/ssl/ca-bundle.pem")
          .map(Path::of)
          .toList();

  private static final Pattern CERTIFICATE =
      Pattern.compile("-----BEGIN CERTIFICATE-----[^-]*-----END CERTIFICATE-----");

  /** A trust store that the administrator has given to Java overrides the bundle. */
  static final StoreTrust SYSTEM =
      new StoreTrust(
          System.getProperty("javax.net.ssl.trustStore") == null ? SYSTEM_BUNDLES : List.of());

  private final List<Path> bundles;
  private volatile @Nullable Loaded loaded;

  private record Loaded(Path bundle, FileTime modified, SSLSocketFactory sockets) {}

  /** Uses the first of these bundles that exists, or else the Java runtime's authorities. */
  StoreTrust(List<Path> bundles) {
    this.bundles = bundles;
  }

  /**
   * The same factory until the bundle changes. The JDK keeps idle connections by factory, so an
   * added or withdrawn authority counts from the next request.
   */
  SSLSocketFactory sockets() throws IOException {
    Optional<Path> found = bundles.stream().filter(Files::exists).findFirst();
    if (found.isEmpty()) {
      return HttpsURLConnection.getDefaultSSLSocketFactory();
    }
    Path bundle = found.get();
    FileTime modified = Files.getLastModifiedTime(bundle);
    Loaded current = loaded;
    if (current == null
        || !current.bundle().equals(bundle)
        || !current.modified().equals(modified)) {
      current = new Loaded(bundle, modified, trusting(read(bundle)));
      loaded = current;
    }
    return current.sockets();
  }

  /** One certificate that only OpenSSL can parse must not cost all others. */
  private static List<Certificate> read(Path bundle) throws IOException {
    List<Certificate> authorities = new ArrayList<>();
    for (MatchResult pem :
        CERTIFICATE.matcher(Files.readString(bundle, ISO_8859_1)).results().toList()) {
      try {
        authorities.add(
            CertificateFactory.getInstance("X.509")
                .generateCertificate(new ByteArrayInputStream(pem.group().getBytes(ISO_8859_1))));
      } catch (CertificateException e) {
        LOG.warn(
            "{}: the certificate at byte {} is not trusted, because it does not parse: {}",
            bundle,
            pem.start(),
            e.getMessage());
      }
    }
    return authorities;
  }

  /** Sockets that trust only these authorities. */
  static SSLSocketFactory trusting(List<Certificate> authorities) {
    try {
      KeyStore anchors = KeyStore.getInstance(KeyStore.getDefaultType());
      anchors.load(null, null);
      for (Certificate authority : authorities) {
        anchors.setCertificateEntry("ca-" + anchors.size(), authority);
      }
      var trust = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
      trust.init(anchors);
      SSLContext context = SSLContext.getInstance("TLS");
      context.init(null, trust.getTrustManagers(), null);
      return context.getSocketFactory();
    } catch (GeneralSecurityException | IOException e) {
      throw new IllegalStateException("the Java runtime cannot set up TLS", e);
    }
  }
}
