package io.distfs.mount.command;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.HotSpotDiagnosticMXBean;
import java.lang.management.ManagementFactory;
import org.junit.jupiter.api.Test;

/** On the JVM of the tests, as it tells of its flags itself. */
class JvmFlagsTest {
  private static final String HARMLESS = "Tier3DelayOn";

  private static long value(String flag) {
    HotSpotDiagnosticMXBean jvm =
        ManagementFactory.getPlatformMXBean(HotSpotDiagnosticMXBean.class);
    return Long.parseLong(jvm.getVMOption(flag).getValue());
  }

  @Test
  void aFlagGetsAValueOutsideItsRangeOnTheReleaseThatIsKnown() {
    long before = value(HARMLESS);
    boolean isKnown = Runtime.version().feature() == 25;
    try {
      assertThat(JvmFlags.replace(HARMLESS, before, -1)).isEqualTo(isKnown);
      assertThat(value(HARMLESS)).isEqualTo(isKnown ? -1 : before);
    } finally {
      boolean _ = JvmFlags.replace(HARMLESS, -1, before);
    }
  }

  @Test
  void aValueThatSomebodyElseChoseStays() {
    long before = value(HARMLESS);
    assertThat(JvmFlags.replace(HARMLESS, before + 1, -1)).isFalse();
    assertThat(value(HARMLESS)).isEqualTo(before);
  }

  @Test
  void nothingIsWrittenToWhatIsNarrowerOrUnknown() {
    String narrow = "TypeProfileArgsLimit";
    long before = value(narrow);
    assertThat(JvmFlags.replace(narrow, before, before + 1)).isFalse();
    assertThat(value(narrow)).isEqualTo(before);
    assertThat(JvmFlags.replace("Tier3Delay", 0, -1)).isFalse();
  }
}
