package io.distfs.server.raft;

import io.distfs.shared.file.DurableFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.FileTime;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Lists the files of a snapshot's folder, with the sum of each. For one snapshot after the other,
 * on whatever thread.
 *
 * <p>Most files of a snapshot are links to those of the one before, which never change: their sums
 * are kept, or each snapshot would read the whole state. So damage that came since shows too.
 */
final class SnapshotFiles {
  private volatile Map<Identity, FileSum> before = Map.of();

  /** Equal for two names of one file that was not written in between. */
  private record Identity(@Nullable Object key, FileTime changed, long bytes) {}

  /**
   * A file of a snapshot.
   *
   * @param name relative to the folder, with slashes
   */
  record Listed(String name, FileSum sum) {}

  static void create(Path folder) throws IOException {
    Files.createDirectories(folder);
  }

  /**
   * Forces files and folders to disk, before JRaft renames the snapshot into place and drops the
   * log entries it replaces.
   */
  List<Listed> forced(Path folder) throws IOException {
    List<Path> all;
    try (Stream<Path> walk = Files.walk(folder)) {
      all = walk.toList();
    }
    Map<Identity, FileSum> sums = new HashMap<>();
    List<Listed> files = new ArrayList<>();
    for (Path path : all) {
      DurableFile.force(path);
      if (Files.isRegularFile(path)) {
        Identity identity = identity(path);
        FileSum known = before.get(identity);
        FileSum sum = known == null ? FileSum.of(path) : known;
        sums.put(identity, sum);
        files.add(new Listed(folder.relativize(path).toString(), sum));
      }
    }
    before = sums;
    return files;
  }

  /** Has the next snapshot read all its files: one of them no longer has its sum. */
  void forgetSums() {
    before = Map.of();
  }

  private static Identity identity(Path file) throws IOException {
    BasicFileAttributes attributes = Files.readAttributes(file, BasicFileAttributes.class);
    return new Identity(attributes.fileKey(), attributes.lastModifiedTime(), attributes.size());
  }
}
