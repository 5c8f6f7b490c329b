package io.distfs.shared.compress;

import io.airlift.compress.v3.lz4.Lz4NativeCompressor;
import io.airlift.compress.v3.zstd.ZstdNativeCompressor;
import io.distfs.shared.error.Reasons;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Loads the native codecs, once. The library unpacks them into temporary files, which it deletes
 * only at an orderly exit of the JVM; here they go as soon as they are mapped. Thread-safe.
 */
final class NativeCodecs {
  private static final Logger LOG = LoggerFactory.getLogger(NativeCodecs.class);
  private static final String DIRECTORY_PROPERTY = "aircompressor.tmpdir";
  private static final boolean HAS_ZSTD = loadAndDelete();

  private NativeCodecs() {}

  /** Initializes this class, which does the work. To be called before any codec is made. */
  static void load() {}

  static boolean hasZstd() {
    return HAS_ZSTD;
  }

  private static boolean loadAndDelete() {
    String parent = System.getProperty(DIRECTORY_PROPERTY, System.getProperty("java.io.tmpdir"));
    try {
      Path directory = Files.createTempDirectory(Path.of(parent), "distfs-codecs");
      System.setProperty(DIRECTORY_PROPERTY, directory.toString());
      boolean _ = ZstdNativeCompressor.isEnabled();
      boolean _ = Lz4NativeCompressor.isEnabled();
      System.setProperty(DIRECTORY_PROPERTY, parent);
      try (DirectoryStream<Path> files = Files.newDirectoryStream(directory)) {
        for (Path file : files) {
          Files.delete(file);
        }
      }
      Files.delete(directory);
    } catch (IOException e) {
      LOG.warn("cannot unpack the native codecs in {}: {}", parent, Reasons.of(e));
    }
    return isZstdUsable();
  }

  private static boolean isZstdUsable() {
    try {
      var _ = new ZstdNativeCompressor();
      return true;
    } catch (IllegalStateException | LinkageError e) {
      LOG.warn(
          "using the slower Java codec for zstd: {}. The native one needs glibc 2.34, and a"
              + " temporary directory that is not mounted noexec",
          Reasons.of(e.getCause() == null ? e : e.getCause()));
      return false;
    }
  }
}
