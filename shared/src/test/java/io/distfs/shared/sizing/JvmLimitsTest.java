package io.distfs.shared.sizing;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class JvmLimitsTest {
  private static final long MIB = 1L << 20;

  @ParameterizedTest
  @CsvSource({"1024, 512, 256", "8192, 2304, 1365", "1048576, 30720, 2048"})
  void heapAndDirectMemoryAreThoseOfTheManual(long memory, long heap, long direct) {
    assertThat(JvmLimits.of(memory * MIB - 1, 0, new JavaOptions("")).options())
        .contains(
            "-Ddistfs.memory=" + memory * MIB,
            "-Xmx" + heap + "m",
            "-XX:MaxDirectMemorySize=" + direct + "m");
  }

  @Test
  void youngGenerationOfALargeHeapFollowsTheCores() {
    String cores = "-XX:ActiveProcessorCount=2 -XX:ActiveProcessorCount=32";
    assertThat(options(65_536, cores)).contains("-XX:MaxNewSize=2048m");
    assertThat(options(2048, cores)).noneMatch(option -> option.contains("NewSize"));
  }

  @Test
  void explicitJvmLimitsBoundWhatIsDerived() {
    assertThat(options(65_536, "-Xmx99m -XX:MaxDirectMemorySize=1g"))
        .contains("-Ddistfs.networkMemoryMax=" + 576 * MIB)
        .noneMatch(option -> option.contains("NewSize"));
  }

  private static List<String> options(long memoryMebibytes, String given) {
    return JvmLimits.of(memoryMebibytes * MIB, 256 * MIB, new JavaOptions(given)).options();
  }
}
