package io.distfs.integration.qemu;

import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;

/** Linux 6.1, which cannot map a file that bypasses the page cache. */
@Tag("full")
final class Debian12KernelIT extends KernelScenarios {
  Debian12KernelIT(@TempDir Path directory) throws IOException {
    super("debian12", directory);
  }
}
