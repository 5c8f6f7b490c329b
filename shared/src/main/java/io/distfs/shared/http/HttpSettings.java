package io.distfs.shared.http;

import io.distfs.shared.cluster.HostPort;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * Where and for whom to serve HTTP. Immutable.
 *
 * @param isAutomatic whether nobody chose the address, so that a busy port is only a warning
 * @param allowsPlain whether the token may travel without TLS beyond loopback
 */
public record HttpSettings(
    HostPort address,
    boolean isAutomatic,
    @Nullable Path tokenFile,
    @Nullable Path certificate,
    @Nullable Path key,
    boolean allowsPlain) {
  /** The address of the root page. */
  public String url() {
    return (certificate == null ? "http://" : "https://") + address + "/";
  }
}
