package io.distfs.benchmark.mount;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The directory under test, and how to make it cold.
 *
 * @param directory an existing, empty-able folder that the workloads fill and clear
 * @param coldCommand shell command that restarts and remounts what is under test; empty if its
 *     caches end with the kernel's
 * @param copier the directory through another mount, if the one under test keeps running
 */
public record Target(Path directory, String coldCommand, @Nullable Path copier) {
  private static final Path DROP_CACHES = Path.of("/proc/sys/vm/drop_caches");

  /**
   * Returns a path that no cache knows, with the content of an entry of the directory. A mount that
   * keeps running cannot be made to forget, so another mount writes a copy for it.
   */
  Path cold(Path entry) throws IOException, InterruptedException {
    return cold(entry, ":");
  }

  /**
   * As {@link #cold(Path)}.
   *
   * @param repair a shell command that makes a copy, $1, behave like its original
   */
  Path cold(Path entry, String repair) throws IOException, InterruptedException {
    Path cold = entry;
    if (copier != null) {
      Path copy = Files.createTempDirectory(copier, "copy").resolve(entry.getFileName());
      // Not cp, which may share the blocks that the mount has cached.
      // CephFS updates a directory's attributes late, for which tar exits with status 1.
      String pack = "tar --warning=no-file-changed -C \"$0\" -cf - \"${1##*/}\" || (($? == 1))";
      String script = "(" + pack + ") | tar -C \"${1%/*}\" -xf -; " + repair;
      run(List.of("bash", "-eo", "pipefail", "-c", script, copier.toString(), copy.toString()));
      cold = directory.resolve(copier.relativize(copy));
    }
    makeCold();
    return cold;
  }

  /** Removes all entries of the directory. */
  void clear() throws IOException, InterruptedException {
    run(List.of("find", directory.toString(), "-mindepth", "1", "-delete"));
  }

  /**
   * Empties every cache: sync, the restart command, the kernel's page, dentry and inode caches.
   *
   * @throws IOException if the command fails, or the caches cannot be dropped (needs root): a warm
   *     figure must never pass for a cold one
   */
  private void makeCold() throws IOException, InterruptedException {
    // Not the global sync, which would wait for every unresponsive mount of the machine.
    Path written = copier == null ? directory : copier;
    run(List.of("sync", "--file-system", directory.toString(), written.toString()));
    if (!coldCommand.isEmpty()) {
      run(List.of("bash", "-c", coldCommand));
    }
    dropCaches();
    if (!Files.isDirectory(directory)) {
      throw new IOException(directory + " is gone after: " + coldCommand);
    }
  }

  /** Empties the kernel's page, dentry and inode caches. */
  static void dropCaches() throws IOException {
    Files.writeString(DROP_CACHES, "3\n");
  }

  /** Runs a command, its output to standard error. */
  static void run(List<String> command) throws IOException, InterruptedException {
    Process process =
        new ProcessBuilder(command)
            .redirectErrorStream(true)
            .redirectOutput(ProcessBuilder.Redirect.appendTo(Path.of("/dev/stderr").toFile()))
            .start();
    int status = process.waitFor();
    if (status != 0) {
      throw new IOException("exit status " + status + " of " + command);
    }
  }
}
