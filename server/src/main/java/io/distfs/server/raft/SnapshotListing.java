package io.distfs.server.raft;

import com.alipay.sofa.jraft.entity.LocalStorageOutter.LocalSnapshotPbMeta;
import com.alipay.sofa.jraft.entity.RaftOutter.SnapshotMeta;
import com.alipay.sofa.jraft.storage.snapshot.Snapshot;
import io.distfs.server.damage.MetadataDamage;
import io.distfs.shared.error.Errno;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/** The last entry of a snapshot, and its files with their {@link FileSum}s. Immutable. */
record SnapshotListing(LocalSnapshotPbMeta message) {
  /** The listing's name among the snapshot's files. */
  static final String FILE = Snapshot.JRAFT_SNAPSHOT_META_FILE;

  /** Snapshots of version 0.1.0 list no sums. */
  static final String NO_SUM = "";

  /** Throws as {@link MessageFile#read}. */
  static SnapshotListing read(Path snapshot) {
    return new SnapshotListing(
        MessageFile.read(snapshot.resolve(FILE), LocalSnapshotPbMeta.parser()));
  }

  long index() {
    return message.getMeta().getLastIncludedIndex();
  }

  long term() {
    return message.getMeta().getLastIncludedTerm();
  }

  /** An older listing has no checksum, and JRaft takes the group's members from it. */
  boolean isPlausible(long index) {
    SnapshotMeta meta = message.getMeta();
    return index() == index
        && meta.getPeersCount() > 0
        && Stream.of(
                meta.getPeersList(),
                meta.getOldPeersList(),
                meta.getLearnersList(),
                meta.getOldLearnersList())
            .flatMap(List::stream)
            .allMatch(PeerNames::isOurs);
  }

  long bytes() {
    return sums().values().stream().mapToLong(FileSum::bytesIn).sum();
  }

  /** By name, relative to the snapshot. */
  Map<String, String> sums() {
    Map<String, String> sums = new TreeMap<>();
    message.getFilesList().forEach(file -> sums.put(file.getName(), file.getMeta().getChecksum()));
    return sums;
  }

  /**
   * @throws FsException caused by a {@link MetadataDamage} if the file is missing or has another
   *     sum
   */
  static void verify(Path file, String sum) {
    try {
      String found = FileSum.of(file).toString();
      if (!sum.equals(NO_SUM) && !sum.equals(found)) {
        throw MetadataDamage.corrupt(
                "%s has size and checksum %s, want %s".formatted(file, found, sum), null)
            .asError(Errno.EIO);
      }
    } catch (IOException e) {
      throw MetadataDamage.corrupt(file + " cannot be read: " + e, e).asError(Errno.EIO);
    }
  }
}
