package io.distfs.integration.operations;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.distfs.client.admin.AdminSession;
import io.distfs.client.machine.Machine;
import io.distfs.integration.harness.Browser;
import io.distfs.integration.harness.Checkout;
import io.distfs.integration.harness.ServerProcess;
import io.distfs.integration.harness.Shell;
import io.distfs.integration.harness.TestCluster;
import io.distfs.integration.harness.TestMount;
import io.distfs.shared.cluster.HostPort;
import io.distfs.shared.fs.ByteString;
import io.distfs.shared.fs.Credentials;
import io.distfs.shared.fs.FileLock;
import io.distfs.shared.fs.FileName;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.message.Mutation;
import io.distfs.shared.message.Result;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * The dashboard of a follower in a real browser, while the cluster fails. Screenshots go to
 * target/dashboard.
 */
final class DashboardIT {

  private static final Duration LIMIT = Duration.ofMinutes(2);
  private static final int RIGHT_TO_LEFT_OVERRIDE = 0x202e;
  private static final String MARKUP = "<img src=x onerror=alert(1)>";

  @TempDir Path folder;

  @Test
  void pageFollowsAClusterFromHealthyToUnreachable() throws Exception {
    try (TestCluster cluster = TestCluster.start(folder, 3);
        Browser browser = new Browser(folder)) {
      ServerProcess leader = cluster.leader();
      List<ServerProcess> followers =
          cluster.servers().stream().filter(server -> !server.equals(leader)).toList();
      String url =
          "http://127.0.0.1:"
              + (HostPort.parse(followers.getFirst().address()).port() + 1000)
              + "/";
      browser.resize(1200, 2000);
      browser.open(url);
      checkHealthy(browser, cluster, url);
      checkKeyboardAndPhone(browser);
      checkClasses(browser, cluster);

      leader.configure(
          List.of(
              "disks: "
                  + Files.createDirectory(folder.resolve("d1"))
                  + ", "
                  + folder.resolve("d2")));
      Shell.bash("kill -HUP " + leader.pid());
      awaitText(browser, "#disks", "/d1", "/d2", "missing", "no such directory");
      awaitText(browser, "#health", "DISK_MISSING");
      followers.getLast().kill();
      awaitText(browser, "#health", "Needs attention", "SERVER_DOWN", "What to do");
      awaitText(
          browser,
          "#tiles",
          "Reduced",
          "2 of 3 up",
          "2 of 3 voters up",
          "1 disk missing",
          "the next failure stops");
      awaitText(browser, "#events", "DISK_MISSING raised", "/d2", "down");
      screenshot(browser, "degraded");

      leader.kill();
      awaitText(
          browser,
          "#health",
          "Unavailable",
          "NO_LEADER",
          "shows only what server",
          leader.address());
      awaitText(browser, "#tiles", "No leader", "only a leader counts replicas");
      awaitText(browser, "#mounts", "Unknown");
      awaitText(browser, "#tiles", "1 of 3 up");
      awaitText(browser, "#events", "leaderless", "DISK_MISSING raised");
      screenshot(browser, "leaderless");
      assertThat(browser.errors()).isEmpty();

      followers.getFirst().kill();
      awaitText(browser, "#health", "No data from this server", "The figures below are from");
    }
  }

