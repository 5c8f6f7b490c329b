package io.distfs.integration.nemesis;

import io.distfs.integration.harness.Shell;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;

/** Damage to each type of file that holds a server's metadata. */
enum MetadataRot {
  /** RocksDB's tables and blob files. */
  TABLES("meta", ".*[.](sst|blob)"),
  MANIFEST("meta", "MANIFEST-.*"),
  LOG("raft/wal", ".*"),
  VOTE("raft/meta", "raft_meta"),
  /** Its listing, and the files that it does not share with the state. */
  SNAPSHOT("raft/snapshot", "__raft_snapshot_meta|MANIFEST-.*");

  /** In the first entry of a log file: damage to the last would pass for a torn write. */
  private static final int OFFSET_MAX = 100;

  private static final int BYTES = 8;

  private final String directory;
  private final String names;

  MetadataRot(String directory, String names) {
    this.directory = directory;
    this.names = names;
  }

  /** Whether a server notices it only when it starts. */
  boolean needsRestart() {
    return this == MANIFEST || this == LOG || this == VOTE;
  }

  /** Overwrites some bytes in each such file; returns in how many. */
  int strike(Path data) {
    int struck = 0;
    try {
      for (String line : files(data)) {
        struck += overwrite(Path.of(line)) ? 1 : 0;
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return struck;
  }

  /** By find, which tolerates the files that a running server deletes meanwhile. */
  private List<String> files(Path data) {
    return Shell.ok(
            List.of(
                "find", data.resolve(directory).toString(), "-ignore_readdir_race", "-type", "f"))
        .lines()
        .filter(path -> path.substring(path.lastIndexOf('/') + 1).matches(names))
        .toList();
  }

  private static boolean overwrite(Path file) throws IOException {
    try (FileChannel channel =
        FileChannel.open(file, StandardOpenOption.READ, StandardOpenOption.WRITE)) {
      long offset = Math.min(channel.size() / 4, OFFSET_MAX);
      ByteBuffer bytes = ByteBuffer.allocate(BYTES);
      if (channel.read(bytes, offset) < BYTES) {
        return false;
      }
      channel.write(bytes.putLong(0, ~bytes.getLong(0)).rewind(), offset);
      channel.force(false);
      return true;
    } catch (NoSuchFileException _) {
      return false;
    }
  }
}
