package io.distfs.server.raft;

import io.distfs.server.wal.WriteAheadLog;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.file.DurableFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/**
 * Where a member keeps what it has promised to the others. Immutable.
 *
 * <pre>
 *  wal/       the entries, forced before they count
 *  meta/      term and vote
 *  snapshot/  the last snapshot
 * </pre>
 */
record RaftFolder(Path root) {
  Path log() {
    return root.resolve("wal");
  }

  Path meta() {
    return root.resolve("meta");
  }

  Path snapshot() {
    return root.resolve("snapshot");
  }

  /** Makes what is missing, and what an earlier version kept otherwise. */
  void create() throws IOException {
    OldLog.takeOver(oldLog(), root.resolve("wal.draft"), log());
    for (Path folder : List.of(log(), meta(), snapshot())) {
      Files.createDirectories(folder);
    }
    DurableFile.force(root);
    DurableFile.forceName(root);
  }

  /**
   * Refuses to begin anew beside a state that has seen entries. With an empty log the next entries
   * would get numbers that the state has behind it, and be lost; without its vote this member could
   * give a second one in the same term, and the others lose what was acknowledged.
   *
   * @param appliedIndex the last entry in the state
   * @throws FsException ENOENT, with what is missing and what to do
   */
  void requireMemory(long appliedIndex) throws IOException {
    if (appliedIndex > 0) {
      require(hasLog(), log(), appliedIndex);
      Path vote = meta().resolve("raft_meta");
      require(Files.exists(vote), vote, appliedIndex);
    }
  }

  /** Whether there is a log, also one that an earlier version kept. */
  boolean hasLog() throws IOException {
    return WriteAheadLog.exists(log()) || Files.exists(oldLog().resolve("CURRENT"));
  }

  private Path oldLog() {
    return root.resolve("log");
  }

  private static void require(boolean isThere, Path what, long appliedIndex) {
    if (!isThere) {
      throw new FsException(
          Errno.ENOENT,
          what.toAbsolutePath()
              + " is missing, but the metadata is at log entry "
              + appliedIndex
              + ": put the directory back as it was. If that is impossible and the other servers"
              + " have a quorum, move the data directory's contents away and run 'distfs-server"
              + " join --replace N': see docs/operations/recovery.md");
    }
  }
}
