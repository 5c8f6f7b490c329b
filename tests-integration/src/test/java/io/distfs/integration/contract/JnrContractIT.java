package io.distfs.integration.contract;

import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;

/** The contract through libfuse 2. */
@Tag("full")
class JnrContractIT extends MountContract {
  JnrContractIT(@TempDir Path folder) {
    super("adapter jnr", ExpectedFailures.of("jnr"), folder, "--adapter", "jnr");
  }
}
