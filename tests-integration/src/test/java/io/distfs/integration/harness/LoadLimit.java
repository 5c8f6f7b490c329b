package io.distfs.integration.harness;

import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.junit.platform.engine.TestTag;
import org.junit.platform.launcher.TestExecutionListener;
import org.junit.platform.launcher.TestPlan;

/**
 * Limits how many test classes keep the processors busy at once, across all JVMs of a checkout.
 * Servers keep real time, so a starved one causes an election that no checker expects. Classes
 * tagged {@code idle} mostly wait, and do not count.
 *
 * <p>Failsafe gives a JVM one class at a time, each as a plan of its own.
 */
public final class LoadLimit implements TestExecutionListener {
  private static final int SLOTS = Math.max(2, Runtime.getRuntime().availableProcessors() / 2);
  private static final TestTag IDLE = TestTag.create("idle");

  private final Path directory = Checkout.file("target/test-slots");
  private @Nullable FileChannel held;

  @Override
  public void testPlanExecutionStarted(TestPlan plan) {
    if (plan.countTestIdentifiers(
            test -> test.getUniqueId().contains("IT]") && !test.getTags().contains(IDLE))
        > 0) {
      held = await().forever().until(this::tryLock, Optional::isPresent).orElseThrow();
    }
  }

  /** The kernel releases the lock of a JVM that dies. */
  private Optional<FileChannel> tryLock() throws IOException {
    Files.createDirectories(directory);
    for (int slot = 0; slot < SLOTS; slot++) {
      FileChannel file =
          FileChannel.open(
              directory.resolve(Integer.toString(slot)),
              StandardOpenOption.CREATE,
              StandardOpenOption.WRITE);
      if (file.tryLock() != null) {
        return Optional.of(file);
      }
      file.close();
    }
    return Optional.empty();
  }

  @Override
  public void testPlanExecutionFinished(TestPlan plan) {
    try (FileChannel _ = held) {
      held = null;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
