package io.distfs.shared.cluster;

import io.distfs.shared.Supported;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import java.util.List;

/** Where a server listens: host name or literal address, and TCP port 1..65535. */
@Supported
public record HostPort(String host, int port) {
  /** The port servers listen on unless told otherwise. */
  public static final int DEFAULT_PORT = 7400;

  static final int PORT_MAX = 65_535;

  public HostPort {
    if (host.isEmpty() || port < 1 || port > PORT_MAX) {
      throw notAnAddress(host + ":" + port);
    }
  }

  /**
   * Reads {@code host}, {@code host:port}, {@code [v6]:port} or a URL of them, with blanks and
   * quotes around; the port defaults to {@link #DEFAULT_PORT}.
   *
   * @throws FsException EINVAL, naming the text
   */
  public static HostPort parse(String text) {
    return TypedAddress.one(text);
  }

  /**
   * Reads at least one address; with commas, semicolons, blanks or line ends between them.
   *
   * @throws FsException EINVAL, naming the one that is none
   */
  public static List<HostPort> parseAll(String text) {
    return TypedAddress.list(text);
  }

  static FsException notAnAddress(String text) {
    return new FsException(
        Errno.EINVAL, "not an address: '" + text + "', want host:port with port 1.." + PORT_MAX);
  }

  @Override
  public String toString() {
    return host.indexOf(':') >= 0 ? "[" + host + "]:" + port : host + ":" + port;
  }
}
