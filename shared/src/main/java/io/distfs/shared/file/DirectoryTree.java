package io.distfs.shared.file;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.apache.commons.io.file.PathUtils;

/** A directory and its contents. Stateless. */
public final class DirectoryTree {
  private DirectoryTree() {}

  /** Deletes a directory and its contents, if it exists. Follows no symbolic link. */
  public static void delete(Path directory) throws IOException {
    if (Files.isDirectory(directory)) {
      PathUtils.deleteDirectory(directory);
    }
  }
}
