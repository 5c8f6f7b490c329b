package io.distfs.integration.faults;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.distfs.integration.harness.Checkout;
import io.distfs.integration.harness.Shell;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/**
 * cp, git and fio on a mount, each again and again. Each pass ends with fsync of all it has made,
 * and none may fail. Used by one thread.
 */
final class Workloads implements AutoCloseable {
  private static final Duration PASS_MAX = Duration.ofMinutes(4);
  private static final String SOURCE = "'" + Checkout.file("scripts") + "'";
  private static final String FIO =
      "fio --name=data --rw=randwrite --bs=128k --size=2m --verify=crc32c --verify_fatal=1"
          + " --verify_state_save=0 ";

  /** What a pass does in an empty folder, and what shows later that all of it is there. */
  private enum Program {
    CP("cp -r " + SOURCE + " copy", "diff -r " + SOURCE + " copy"),
    GIT(
        "git init -q --template= . && cp -r "
            + SOURCE
            + " copy && git add . && git -c user.name=t -c user.email=t@example.org commit -qm all"
            + " && git repack -adq",
        "git fsck --full --strict && git diff --exit-code HEAD && diff -r " + SOURCE + " copy"),
    FIO_VERIFY(FIO + "--fsync=8", FIO + "--verify_only");

    private final String work;
    private final String check;

    Program(String work, String check) {
      this.work = work;
      this.check = check;
    }
  }

  private final Path mount;
  private final String name;
  private final ScheduledExecutorService threads =
      Executors.newScheduledThreadPool(Program.values().length);
  private final Map<Program, Integer> passes = new ConcurrentHashMap<>();
  private final Queue<Throwable> failures = new ConcurrentLinkedQueue<>();

  /** Begins, in a new folder of that name. */
  Workloads(Path mount, String name) {
    this.mount = mount;
    this.name = name;
    for (Program program : Program.values()) {
      passes.put(program, 0);
      // With a pause, or a fast machine would fill the servers.
      var _ = threads.scheduleWithFixedDelay(() -> pass(program), 0, 5, TimeUnit.SECONDS);
    }
  }

  private void pass(Program program) {
    try {
      Shell.bash(
          PASS_MAX,
          "mkdir -p '%1$s' && cd '%1$s' && %2$s && find . -exec sync {} +"
              .formatted(folder(mount, program, passes.getOrDefault(program, 0)), program.work));
      passes.merge(program, 1, Integer::sum);
    } catch (AssertionError | RuntimeException e) {
      failures.add(e);
    }
  }

  private Path folder(Path on, Program program, int pass) {
    return on.resolve(name).resolve(program + "-" + pass);
  }

  /** Returns when each program has ended another pass. */
  void awaitProgress() {
    Map<Program, Integer> before = Map.copyOf(passes);
    await()
        .atMost(PASS_MAX)
        .until(
            () ->
                !failures.isEmpty()
                    || before.entrySet().stream().noneMatch(passes.entrySet()::contains));
    assertThat(failures).isEmpty();
  }

  /** Fails unless every pass went well, and another mount has all it made. */
  void assertAllThere(Path other) {
    assertThat(failures).isEmpty();
    passes.forEach(
        (program, count) -> {
          for (int pass = 0; pass < count; pass++) {
            Shell.bash("cd '%s' && %s".formatted(folder(other, program, pass), program.check));
          }
        });
  }

  /** Lets the passes that are under way end. */
  @Override
  public void close() {
    threads.close();
  }

  @Override
  public String toString() {
    return "passes in " + name + ": " + passes;
  }
}