  private static void checkHealthy(Browser browser, TestCluster cluster, String url)
      throws Exception {
    try (AdminSession client =
        new AdminSession(
            HostPort.parseAll(cluster.addresses()), "host" + MARKUP + ":/mnt/" + MARKUP)) {
      FileName name = FileName.of("file" + MARKUP + Character.toString(RIGHT_TO_LEFT_OVERRIDE));
      Result.Node file =
          (Result.Node)
              client
                  .metadata()
                  .make(
                      inode ->
                          new Mutation.MakeNode(
                              InodeId.ROOT,
                              name,
                              inode,
                              0100644,
                              0,
                              ByteString.EMPTY,
                              Credentials.ROOT,
                              true,
                              0));
      client
          .metadata()
          .mutate(
              new Mutation.SetLock(
                  file.attributes().inode(),
                  new FileLock(
                      FileLock.Kind.FLOCK, FileLock.Mode.EXCLUSIVE, 0, Long.MAX_VALUE, 1, 1)));
      awaitText(browser, "#health", "Healthy");
      awaitText(browser, "#tiles", "3 replicas", "% full", "3 of 3 up", "1 active");
      awaitText(browser, "#mounts", "host" + MARKUP, "/mnt/" + MARKUP);
      awaitText(browser, "#locks", "/file" + MARKUP, "held");
      awaitText(browser, "#charts", "Throughput", "B/s", "Latency", "Commit", "Log fsync");
      awaitText(browser, "#servers", Machine.hostName());
      awaitText(browser, "#events", "elected", "is the leader of term");
      assertThat(browser.evaluate("document.querySelectorAll('main img').length")).isEqualTo("0");
      assertThat(browser.evaluate("/\\p{Bidi_Control}/u.test(document.body.textContent)"))
          .isEqualTo("false");
      screenshot(browser, "healthy");

      assertThat(get(0, url + "api/v1/", "status", "servers", "mounts", "locks"))
          .contains("\"serversAlive\"", "\"appliedIndex\"", "\"dirtyBytes\"", "/file");
      assertThatThrownBy(() -> get(65_534, url + "api/", "overview"))
          .as("for other users")
          .hasMessageContaining("HTTP Error 403");
      assertThat(get(65_534, url, "metrics"))
          .contains("distfs_")
          .doesNotContainPattern("=\"[^\"]*/");
    }
  }

  private static String get(int uid, String base, String... paths) {
    return Shell.bash(
        """
        setpriv --reuid %d /usr/bin/python3 -I - %s %s <<'EOF'
        import sys, urllib.request as web
        for path in sys.argv[2:]:
            print(web.build_opener(web.ProxyHandler({})).open(sys.argv[1] + path).read())
        EOF
        """
            .formatted(uid, base, String.join(" ", paths)));
  }

  private static void checkKeyboardAndPhone(Browser browser) throws IOException {
    browser.press("Tab", 9);
    browser.press("End", 35);
    assertThat(browser.evaluate("getComputedStyle(document.body).colorScheme")).isEqualTo("dark");
    browser.press("Tab", 9);
    browser.press("Home", 36);
    await()
        .atMost(LIMIT)
        .until(
            () -> browser.evaluate("document.activeElement.querySelector('.u-cursor-x').className"),
            "u-cursor-x"::equals);

    browser.resize(360, 2400);
    await()
        .atMost(LIMIT)
        .until(() -> browser.evaluate("document.documentElement.scrollWidth"), "360"::equals);
    screenshot(browser, "phone");
    browser.resize(1200, 2000);
  }

  private static void awaitText(Browser browser, String selector, String... expected) {
    await()
        .atMost(LIMIT)
        .pollInSameThread()
        .pollDelay(Duration.ZERO)
        .pollInterval(Duration.ofMillis(500))
        .untilAsserted(
            () ->
                assertThat(
                        browser.evaluate("document.querySelector('" + selector + "')?.innerText"))
                    .contains(expected));
  }

  private static void screenshot(Browser browser, String name) throws IOException {
    browser.screenshot(Checkout.file("tests-integration/target/dashboard/" + name + ".png"));
  }

  private void checkClasses(Browser browser, TestCluster cluster) {
    try (TestMount mount = TestMount.of(cluster, folder.resolve("coded"))) {
      Shell.bash(
          "cd %s; mkdir cold; head -c 4M /dev/urandom >cold/f; %2$s set cold class=ec:2+1; %2$s migrate --now --wait"
              .formatted(mount.point(), Checkout.bin("distfs")));
      awaitText(browser, "body", "4\u00a0MiB in ec:2+1");
      Shell.bash("rm -r " + mount.path("cold"));
    }
  }
}
