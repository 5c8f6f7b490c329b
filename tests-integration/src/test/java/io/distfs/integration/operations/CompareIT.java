package io.distfs.integration.operations;

import static org.assertj.core.api.Assertions.assertThat;

import io.distfs.integration.harness.Checkout;
import io.distfs.integration.harness.Shell;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The short form of {@code benchmarks/compare}. */
@Tag("full")
final class CompareIT {
  @Test
  void aDeployedClusterFillsTheTablesOfBothMounts() {
    String compare = "\"$0\" --runs 1 --age 0 distfs local -- --quick --only big,database,shared";

    Shell.Output ended =
        Shell.run(
            Duration.ofMinutes(15),
            List.of("bash", "-c", compare, Checkout.file("benchmarks/compare").toString()));

    assertThat(ended.status()).as(ended.text()).isZero();
    List<String> tables = List.of(ended.text().split("A (new|long-running) mount:"));
    assertThat(tables).hasSize(3);
    for (String workload : List.of("seq_read_cold", "sqlite_insert", "2m_new_file_visible_p50")) {
      assertThat(tables.subList(1, 3))
          .allSatisfy(
              table ->
                  assertThat(table)
                      .containsPattern("`" + workload + "` \\| \\S+ \\| \\*\\*\\d\\S* \\| \\d"));
    }
    assertThat(tables.getLast()).containsPattern("`sqlite_insert` \\| CPU us per op \\| \\**[1-9]");
  }
}
