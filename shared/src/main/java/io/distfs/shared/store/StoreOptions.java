package io.distfs.shared.store;

import java.net.InetSocketAddress;
import java.net.MalformedURLException;
import java.net.URI;
import java.net.URISyntaxException;
import java.net.URL;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/**
 * How a bucket is used. All but the defaults need feature level 16. The constructor validates
 * nothing, so that stored values always load.
 *
 * @param proxy the URL of an HTTP proxy; empty for none
 * @param uploadBytesPerSecond for each server; 0 for no limit
 * @param storageClass that of S3 for large objects; empty for the bucket's default
 */
public record StoreOptions(
    boolean isReadOnly,
    String proxy,
    long uploadBytesPerSecond,
    long downloadBytesPerSecond,
    String storageClass) {
  public static final StoreOptions DEFAULT = new StoreOptions(false, "", 0, 0, "");

  /** Below it, the objects that a backup has in flight would outlast the command's patience. */
  private static final long BYTES_PER_SECOND_MIN = 64 << 10;

  /** A URL allows more, but a server of 0.4.0 could not use a store with such a proxy. */
  private static final Pattern HOST =
      Pattern.compile("[\\p{Alnum}.-]{1,253}|\\[[\\p{XDigit}:.]{2,45}]");

  private static final int PORT_MAX = 65_535;
  private static final Pattern CLASS = Pattern.compile("[A-Z0-9_]{0,64}");
  private static final Set<String> ARCHIVES = Set.of("GLACIER", "DEEP_ARCHIVE");

  /** New values for {@code stores update}. Null keeps one. */
  public record Change(
      @Nullable String region,
      @Nullable String proxy,
      @Nullable Long uploadBytesPerSecond,
      @Nullable Long downloadBytesPerSecond,
      @Nullable String storageClass) {
    public static final Change NONE = new Change(null, null, null, null, null);

    /** The options as they are to be. */
    public StoreOptions applyTo(StoreOptions old) {
      return new StoreOptions(
          old.isReadOnly,
          Objects.requireNonNullElse(proxy, old.proxy),
          Objects.requireNonNullElse(uploadBytesPerSecond, old.uploadBytesPerSecond),
          Objects.requireNonNullElse(downloadBytesPerSecond, old.downloadBytesPerSecond),
          Objects.requireNonNullElse(storageClass, old.storageClass));
    }
  }

  /** The same without the right to change the bucket. */
  public StoreOptions readOnly() {
    return new StoreOptions(
        true, proxy, uploadBytesPerSecond, downloadBytesPerSecond, storageClass);
  }

  /** Unresolved; empty unless the proxy is a valid URL. */
  public Optional<InetSocketAddress> proxyAddress() {
    try {
      // Unlike a URI, a URL has a host even if its last label begins with a digit.
      URL url = new URI(proxy).toURL();
      String host = url.getHost();
      int port = url.getPort();
      boolean isOnlyHostAndPort =
          proxy.replaceFirst("/$", "").equals("http://" + host + ":" + port);
      return isOnlyHostAndPort && HOST.matcher(host).matches() && port > 0 && port <= PORT_MAX
          ? Optional.of(InetSocketAddress.createUnresolved(host, port))
          : Optional.empty();
    } catch (URISyntaxException | MalformedURLException | IllegalArgumentException _) {
      return Optional.empty();
    }
  }

  void validate() {
    StoreAccess.require(
        proxy.isEmpty() || proxyAddress().isPresent(),
        "the proxy is invalid; write http://HOST:PORT, without a user or password");
    StoreAccess.require(
        LongStream.of(uploadBytesPerSecond, downloadBytesPerSecond)
            .allMatch(limit -> limit == 0 || limit >= BYTES_PER_SECOND_MIN),
        "a bandwidth limit must be at least 64KiB per second, or off");
    StoreAccess.require(
        CLASS.matcher(storageClass).matches(),
        "the storage class is invalid; give the store's name for it, such as STANDARD_IA");
    StoreAccess.require(
        !ARCHIVES.contains(storageClass),
        "objects in that storage class cannot be read at once; use one such as STANDARD_IA or GLACIER_IR");
  }
}
