package io.distfs.benchmark.mount;

import io.distfs.shared.workload.Report;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** A source tree in a tar archive: unpacked, removed, cloned and copied by the tools people use. */
final class TreeWorkload {
  private final Path archive;
  private final Path directory;

  TreeWorkload(Path archive, Path directory) {
    this.archive = archive;
    this.directory = directory;
  }

  void run(Report report) throws IOException, InterruptedException {
    Files.createDirectories(directory);
    String tree = directory.toString();
    timed("tar_x", report, "tar", "-xf", archive.toString(), "-C", tree);
    timed("rm_rf", report, "rm", "-rf", tree);
    String origin = Files.createTempDirectory("mount-bench").toString();
    try {
      commitArchive(origin);
      timed("git_clone", report, "git", "clone", "-q", "--no-hardlinks", origin, tree);
      timed("git_status", report, "git", "-C", tree, "status", "--short");
      timed("cp_r", report, "cp", "-r", tree, tree + ".copy");
    } finally {
      Target.run(List.of("rm", "-rf", origin, tree, tree + ".copy"));
    }
  }

  private void commitArchive(String repository) throws IOException, InterruptedException {
    String script =
        """
        tar -xf "$0" --no-same-owner -C "$1"
        cd "$1"
        git init -q
        git add -A
        git -c gc.auto=0 -c user.name=bench -c user.email=bench@localhost commit -qm tree
        git gc -q
        """;
    Target.run(List.of("sh", "-ec", script, archive.toString(), repository));
  }

  private static void timed(String name, Report report, String... command)
      throws IOException, InterruptedException {
    long begin = System.nanoTime();
    Target.run(List.of(command));
    report.seconds(name, System.nanoTime() - begin);
  }
}
