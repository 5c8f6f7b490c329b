package io.distfs.integration.volumes;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.distfs.integration.harness.Checkout;
import io.distfs.integration.harness.Shell;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;

/** The cluster of {@code scripts/one-node-kubernetes}. */
record OneNodeKubernetes(Path directory, Path chart) implements AutoCloseable {
  private static final Duration STEP_MAX = Duration.ofMinutes(25);

  static boolean isAvailable() {
    return Shell.run(
                Shell.LIMIT,
                List.of("bash", "-c", "command -v micromamba && findmnt -t cgroup -O memory"))
            .status()
        == 0;
  }

  void start() {
    var _ = script("up");
  }

  /**
   * Runs bash on the node, in the checkout, with the functions of {@code tools/kubernetes.bash}.
   */
  @CanIgnoreReturnValue
  String run(String commands) {
    return script(
        "run",
        "env",
        "-C",
        Checkout.file("").toString(),
        "CHART=" + chart,
        "bash",
        "-c",
        "source tests-integration/src/test/resources/tools/kubernetes.bash\n" + commands);
  }

  /** A client of the controller, through the directory that it would share with its sidecars. */
  CsiClient controller() throws IOException {
    String socket =
        run(
            "cd /var; echo lib/kubelet/pods/$(pod controller uid)/volumes/kubernetes.io~empty-dir/socket/csi.sock");
    // The real path is too long for a socket address.
    Path link = directory.resolve("controller");
    Files.deleteIfExists(link);
    CsiClient client =
        new CsiClient(Files.createSymbolicLink(link, directory.resolve("state").resolve(socket)));
    client.eventually(client::probe);
    return client;
  }

  private String script(String action, String... arguments) {
    Shell.Output output =
        Shell.run(
            STEP_MAX,
            Stream.concat(
                    Stream.of(
                        Checkout.file("scripts/one-node-kubernetes").toString(),
                        action,
                        directory.toString()),
                    Stream.of(arguments))
                .toList());
    assertThat(output.status()).as(output::text).isZero();
    return output.text().strip();
  }

  @Override
  public void close() {
    var _ = script("down");
  }
}
