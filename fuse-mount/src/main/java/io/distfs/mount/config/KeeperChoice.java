package io.distfs.mount.config;

import io.distfs.shared.config.ConfigType;
import io.distfs.shared.transport.AdminSocket;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * The key {@code keeper}. Immutable.
 *
 * @param socket of a separate keeper, or null
 */
public record KeeperChoice(boolean isOn, @Nullable Path socket) {
  /** No keeper. */
  public static final KeeperChoice OFF = new KeeperChoice(false, null);

  static final ConfigType<KeeperChoice> TYPE =
      new ConfigType<>("auto, off or the absolute path of a socket", KeeperChoice::parse);

  private static @Nullable KeeperChoice parse(String text) {
    return switch (text) {
      case "auto" -> new KeeperChoice(true, null);
      case "off" -> OFF;
      default ->
          text.startsWith("/") && text.indexOf(0) < 0 && AdminSocket.fits(Path.of(text))
              ? new KeeperChoice(true, Path.of(text))
              : null;
    };
  }
}
