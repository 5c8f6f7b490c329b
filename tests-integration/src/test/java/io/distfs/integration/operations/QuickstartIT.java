package io.distfs.integration.operations;

import static io.distfs.integration.harness.Json.JSON;
import static org.assertj.core.api.Assertions.assertThat;

import io.distfs.integration.harness.Checkout;
import io.distfs.integration.harness.Ports;
import io.distfs.integration.harness.Shell;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/** {@code ./quickstart} as a new user types it, with a data folder and mount point of its own. */
class QuickstartIT {
  /** The promise for a start where all is built; the issue of a slow machine is a real one. */
  private static final Duration SECOND_START_MAX = Duration.ofSeconds(5);

  // Never cleaned up through a mount that did not go away.
  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  Path folder;

  private Path mountPoint = Path.of("");
  private Path data = Path.of("");
  private int port;

  @BeforeEach
  void chooseFoldersAndPort() {
    mountPoint = folder.resolve("mount point");
    data = folder.resolve("data");
    port = Ports.row(4); // server processes take the three that follow
  }

  @AfterEach
  void leaveNothingRunning() {
    if (Files.exists(data.resolve("quickstart.state"))) {
      Shell.Output ended = quickstart("--stop", "--wipe", "--data", data.toString());
      assertThat(ended.status()).as(ended.text()).isZero();
    }
    List<String> mounted = List.of("mountpoint", "-q", mountPoint.toString());
    assertThat(Shell.run(Shell.LIMIT, mounted).status()).isNotZero();
  }

  @Test
  @Tag("alone")
  void dataStaysWhenStoppedAndTheSecondStartIsQuick() throws IOException {
    start();
    Files.writeString(mountPoint.resolve("kept"), "content");
    stop();
    assertThat(mountPoint.resolve("kept")).doesNotExist();

    Duration took = timeStart();
    assertThat(mountPoint.resolve("kept")).hasContent("content");
    for (int again = 0; again < 2 && took.compareTo(SECOND_START_MAX) > 0; again++) {
      stop(); // the machine may have been busy
      took = timeStart();
    }
    assertThat(took).isLessThan(SECOND_START_MAX);
  }

  private Duration timeStart() throws IOException {
    long begin = System.nanoTime();
    start();
    return Duration.ofNanos(System.nanoTime() - begin);
  }

  @Test
  void startingTwiceIsHarmless() throws IOException {
    start();
    Files.writeString(mountPoint.resolve("kept"), "content");
    JsonNode before = status();

    assertThat(start().text()).contains("already mounted");

    assertThat(status()).isEqualTo(before);
    assertThat(mountPoint.resolve("kept")).hasContent("content");
  }

  @Test
  void statusTellsWhatRuns() throws IOException {
    start();
    JsonNode status = status();
    assertThat(status.at("/state").asString()).isEqualTo("mounted");
    assertThat(status.at("/mount/mountPoint").asString()).isEqualTo(mountPoint.toString());
    assertThat(status.at("/servers/0/address").asString()).isEqualTo("127.0.0.1:" + port);
    assertThat(Path.of(status.at("/servers/0/data").asString())).isDirectory();
    assertThat(Path.of(status.at("/mount/log").asString())).isRegularFile();
    assertThat(ProcessHandle.of(mountPid())).isPresent();

    stop();

    assertThat(status().at("/state").asString()).isEqualTo("stopped");
    assertThat(status().at("/mount/pid").isNull()).isTrue();
  }

  @Test
  void anInstanceWhoseDiskIsNotMountedIsNotMadeAnew() throws IOException {
    start();
    stop();
    Path away = Files.move(data, folder.resolve("away"));
    for (String action : List.of("--status", "--stop")) {
      assertThat(quickstart(action, "--data", data.toString()).text()).contains("mount its disk");
    }
    Shell.Output ended = quickstart("--data", data.toString(), mountPoint.toString());
    assertThat(ended.status()).isEqualTo(1);
    assertThat(ended.text()).contains("mount its disk");
    assertThat(data).doesNotExist();
    Path _ = Files.move(away, data);
  }

