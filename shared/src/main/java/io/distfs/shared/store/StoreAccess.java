package io.distfs.shared.store;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import java.io.ByteArrayInputStream;
import java.net.URI;
import java.net.URISyntaxException;
import java.security.cert.Certificate;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.util.List;
import java.util.regex.Pattern;

/**
 * What it takes to reach a bucket. The constructor validates nothing, so that stored values always
 * load.
 *
 * @param virtualHost whether the bucket is named in the host instead of the path
 * @param caPem the only certificates to trust; empty for the system's
 */
public record StoreAccess(
    String endpoint,
    String region,
    String bucket,
    boolean virtualHost,
    String caPem,
    StoreCredentials credentials,
    StoreOptions options) {
  private static final int ENDPOINT_CHARACTERS_MAX = 1024;
  private static final int PORT_MAX = 65_535;
  private static final int CA_BYTES_MAX = 64 * 1024;
  private static final Pattern REGION = Pattern.compile("\\p{Alnum}[\\p{Alnum}-]{0,62}");

  /** Wider than Amazon's rule for new buckets, which other stores and old buckets do not follow. */
  private static final Pattern BUCKET = Pattern.compile("(\\w{1,64}:)?\\p{Alnum}[\\w.-]{2,254}");

  /** With the default options. */
  public StoreAccess(
      String endpoint,
      String region,
      String bucket,
      boolean virtualHost,
      String caPem,
      StoreCredentials credentials) {
    this(endpoint, region, bucket, virtualHost, caPem, credentials, StoreOptions.DEFAULT);
  }

  /**
   * Checks the form of every field, without network access.
   *
   * @throws FsException EINVAL; it quotes no value, since a URL may hold a password
   */
  public void validate() {
    require(
        hasValidEndpoint(),
        "the endpoint is invalid; write http(s)://HOST[:PORT][/PATH], without user or query");
    require(
        REGION.matcher(region).matches(),
        "the region is invalid; use up to 63 letters, digits and '-', such as us-east-1");
    require(
        BUCKET.matcher(bucket).matches(),
        "the bucket is invalid; give only its name, 3 to 255 letters, digits, '.', '_' and '-'");
    require(
        !(hasTenant() && virtualHost),
        "a bucket of a tenant cannot be part of a host name; omit --virtual-host");
    require(
        caPem.getBytes(UTF_8).length <= CA_BYTES_MAX,
        "the CA file is larger than 64 KiB; give only the certificates of the store's CA");
    require(
        !caPem.contains("PRIVATE KEY"), "the CA file holds a private key; give only certificates");
    var _ = certificates();
    credentials.validate();
    options.validate();
  }

  /** Whether it has fields that rows and messages lack below feature level 16. */
  public boolean isExtended() {
    return !options.equals(StoreOptions.DEFAULT) || credentials.isTemporary();
  }

  /**
   * Those of {@link #caPem}; none if it is empty.
   *
   * @throws FsException EINVAL if it does not parse
   */
  public List<Certificate> certificates() {
    if (caPem.isEmpty()) {
      return List.of();
    }
    String problem = "the CA file does not parse; give certificates in PEM (BEGIN CERTIFICATE)";
    byte[] pem = String.join("\n", SecretFile.lines(caPem)).getBytes(UTF_8);
    try {
      List<Certificate> found =
          List.copyOf(
              CertificateFactory.getInstance("X.509")
                  .generateCertificates(new ByteArrayInputStream(pem)));
      require(!found.isEmpty(), problem);
      return found;
    } catch (CertificateException e) {
      throw new FsException(Errno.EINVAL, problem, e);
    }
  }

  /** Whether the bucket is named {@code TENANT:BUCKET}, as Ceph allows. */
  public boolean hasTenant() {
    return bucket.contains(":");
  }

  private boolean hasValidEndpoint() {
    try {
      URI uri = new URI(endpoint);
      return endpoint.length() <= ENDPOINT_CHARACTERS_MAX
          && ("http".equals(uri.getScheme()) || "https".equals(uri.getScheme()))
          && uri.getHost() != null
          && uri.getPort() != 0
          && uri.getPort() <= PORT_MAX
          && uri.getRawUserInfo() == null
          && uri.getRawQuery() == null
          && uri.getRawFragment() == null;
    } catch (URISyntaxException _) {
      return false;
    }
  }

  static void require(boolean holds, String problem) {
    if (!holds) {
      throw new FsException(Errno.EINVAL, problem);
    }
  }
}
