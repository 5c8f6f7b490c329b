package io.distfs.integration.fsx;

import io.distfs.integration.harness.Cli;
import io.distfs.integration.harness.TestMount;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/** The fsx as a program, for mounts that the test's JVM cannot reach. */
public final class FsxMain {
  private FsxMain() {}

  /**
   * Arguments: SECONDS LOCAL_DIRECTORY DIRECTORY_ON_MOUNT... Plays the seeds from 1, beginning none
   * but the first after that time, and exits with status 1 on a deviation.
   */
  public static void main(String[] arguments) {
    long end = System.nanoTime() + Duration.ofSeconds(Long.parseLong(arguments[0])).toNanos();
    LongStream seeds =
        LongStream.iterate(1, seed -> seed == 1 || System.nanoTime() - end < 0, seed -> seed + 1)
            .peek(seed -> System.out.println("seed " + seed));
    List<Path> directories = Stream.of(arguments).skip(2).map(Path::of).toList();
    List<String> failures = Series.play(seeds, directories, Path.of(arguments[1])).failures();
    failures.forEach(System.out::println);
    System.exit(failures.isEmpty() ? 0 : 1);
  }

  /** Makes a directory for the rounds in the root of a mount, and returns its name. */
  public static String makeDirectoryWithQuota(TestMount mount) throws IOException {
    Path made = Files.createTempDirectory(mount.point(), "fsx");
    Path limited = Files.createDirectory(FileKind.quotaDirectory(made));
    String quota = "quota=" + Ballast.QUOTA_BYTES / 1024 + "KiB";
    Cli.ok("set", limited.toString(), quota);
    return made.getFileName().toString();
  }
}
