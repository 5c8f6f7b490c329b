package io.distfs.integration.harness;

import static java.nio.file.StandardOpenOption.APPEND;
import static java.nio.file.StandardOpenOption.CREATE;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import org.junit.platform.engine.TestTag;
import org.junit.platform.engine.support.descriptor.MethodSource;
import org.junit.platform.launcher.TestExecutionListener;
import org.junit.platform.launcher.TestIdentifier;
import org.junit.platform.launcher.TestPlan;

/**
 * Lists the long tests that a JVM is given to run, for {@code scripts/reports.bash}. JUnit finds it
 * as a service. Stateless.
 */
public final class LongTestRecord implements TestExecutionListener {
  private static final TestTag FULL = TestTag.create("full");

  @Override
  public void testPlanExecutionFinished(TestPlan plan) {
    plan.getRoots().stream()
        .flatMap(root -> plan.getDescendants(root).stream())
        .filter(test -> test.getTags().contains(FULL))
        .forEach(LongTestRecord::append);
  }

  private static void append(TestIdentifier test) {
    if (test.getSource().orElse(null) instanceof MethodSource method) {
      String line = method.getClassName() + "#" + method.getMethodName() + "\n";
      try {
        Files.writeString(Checkout.file("target/long-tests-run"), line, CREATE, APPEND);
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
  }
}
