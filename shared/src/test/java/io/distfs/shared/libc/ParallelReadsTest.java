package io.distfs.shared.libc;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class ParallelReadsTest {
  @Test
  void eachReadHasItsOwnResult(@TempDir Path directory) throws IOException {
    Path path = Files.writeString(directory.resolve("file"), "abcdefgh");
    RawFile closed = RawFile.open(path, 0);
    closed.close();
    try (RawFile file = RawFile.open(path, 0);
        Arena arena = Arena.ofConfined()) {
      MemorySegment into = arena.allocate(16);
      long[] results =
          ParallelReads.run(
              List.of(
                  new ParallelReads.Read(file, 2, into.asSlice(0, 3)),
                  new ParallelReads.Read(file, 6, into.asSlice(3, 4)),
                  new ParallelReads.Read(closed, 0, into.asSlice(5, 4))));

      assertThat(results).containsExactly(3, 2, 0);
      assertThat(into.getString(0, US_ASCII)).isEqualTo("cdegh");
    }
  }
}
