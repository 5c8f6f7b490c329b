package io.distfs.server.command;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.distfs.shared.error.FsException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class GivenTokenTest {
  @TempDir private Path folder;

  /** The shell makes the file of {@code distfs token server > token} before there is a token. */
  @Test
  void emptyFileIsWaitedForLikeOneThatIsMissing() throws IOException {
    GivenToken given = new GivenToken(Files.createFile(folder.resolve("token")).toString());
    assertThat(given.atHand()).isNull();
    long until = System.nanoTime() + Duration.ofMillis(200).toNanos();
    assertThatThrownBy(() -> given.await(until)).isInstanceOf(FsException.class);
    assertThat(System.nanoTime() - until).isNotNegative();
  }
}
