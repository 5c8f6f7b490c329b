package io.distfs.integration.contract;

import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;

/** The contract through the direct adapter. */
@Tag("core")
class DirectContractIT extends MountContract {
  DirectContractIT(@TempDir Path folder) {
    super("adapter direct", ExpectedFailures.of("direct"), folder, "--adapter", "direct");
  }
}
