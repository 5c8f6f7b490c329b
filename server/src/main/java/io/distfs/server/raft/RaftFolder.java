package io.distfs.server.raft;

import com.alipay.sofa.jraft.entity.LocalStorageOutter.StablePBMeta;
import com.alipay.sofa.jraft.storage.snapshot.Snapshot;
import io.distfs.server.damage.MetadataDamage;
import io.distfs.server.wal.WriteAheadLog;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.file.DurableFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/**
 * Where a member keeps what it has promised to the others. Immutable.
 *
 * <pre>
 *  wal/       the entries, forced before they count
 *  meta/      term and vote
 *  snapshot/  the last snapshot
 *  rebuild/   a peer's snapshot, while damaged metadata is rebuilt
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

  Path vote() {
    return meta().resolve(VoteStore.FILE);
  }

  Path rebuild() {
    return root.resolve("rebuild");
  }

  Path snapshot(long index) {
    return snapshot().resolve(Snapshot.JRAFT_SNAPSHOT_PREFIX + index);
  }

  /** The last entry of the newest snapshot; 0 if there is none. */
  long snapshotIndex() throws IOException {
    try (Stream<Path> snapshots = Files.list(snapshot())) {
      return snapshots
          .map(path -> path.getFileName().toString())
          .filter(name -> name.startsWith(Snapshot.JRAFT_SNAPSHOT_PREFIX))
          .mapToLong(
              name -> Long.parseLong(name.substring(Snapshot.JRAFT_SNAPSHOT_PREFIX.length())))
          .max()
          .orElse(0);
    }
  }

  /** The term and the vote in it. Throws as {@link MessageFile#read}. */
  StablePBMeta readVote() {
    return MessageFile.read(vote(), StablePBMeta.parser());
  }

  /** Reads the small files that JRaft needs to start. Throws as {@link MessageFile#read}. */
  void verify() throws IOException {
    if (Files.exists(vote())) {
      StablePBMeta _ = readVote();
    }
    long index = snapshotIndex();
    if (index > 0 && !SnapshotListing.read(snapshot(index)).isPlausible(index)) {
      throw MetadataDamage.corrupt(snapshot(index) + " has a damaged " + SnapshotListing.FILE, null)
          .asError(Errno.EIO);
    }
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
      require(Files.exists(vote()), vote(), appliedIndex);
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
      String finding =
          "%s is missing, but the metadata is at log entry %d"
              .formatted(what.toAbsolutePath(), appliedIndex);
      throw new FsException(
          Errno.ENOENT,
          finding
              + ": put the directory back as it was. If that is impossible and the other servers"
              + " have a quorum, move the data directory's contents away and run 'distfs-server"
              + " join --replace N': see docs/operations/recovery.md",
          MetadataDamage.corrupt(finding, null));
    }
  }
}
