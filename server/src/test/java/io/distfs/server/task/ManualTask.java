package io.distfs.server.task;

import static org.assertj.core.api.Assertions.assertThat;

import io.distfs.rules.apply.Clusters;
import io.distfs.shared.health.Health;
import io.distfs.shared.health.HealthCheck;
import io.distfs.shared.health.HealthCode;
import io.distfs.shared.health.Observations;
import io.distfs.shared.id.ServerId;
import io.distfs.shared.message.ClusterState;
import io.distfs.shared.message.ServerReport;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongSupplier;

/** A task under a real runner, whose rounds the test starts. The server leads at first. */
public final class ManualTask {
  final TaskRunner runner;
  long term = 1;
  boolean isServing = true;
  private final ScheduledTask task;

  public ManualTask(TaskSpec spec, Task task, LongSupplier nanoClock) {
    runner =
        new TaskRunner(
            () -> isServing, failure -> failure instanceof ArithmeticException, nanoClock);
    runner.leadBy(() -> term);
    this.task = runner.register(spec, task, () -> false);
  }

  public void round() {
    task.round();
  }

  /** From a store on disk. */
  public long rowsRead() {
    return task.reads().rows();
  }

  /** The findings of an otherwise healthy cluster. */
  public List<HealthCheck> findings() {
    ServerId self = new ServerId(1);
    ClusterState state =
        new ClusterState(
            Clusters.ofThree(),
            self,
            self,
            List.of(new ClusterState.Member(new ServerReport(self, 1000, 0, 0, 1, 0, false), 0)));
    List<HealthCheck> checks =
        new ArrayList<>(Health.evaluate(state, runner.activities(), Observations.NONE).checks());
    checks.removeAll(Health.evaluate(state, List.of(), Observations.NONE).checks());
    return checks;
  }

  /** The only finding is MAINTENANCE_FAILED, with these parts in its message. */
  public void assertFailed(String... parts) {
    assertThat(findings())
        .extracting(HealthCheck::code)
        .containsExactly(HealthCode.MAINTENANCE_FAILED.name());
    assertThat(findings().getFirst().message()).contains(parts);
  }
}
