package io.distfs.integration.simulation;

import io.distfs.server.InProcessCluster;
import java.lang.reflect.Method;
import java.nio.file.Path;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.InvocationInterceptor;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.ParameterResolver;
import org.junit.jupiter.api.extension.ReflectiveInvocationContext;

/**
 * Implements {@link InSimulatedTime}. The property {@code distfs.log} is a level for the product's
 * log, and {@code distfs.order} another seed.
 */
final class SimulatedTimeExtension implements InvocationInterceptor, ParameterResolver {
  private static final long SEED = Long.getLong("distfs.order", 1);

  /** Of one test. JUnit's timeout is an interrupt, which does not end a simulation. */
  private static final Duration TIME_MAX = Duration.ofMinutes(30);

  /** The simulation of one test. JUnit closes it. */
  private static final class Run implements AutoCloseable {
    final Simulator simulator =
        new Simulator(SEED, new Simulator.Jitter(10, 0), TIME_MAX, new Trace(null));
    final Path directory = Simulation.temporaryDirectory();
    final SimulatedEnvironment environment = new SimulatedEnvironment(simulator);
    final InProcessCluster cluster = new InProcessCluster(directory, environment);
    private @Nullable Throwable failure;

    void play(Invocation<@Nullable Void> test) throws Throwable {
      RunLog.install(System.getProperty("distfs.log"));
      simulator.after(
          TIME_MAX.toNanos(),
          () ->
              simulator.fail(new Violation(Violation.Invariant.LIVENESS, "the test does not end")));
      simulator.run(
          () -> {
            try {
              test.proceed();
              cluster.close(); // not after a failure, which a violation here would hide
            } catch (Throwable thrown) { // the top of the thread
              failure = thrown;
            }
          });
      if (failure != null) {
        throw failure;
      }
    }

    @Override
    public void close() {
      Cluster.delete(directory);
    }
  }

  private static Run runOf(ExtensionContext test) {
    return test.getStore(ExtensionContext.Namespace.create(test.getUniqueId()))
        .computeIfAbsent(Run.class, _ -> new Run(), Run.class);
  }

  @Override
  public ExtensionContextScope getTestInstantiationExtensionContextScope(ExtensionContext root) {
    return ExtensionContextScope.TEST_METHOD;
  }

  @Override
  public boolean supportsParameter(ParameterContext parameter, ExtensionContext context) {
    Class<?> type = parameter.getParameter().getType();
    return type == InProcessCluster.class || type == SimulatedNetwork.class;
  }

  @Override
  public Object resolveParameter(ParameterContext parameter, ExtensionContext context) {
    Run run = runOf(context);
    return parameter.getParameter().getType() == InProcessCluster.class
        ? run.cluster
        : run.environment.network;
  }

  @Override
  public void interceptTestMethod(
      Invocation<@Nullable Void> test,
      ReflectiveInvocationContext<Method> method,
      ExtensionContext context)
      throws Throwable {
    runOf(context).play(test);
  }

  @Override
  public void interceptTestTemplateMethod(
      Invocation<@Nullable Void> test,
      ReflectiveInvocationContext<Method> method,
      ExtensionContext context)
      throws Throwable {
    runOf(context).play(test);
  }
}
