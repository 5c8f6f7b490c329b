package io.distfs.shared.http;

import io.distfs.shared.cluster.HostPort;
import io.distfs.shared.config.Config;
import io.distfs.shared.config.ConfigKey;
import io.distfs.shared.config.ConfigType;
import java.nio.file.Path;
import java.util.Locale;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The configuration keys for HTTP, the same for servers and mounts. Stateless. */
public final class HttpKeys {
  private static final String AUTO = "auto";
  private static final String OFF = "off";
  private static final String NONE = "none";
  private static final int AUTO_PORT_OFFSET = 1000;
  private static final int PORT_MAX = 65_535;

  public static final ConfigKey<Optional<Path>> TOKEN_FILE =
      ConfigKey.of(
          "http-token-file",
          ConfigType.pathOr(NONE),
          NONE,
          "File with a secret of at least 16 characters that HTTP requests must present; required beyond loopback. Reloaded on SIGHUP.");

  public static final ConfigKey<Optional<Path>> CERTIFICATE =
      ConfigKey.of(
          "http-certificate",
          ConfigType.pathOr(NONE),
          NONE,
          "PEM certificate chain for HTTPS; required beyond loopback unless http-plain is set. Reloaded on SIGHUP.");

  public static final ConfigKey<Optional<Path>> KEY =
      ConfigKey.of(
          "http-key",
          ConfigType.pathOr(NONE),
          NONE,
          "PEM private key (PKCS #8) of http-certificate. Reloaded on SIGHUP.");

  public static final ConfigKey<Boolean> PLAIN =
      ConfigKey.of(
          "http-plain",
          ConfigType.FLAG,
          "false",
          "Allow HTTP without TLS beyond loopback, as behind a proxy; the token then travels unencrypted.");

  private HttpKeys() {}

  /** The key {@code http}: auto, off or an address. */
  public static ConfigKey<String> address(String defaultText, String sentence) {
    return ConfigKey.of(
        "http",
        new ConfigType<>("auto, off, or host:port", HttpKeys::parse),
        defaultText,
        sentence);
  }

  private static @Nullable String parse(String text) {
    return switch (text.toLowerCase(Locale.ROOT)) {
      case AUTO, "on", "true", "yes" -> AUTO;
      case OFF, NONE, "false", "no" -> OFF;
      default -> text.matches(".*:\\d+/*") ? HostPort.parse(text).toString() : null;
    };
  }

  /**
   * The settings of a configuration; null if HTTP is off.
   *
   * @param listen of this process's server, from which auto derives its port; null if it has none
   */
  public static @Nullable HttpSettings settings(
      Config config, ConfigKey<String> key, @Nullable HostPort listen) {
    String value = config.get(key);
    HostPort address =
        switch (value) {
          case OFF -> null;
          case AUTO ->
              listen == null || listen.port() + AUTO_PORT_OFFSET > PORT_MAX
                  ? null
                  : new HostPort("127.0.0.1", listen.port() + AUTO_PORT_OFFSET);
          default -> HostPort.parse(value);
        };
    return address == null
        ? null
        : new HttpSettings(
            address,
            value.equals(AUTO),
            config.get(TOKEN_FILE).orElse(null),
            config.get(CERTIFICATE).orElse(null),
            config.get(KEY).orElse(null),
            config.get(PLAIN));
  }
}
