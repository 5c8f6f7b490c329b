package io.distfs.integration.simulation;

import io.distfs.server.assembly.ServerParts;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Runs the {@link RollbackCases} that its arguments name, or all, and prints a line for each. The
 * property {@code distfs.log} is a level for the product's log.
 */
final class RollbackMain {
  private static final Duration PATIENCE = Duration.ofMinutes(3);

  private RollbackMain() {}

  static List<Method> cases() {
    return Stream.of(RollbackCases.class.getDeclaredMethods())
        .filter(method -> Modifier.isPublic(method.getModifiers()))
        .filter(method -> method.getReturnType() == void.class)
        .sorted(Comparator.comparing(Method::getName))
        .toList();
  }

  public static void main(String[] names) {
    RunLog.install(System.getProperty("distfs.log"));
    for (Method each : cases()) {
      if (names.length == 0 || List.of(names).contains(each.getName())) {
        run(each);
      }
    }
    // The shutdown hooks of the product would wait for threads that never run again.
    Runtime.getRuntime().halt(0);
  }

  private static void run(Method method) {
    var simulator = new Simulator(1, new Simulator.Jitter(10, 0), PATIENCE, new Trace(null));
    Path directory = Simulation.temporaryDirectory();
    try {
      simulator.run(
          () -> {
            var cluster =
                new Cluster(
                    simulator,
                    scenario(method),
                    directory,
                    new Coverage(false),
                    () -> ServerParts.USUAL);
            invoke(method, new RollbackCases(StoreRig.start(cluster)));
          });
      System.out.println(method.getName() + ": passed");
    } catch (Violation found) {
      System.out.println(method.getName() + ": failed");
      found.printStackTrace(System.out);
    } finally {
      Cluster.delete(directory);
    }
  }

  /** The step only selects block files that hold a pack. */
  private static Scenario scenario(Method method) {
    int servers = method.isAnnotationPresent(RollbackCases.ThreeServers.class) ? 3 : 1;
    return new Scenario(
        Map.of(Scenario.Knob.SERVERS, servers, Scenario.Knob.REPLICAS, servers),
        List.of(new Step(0, Action.SET_CLASS, 0, 0, 0)));
  }

  private static void invoke(Method method, RollbackCases cases) {
    try {
      Object _ = method.invoke(cases);
    } catch (ReflectiveOperationException e) {
      throw new Violation(Violation.Invariant.DURABILITY, method.getName(), e.getCause());
    }
  }
}
