package io.distfs.server.raft;

import com.alipay.sofa.jraft.conf.ConfigurationEntry;
import com.alipay.sofa.jraft.conf.ConfigurationManager;
import com.alipay.sofa.jraft.entity.EnumOutter.EntryType;
import com.alipay.sofa.jraft.entity.LogEntry;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.entity.codec.v2.LogEntryV2CodecFactory;
import com.alipay.sofa.jraft.error.LogEntryCorruptedException;
import com.alipay.sofa.jraft.option.LogStorageOptions;
import com.alipay.sofa.jraft.option.RaftOptions;
import com.alipay.sofa.jraft.storage.snapshot.Snapshot;
import com.alipay.sofa.jraft.storage.snapshot.local.LocalSnapshotMetaTable;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.error.Reasons;
import io.distfs.shared.id.ClusterId;
import io.distfs.shared.id.ServerId;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** What a member that does not run has in its folder: its log and its last snapshot. */
public final class StoppedMember implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(StoppedMember.class);

  private final RaftFolder folder;
  private final LogStore log;
  private final ConfigurationEntry lastInLog;

  private StoppedMember(RaftFolder folder, LogStore log, ConfigurationEntry lastInLog) {
    this.folder = folder;
    this.log = log;
    this.lastInLog = lastInLog;
  }

  /**
   * Opens the folder of a member, or returns null if its log is gone.
   *
   * @throws FsException EIO if the log cannot be read
   */
  public static @Nullable StoppedMember open(Path root) {
    RaftFolder folder = new RaftFolder(root);
    try {
      if (!folder.hasLog()) {
        return null;
      }
      folder.create(); // takes over the log of an earlier version
      LogStore log = new LogStore(folder.log(), true);
      LogStorageOptions options = new LogStorageOptions();
      options.setConfigurationManager(new ConfigurationManager());
      options.setLogEntryCodecFactory(LogEntryV2CodecFactory.getInstance());
      try {
        log.load(options);
      } catch (FsException | LogEntryCorruptedException e) {
        log.shutdown();
        throw new FsException(
            Errno.EIO,
            "the Raft log %s cannot be read (%s); to continue without its changes, move %s away"
                .formatted(folder.log(), Reasons.of(e), root),
            e);
      }
      return new StoppedMember(
          folder, log, options.getConfigurationManager().getLastConfiguration());
    } catch (IOException e) {
      throw new FsException(Errno.EIO, "Raft directory " + root + ": " + e, e);
    }
  }

  /**
   * The voters at the end of the log. A quorum needs a majority of each set: there are two during a
   * change, and none before the first election or if they cannot be read.
   */
  public List<Set<ServerId>> voters(ClusterId cluster) {
    Stream<List<PeerId>> halves =
        lastInLog.isEmpty()
            ? votersInSnapshot()
            : Stream.of(lastInLog.getConf().getPeers(), lastInLog.getOldConf().getPeers());
    return halves.filter(peers -> !peers.isEmpty()).map(new PeerNames(cluster)::servers).toList();
  }

  private Stream<List<PeerId>> votersInSnapshot() {
    try {
      Path snapshot = newestSnapshot();
      LocalSnapshotMetaTable table = new LocalSnapshotMetaTable(new RaftOptions());
      if (snapshot == null
          || !table.loadFromFile(snapshot.resolve(Snapshot.JRAFT_SNAPSHOT_META_FILE).toString())) {
        return Stream.empty();
      }
      return Stream.of(table.getMeta().getPeersList(), table.getMeta().getOldPeersList())
          .map(names -> names.stream().map(PeerId::parsePeer).toList());
    } catch (IOException | RuntimeException e) { // a recovery may not need this snapshot at all
      LOG.warn(
          "the voters cannot be read from the snapshot in {}: {}", folder.snapshot(), e.toString());
      return Stream.empty();
    }
  }

  /** How far its log goes. */
  public End end() {
    long last = log.getLastLogIndex();
    LogEntry newest = last == 0 ? null : log.getEntry(last);
    ByteBuffer change = null;
    for (long index = last; index >= log.getFirstLogIndex() && change == null; index--) {
      change = change(index);
    }
    return new End(last, newest == null ? 0 : newest.getId().getTerm(), change);
  }

  /**
   * How far a log goes. Of two the one with the greater term is newer, then that with the greater
   * index.
   *
   * @param lastChange the last entry that changes the state; null where there is none in the log
   */
  public record End(long index, long term, @Nullable ByteBuffer lastChange) {}

  /**
   * Applies all entries that a state lacks, also those that no majority may have had: nobody is
   * left who could say that they do not count.
   *
   * @throws FsException EIO if some cannot be read, or are not in the log any more
   */
  public void replay(ReplicatedState state) {
    try {
      Path snapshot = newestSnapshot();
      if (snapshot != null
          && folder.snapshotIndex() > state.appliedIndex()) { // copied, and not loaded
        state.loadSnapshot(snapshot.resolve(StateAdapter.STATE_FOLDER));
      }
    } catch (IOException e) {
      throw new FsException(
          Errno.EIO, "reading the snapshot in " + folder.snapshot() + ": " + e, e);
    }
    long from = state.appliedIndex() + 1;
    if (log.getFirstLogIndex() > from) {
      throw new FsException(
          Errno.EIO,
          "the metadata is at entry %d, and the log %s begins at %d"
              .formatted(from - 1, folder.log(), log.getFirstLogIndex()));
    }
    for (long index = from; index <= log.getLastLogIndex(); index++) {
      ByteBuffer change = change(index);
      if (change != null) {
        Object _ = state.apply(index, change);
      }
    }
  }

  private @Nullable ByteBuffer change(long index) {
    try {
      LogEntry entry = log.getEntry(index);
      return entry == null || entry.getType() != EntryType.ENTRY_TYPE_DATA
          ? null
          : entry.getData().asReadOnlyBuffer().order(ByteOrder.LITTLE_ENDIAN);
    } catch (LogEntryCorruptedException e) {
      throw new FsException(Errno.EIO, Reasons.of(e), e);
    }
  }

  private @Nullable Path newestSnapshot() throws IOException {
    long index = folder.snapshotIndex();
    return index == 0 ? null : folder.snapshot(index);
  }

  /** The index of the first entry in its log. */
  long logStart() {
    return log.getFirstLogIndex();
  }

  @Override
  public void close() {
    log.shutdown();
  }
}
