package io.distfs.integration.contract;

import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;

/**
 * The contract on a mount that is alone: it believes what it knows for an hour, and the kernel
 * keeps its locks.
 */
@Tag("full")
class UnsharedContractIT extends MountContract {
  UnsharedContractIT(@TempDir Path folder) {
    super("unshared", ExpectedFailures.none(), folder, "-o", "unshared=true");
  }
}