  @Test
  void staleMountOfItsOwnIsCleanedUp() throws IOException {
    start();
    Files.writeString(mountPoint.resolve("kept"), "content");
    try (var file = new RandomAccessFile(mountPoint.resolve("kept").toFile(), "rw")) {
      file.getFD().sync();
    }
    ProcessHandle mount = ProcessHandle.of(mountPid()).orElseThrow();
    Shell.bash("kill -STOP " + mount.pid()); // or it would replace its keeper
    mount.children().forEach(ProcessHandle::destroyForcibly);
    mount.destroyForcibly();
    mount.onExit().join();
    assertThat(status().at("/state").asString()).isEqualTo("stale");

    start();

    assertThat(mountPoint.resolve("kept")).hasContent("content");
  }

  @Test
  void mountPointOfSomethingElseIsRefused() throws IOException {
    Files.createDirectory(mountPoint);
    Shell.ok(List.of("mount", "-t", "tmpfs", "elsewhere", mountPoint.toString()));
    try {
      Shell.Output ended = quickstart(startArguments());
      assertThat(ended.status()).isEqualTo(1);
      assertThat(ended.text()).contains("is in use: tmpfs from elsewhere");
    } finally {
      Shell.ok(List.of("umount", mountPoint.toString()));
    }
  }

  @Test
  void mountPointThatIsNotEmptyIsRefused() throws IOException {
    Files.createDirectory(mountPoint);
    Files.writeString(mountPoint.resolve("precious"), "");
    Shell.Output ended = quickstart(startArguments());
    assertThat(ended.status()).isEqualTo(1);
    assertThat(ended.text()).contains("is not empty");
  }

  @Test
  void folderThatIsNotOursIsNotWiped() throws IOException {
    Files.createDirectory(data);
    Shell.Output ended = quickstart("--stop", "--wipe", "--data", data.toString());
    assertThat(ended.status()).isEqualTo(1);
    assertThat(data).isDirectory();
  }

  @Test
  void wipeRemovesTheData() {
    start();
    quickstart("--stop", "--wipe", "--data", data.toString());
    assertThat(data).doesNotExist();
  }

  @Test
  @Tag("full")
  void threeServersKeepTheDataToo() throws IOException {
    start("--servers", "3");
    Files.writeString(mountPoint.resolve("kept"), "content");
    assertThat(status().at("/servers")).hasSize(3);
    stop();
    start("--servers", "3");
    assertThat(mountPoint.resolve("kept")).hasContent("content");
  }

  @Test
  void aServersSettingsSurviveARestartAndAMove() throws IOException {
    start("--servers", "1");
    Files.writeString(mountPoint.resolve("kept"), "content");
    stop();
    Path config = data.resolve("server-1.yaml");
    String edited = Files.readString(config) + "# mine\nsession-timeout: 45s\n";
    Files.writeString(config, edited);
    Path moved = Files.move(data, folder.resolve("moved & renamed"));
    edited = edited.replace(data.toString(), moved.toString());
    data = moved;

    start("--servers", "1");

    assertThat(data.resolve("server-1.yaml")).hasContent(edited);
    assertThat(mountPoint.resolve("kept")).hasContent("content");
  }

  @Test
  void folderOfAnotherShapeIsRefused() {
    start();
    stop();
    Shell.Output ended = quickstart(startArguments("--servers", "3"));
    assertThat(ended.status()).isEqualTo(1);
    assertThat(ended.text()).contains("holds data of mode embedded");
  }

  private Shell.Output start(String... more) {
    Shell.Output ended = quickstart(startArguments(more));
    assertThat(ended.status()).as(ended.text()).isZero();
    return ended;
  }

  private String[] startArguments(String... more) {
    List<String> arguments = new ArrayList<>(List.of(more));
    arguments.addAll(List.of("--data", data.toString(), "--port", Integer.toString(port)));
    arguments.add(mountPoint.toString());
    return arguments.toArray(String[]::new);
  }

  private void stop() {
    Shell.Output ended = quickstart("--stop", "--data", data.toString());
    assertThat(ended.status()).as(ended.text()).isZero();
  }

  private JsonNode status() throws IOException {
    Shell.Output ended = quickstart("--status", "--json", "--data", data.toString());
    assertThat(ended.status()).as(ended.text()).isZero();
    return JSON.readTree(ended.text());
  }

  private long mountPid() throws IOException {
    return status().at("/mount/pid").asLong();
  }

  private Shell.Output quickstart(String... arguments) {
    List<String> command = new ArrayList<>();
    command.addAll(List.of("env", "DISTFS_STATE_HOME=" + folder.resolve("state")));
    command.add(Checkout.file("quickstart").toString());
    command.addAll(List.of(arguments));
    return Shell.run(Shell.LIMIT, command);
  }
}
