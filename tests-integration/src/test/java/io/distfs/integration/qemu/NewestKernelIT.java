package io.distfs.integration.qemu;

import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;

/** The newest kernel that apt offers. */
@Tag("full")
final class NewestKernelIT extends KernelScenarios {
  NewestKernelIT(@TempDir Path directory) throws IOException {
    super("newest", directory);
  }
}
