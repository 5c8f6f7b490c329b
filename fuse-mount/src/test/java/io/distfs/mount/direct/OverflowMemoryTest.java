package io.distfs.mount.direct;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class OverflowMemoryTest {
  private static final int BYTES = 100_000;

  @Test
  void largeRequestsFillMemoryThenUnlinkedFilesAndReturnBoth(@TempDir Path directory)
      throws IOException {
    OverflowMemory memory = new OverflowMemory(BYTES, BYTES, directory);
    byte[] bytes = new byte[BYTES];
    new Random(1).nextBytes(bytes);
    MemorySegment request = MemorySegment.ofArray(bytes);
    for (int round = 0; round < 2; round++) {
      try (Arena arena = Arena.ofConfined()) {
        for (boolean isSpilled : List.of(false, true)) {
          OverflowMemory.Copy copy = memory.copy(request, arena);
          assertThat(copy.whole().isMapped()).isEqualTo(isSpilled);
          assertThat(copy.whole().toArray(ValueLayout.JAVA_BYTE)).isEqualTo(bytes);
          assertThat(bytes).startsWith(copy.head().toArray(ValueLayout.JAVA_BYTE));
        }
        assertThat(directory).isEmptyDirectory();
        assertThatThrownBy(() -> memory.copy(request, arena)).hasMessageContaining("limit");
        assertThat(memory.copy(request.asSlice(0, 80), arena).whole().isMapped()).isFalse();
      }
    }
  }
}
