package io.distfs.csi.rpc;

import io.distfs.shared.error.Reasons;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A file that exists while a plugin is ready, for an exec probe. Thread-safe. */
public final class ReadyFile {
  private static final Logger LOG = LoggerFactory.getLogger(ReadyFile.class);

  private final @Nullable Path file;

  /** Not ready at first. Without a path it does nothing. */
  public ReadyFile(@Nullable Path file) throws IOException {
    this.file = file;
    if (file != null) {
      Files.deleteIfExists(file);
    }
  }

  /** Creates or removes the file. */
  public void set(boolean isReady) {
    try {
      if (file != null && isReady != Files.exists(file)) {
        if (isReady) {
          Files.createFile(file);
        } else {
          Files.delete(file);
        }
      }
    } catch (IOException e) {
      LOG.error("cannot update {}: {}", file, Reasons.of(e));
    }
  }
}
