package io.distfs.mount.assembly;

import io.distfs.shared.libc.Accounts;
import io.distfs.shared.mount.LocalMount;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Shows the command line which key file a mount uses: see {@link LocalMount#keyLink}. */
final class KeyLink {
  private static final Logger LOG = LoggerFactory.getLogger(KeyLink.class);

  private KeyLink() {}

  /**
   * Replaces what an earlier mount with this device number has left.
   *
   * @param key null for the usual one
   */
  static void publish(@Nullable String device, @Nullable Path key) {
    if (device == null) {
      return;
    }
    Path link = LocalMount.keyLink(device, Accounts.own());
    try {
      Files.deleteIfExists(link);
      if (key != null) {
        Files.createSymbolicLink(link, key.toAbsolutePath());
      }
    } catch (IOException e) {
      LOG.info("commands on this mount will use the usual key file: {}", e.toString());
    }
  }
}
