package io.distfs.integration.fsx;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The exerciser itself, with one local directory in place of all mounts. */
final class FsxTest {
  @Test
  void aLocalFilesystemAgreesWithTheOracle(@TempDir Path directory) throws IOException {
    Files.createDirectory(FileKind.quotaDirectory(directory));

    Series series =
        Series.play(LongStream.rangeClosed(1, 3), List.of(directory, directory), directory);

    assertThat(series.failures()).isEmpty();
    assertThat(series.omitted()).containsExactly(Operation.REFUSED_WRITE);
  }
}
