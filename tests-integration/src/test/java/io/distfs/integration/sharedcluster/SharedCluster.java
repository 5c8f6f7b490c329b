package io.distfs.integration.sharedcluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.distfs.client.admin.AdminClient;
import io.distfs.client.admin.HealthClient;
import io.distfs.integration.faults.ClusterCheck;
import io.distfs.integration.harness.Shell;
import io.distfs.integration.harness.TestCluster;
import io.distfs.integration.harness.TestMount;
import io.distfs.integration.harness.TwoMounts;
import io.distfs.shared.cluster.HostPort;
import io.distfs.shared.health.Severity;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;

/**
 * A server, and for each adapter two mounts with the default options, which are made on first use.
 * A test gets it as a parameter from {@link ClusterLender}, and works in a directory of its own.
 * Not thread-safe.
 */
final class SharedCluster implements AutoCloseable {
  private final Path directory;
  private final TestCluster servers;
  private final Map<String, TestMount> mounts = new HashMap<>();

  SharedCluster() {
    try {
      directory = Files.createTempDirectory("distfs-shared");
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    servers = TestCluster.start(directory, 1);
  }

  /** For a test that makes further mounts. It unmounts them itself. */
  TestCluster servers() {
    return servers;
  }

  /** Makes an empty directory, for two mounts of the default adapter. */
  TwoMounts.Seen newDirectory() throws IOException {
    return newDirectory("direct", "direct");
  }

  /** Makes an empty directory, for two mounts of these adapters. */
  TwoMounts.Seen newDirectory(String oneAdapter, String otherAdapter) throws IOException {
    return new TwoMounts(servers, mount("one", oneAdapter), mount("other", otherAdapter))
        .newFolder();
  }

  private TestMount mount(String role, String adapter) {
    return mounts.computeIfAbsent(
        role + "-" + adapter,
        name -> TestMount.kept(servers, directory.resolve(name), "", "--adapter", adapter));
  }

  /** Warnings are tolerated, because a busy machine or its nearly full disk raises them too. */
  void assertHealthy() throws IOException {
    ClusterCheck.assertClean(servers);
    try (AdminClient admin = new AdminClient(HostPort.parseAll(servers.addresses()))) {
      await()
          .untilAsserted(
              () ->
                  assertThat(HealthClient.ask(admin).checks())
                      .noneMatch(check -> check.severity() == Severity.CRITICAL));
    }
    for (TestMount mount : mounts.values()) {
      Shell.ok(List.of("mountpoint", mount.point().toString()));
      assertThat(mount.errors()).isEmpty();
    }
    // The status is ignored: find fails if a descriptor is closed meanwhile.
    String descriptors = "/proc/" + ProcessHandle.current().pid() + "/fd";
    assertThat(
            Shell.run(Shell.LIMIT, List.of("find", descriptors, "-printf", "%l\\n")).text().lines())
        .as("files that the tests have left open")
        .noneMatch(target -> target.startsWith(directory + "/"));
  }

  @Override
  public void close() {
    try (servers) {
      closeAll(mounts.values().iterator());
    }
    Shell.ok(List.of("rm", "-rf", "--one-file-system", directory.toString()));
  }

  /** Recursive, so that one failure leaves no other mount behind. */
  private static void closeAll(Iterator<TestMount> rest) {
    if (rest.hasNext()) {
      try (TestMount _ = rest.next()) {
        closeAll(rest);
      }
    }
  }
}
