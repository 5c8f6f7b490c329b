package io.distfs.benchmark.mount;

import io.distfs.shared.workload.Report;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** A source tree in a tar archive: unpacked, removed, cloned, copied and searched. */
final class TreeWorkload {
  private final Path archive;
  private final Target target;

  TreeWorkload(Path archive, Target target) {
    this.archive = archive;
    this.target = target;
  }

  void run(Report report) throws IOException, InterruptedException {
    String tree = Files.createDirectories(target.directory().resolve("tree")).toString();
    timed("tar_x", report, "tar", "-xf", archive.toString(), "-C", tree);
    Path cold = target.cold(Path.of(tree));
    for (String state : List.of("cold", "warm")) {
      // Through cat, because tar reads no content for /dev/null.
      timed(
          "tar_c_" + state,
          report,
          "sh",
          "-c",
          "tar -cf - -C \"$0\" . | cat >/dev/null",
          cold.toString());
    }
    timed("rm_rf", report, "rm", "-rf", tree);
    String origin = Files.createTempDirectory("mount-bench").toString();
    try {
      commitArchive(origin);
      timed("git_clone", report, "git", "clone", "-q", "--no-hardlinks", origin, tree);
      timed("git_status", report, "git", "-C", tree, "status", "--short");
      timed("cp_r", report, "cp", "-r", tree, tree + ".copy");
      search(Path.of(tree), report);
      timed("rm_rf_cold", report, "rm", "-rf", target.cold(Path.of(tree + ".copy")).toString());
    } finally {
      Target.run(List.of("rm", "-rf", origin));
    }
  }

  private void search(Path tree, Report report) throws IOException, InterruptedException {
    String cold = target.cold(tree).toString();
    timed("find_cold", report, "find", cold, "-name", "no such name");
    timed("find_warm", report, "find", cold, "-name", "no such name");
    cold = target.cold(tree).toString();
    // Exit status 1 means that nothing matched.
    String grep = "grep -r --exclude-dir=.git 'no such text' \"$0\"; test $? -le 1";
    timed("grep_r_cold", report, "sh", "-c", grep, cold);
    timed("grep_r_warm", report, "sh", "-c", grep, cold);
    // The index has the inode numbers of the original.
    cold = target.cold(tree, "git -C \"$1\" update-index -q --refresh").toString();
    timed("git_status_cold", report, "git", "-C", cold, "status", "--short");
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
    long begin = report.begin(name);
    Target.run(List.of(command));
    report.seconds(name, System.nanoTime() - begin);
  }
}
