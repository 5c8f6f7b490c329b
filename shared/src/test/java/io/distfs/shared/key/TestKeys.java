package io.distfs.shared.key;

import io.distfs.shared.file.DirectoryTree;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** Keys for tests, each made once for a JVM: that takes a second. Thread-safe. */
public final class TestKeys {
  private static final Map<String, NodeKey> MADE = new ConcurrentHashMap<>();

  private TestKeys() {}

  /** The key of that name, the same each time. */
  public static NodeKey of(String name) {
    return MADE.computeIfAbsent(name, _ -> make("-validity", "100"));
  }

  /** One whose certificate has expired. */
  public static NodeKey expired() {
    return MADE.computeIfAbsent("expired", _ -> make("-startdate", "-10d", "-validity", "1"));
  }

  private static NodeKey make(String... dates) {
    try {
      Path folder = Files.createTempDirectory("distfs-test-key");
      Path file = folder.resolve("key.p12");
      NodeKey.runKeytool(file, dates);
      Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-------"));
      NodeKey key = NodeKey.load(file);
      DirectoryTree.delete(folder);
      return key;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
