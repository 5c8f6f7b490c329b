package io.distfs.benchmark.mount;

import io.distfs.shared.workload.Report;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** Two mounts share a ccache, and build the same small C files at once, with a hit for each. */
final class CompilerCacheWorkload {
  private static final int FILES = 60;
  private static final String BUILD =
      """
      cd "$0"
      # ccache would not trust sources that are under a second old.
      export CCACHE_TEMPDIR=$0 CCACHE_SLOPPINESS=include_file_mtime,include_file_ctime
      printf '%s\\n' *.c | CCACHE_DIR=$1/ccache xargs -P2 -I{} ccache gcc -c {} -o {}.1.o &
      printf '%s\\n' *.c | CCACHE_DIR=$2/ccache xargs -P2 -I{} ccache gcc -c {} -o {}.2.o
      wait $!
      """;

  private CompilerCacheWorkload() {}

  /** Both paths name the same directory, through different mounts. */
  static void run(Path first, Path second, Report report) throws IOException, InterruptedException {
    Path sources = Files.createTempDirectory("mount-bench");
    try {
      for (int i = 0; i < FILES; i++) {
        Files.writeString(sources.resolve(i + ".c"), "int f(void) { return " + i + "; }\n");
      }
      List<String> build =
          List.of("sh", "-ec", BUILD, sources.toString(), first.toString(), second.toString());
      Target.run(build); // fills the cache
      long begin = report.begin("2m_ccache_hits");
      Target.run(build);
      report.seconds("2m_ccache_hits", System.nanoTime() - begin);
    } finally {
      Target.run(List.of("rm", "-rf", sources.toString()));
    }
  }
}
