package io.distfs.integration.sharedcluster;

import io.distfs.integration.harness.Checkout;
import io.distfs.integration.harness.Shell;
import io.distfs.integration.harness.TwoMounts;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Dentries stay cached beside another mount's changes, but never outlast their removal. */
final class CachedDentriesIT {
  @Test
  void statStaysInTheKernelAndSeesEveryRemoval(SharedCluster shared) throws IOException {
    TwoMounts.Seen seen = shared.newDirectory();
    String script =
        Checkout.file("tests-integration/src/test/resources/tools/cached_dentries.py").toString();
    Shell.ok(List.of("python3", script, seen.byOne().toString(), seen.byOther().toString()));
  }
}
