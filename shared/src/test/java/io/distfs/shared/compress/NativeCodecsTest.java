package io.distfs.shared.compress;

import static org.assertj.core.api.Assertions.assertThat;

import io.distfs.shared.fs.BlockEncoding.Codec;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The codecs load once in a JVM, so each test starts one. */
final class NativeCodecsTest {
  @TempDir private Path temporary;
  @TempDir private Path output;

  /** Compresses twice with each codec, and ends as a server or mount does. */
  public static void main(String[] arguments) {
    for (Codec codec : new Codec[] {Codec.ZSTD, Codec.LZ4, Codec.ZSTD, Codec.LZ4}) {
      assertThat(BlockCompressor.encode(codec, ByteBuffer.allocate(100_000)).length())
          .isLessThan(10_000);
    }
    Runtime.getRuntime().halt(0);
  }

  @Test
  void noUnpackedLibraryOutlivesAHalt() throws IOException, InterruptedException {
    assertThat(run("-Dunused")).doesNotContain("slower");
    assertThat(temporary).isEmptyDirectory();
  }

  @Test
  void fallbackIsLoggedOnceWithItsCause() throws IOException, InterruptedException {
    assertThat(run("-Dio.airlift.compress.v3.disable-native=true"))
        .containsOnlyOnce("slower Java codec")
        .contains("disabled");
  }

  private String run(String option) throws IOException, InterruptedException {
    Path said = output.resolve("said");
    Process process =
        new ProcessBuilder(
                System.getProperty("java.home") + "/bin/java",
                option,
                "-XX:TieredStopAtLevel=1",
                "--enable-native-access=ALL-UNNAMED",
                "-Djava.io.tmpdir=" + temporary,
                "-cp",
                System.getProperty("java.class.path"),
                NativeCodecsTest.class.getName())
            .redirectErrorStream(true)
            .redirectOutput(said.toFile())
            .start();
    assertThat(process.waitFor(2, TimeUnit.MINUTES)).isTrue();
    assertThat(process.exitValue()).as(Files.readString(said)).isZero();
    return Files.readString(said);
  }
}
