package io.distfs.cli.view;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class TextTableTest {
  /** At a quadratic cost this is 10^11 steps, far beyond the time limit of any test. */
  @Test
  void everyExtentOfAFragmentedFileGetsAnAlignedRow() {
    TextTable table = new TextTable("AT", "STATE");
    for (int row = 0; row < 300_000; row++) {
      table.row(Integer.toString(row), "ok");
    }
    List<String> lines = table.render().lines().toList();
    assertThat(lines)
        .hasSize(300_001)
        .startsWith("AT      STATE", "0       ok")
        .endsWith("299999  ok");
  }
}
