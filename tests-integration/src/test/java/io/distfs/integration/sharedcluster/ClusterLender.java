package io.distfs.integration.sharedcluster;

import io.distfs.integration.harness.KeptLogs;
import java.io.IOException;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ExtensionContext.Namespace;
import org.junit.jupiter.api.extension.ExtensionContext.StoreScope;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.ParameterResolver;
import org.junit.jupiter.api.extension.TestWatcher;

/**
 * Lends one {@link SharedCluster} to the classes of this package that a JVM runs in a row, and
 * checks its health after each. A failure discards the cluster, so that it fails no later test.
 * JUnit finds it as a service. Stateless.
 */
public final class ClusterLender
    implements ParameterResolver, BeforeAllCallback, AfterAllCallback, TestWatcher {
  private static final Class<SharedCluster> KEY = SharedCluster.class;

  /** The root context ends with each class, because Failsafe runs each as a plan of its own. */
  private static ExtensionContext.Store store(ExtensionContext context) {
    return context.getStore(StoreScope.LAUNCHER_SESSION, Namespace.GLOBAL);
  }

  @Override
  public boolean supportsParameter(ParameterContext parameter, ExtensionContext context) {
    return parameter.getParameter().getType() == KEY;
  }

  @Override
  public SharedCluster resolveParameter(ParameterContext parameter, ExtensionContext context) {
    // Not computeIfAbsent: it would store a failed start, and throw it in every later class.
    if (store(context).get(KEY) == null) {
      store(context).put(KEY, new SharedCluster());
    }
    return Objects.requireNonNull(store(context).get(KEY, KEY));
  }

  /** In other tests, a command without {@code --servers} would find these mounts. */
  @Override
  public void beforeAll(ExtensionContext context) {
    if (!context.getRequiredTestClass().getPackageName().equals(KEY.getPackageName())) {
      discard(context);
    }
  }

  @Override
  public void testFailed(ExtensionContext context, @Nullable Throwable cause) {
    discard(context);
  }

  @Override
  public void afterAll(ExtensionContext context) throws IOException {
    SharedCluster lent = store(context).get(KEY, KEY);
    if (lent == null) {
      return;
    }
    try {
      lent.assertHealthy();
    } catch (IOException | RuntimeException | AssertionError unhealthy) {
      Throwable _ = KeptLogs.withLogs(context, unhealthy);
      try (SharedCluster _ = store(context).remove(KEY, KEY)) {
        throw unhealthy;
      }
    }
  }

  private static void discard(ExtensionContext context) {
    SharedCluster lent = store(context).remove(KEY, KEY);
    if (lent != null) {
      lent.close();
    }
  }
}
