package io.distfs.server.raft;

import com.alipay.sofa.jraft.core.DefaultJRaftServiceFactory;
import com.alipay.sofa.jraft.option.NodeOptions;
import com.alipay.sofa.jraft.option.RaftOptions;
import com.alipay.sofa.jraft.storage.RaftMetaStorage;
import com.alipay.sofa.jraft.storage.SnapshotStorage;
import io.distfs.server.wal.WriteAheadLog;
import io.distfs.shared.error.FsException;
import java.nio.file.Path;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Gives JRaft log and snapshots of ours; everything else is its own. Thread-safe. */
final class LogStoreFactory extends DefaultJRaftServiceFactory {
  private final LogDisk disk;
  private final Consumer<FsException> onDamage;
  private final OwnSnapshots snapshots;
  private volatile @Nullable LogStore made;

  /**
   * @param onDamage told when the log cannot be read
   */
  LogStoreFactory(LogDisk disk, Consumer<FsException> onDamage, OwnSnapshots snapshots) {
    this.snapshots = snapshots;
    this.disk = disk;
    this.onDamage = onDamage;
  }

  @Override
  public LogStore createLogStorage(String folder, RaftOptions options) {
    LogStore log = new RecentLogStorage(Path.of(folder), options, disk);
    log.onDamage(onDamage);
    WriteAheadLog _ =
        log.openFiles(); // JRaft never finishes closing after its own attempt has failed
    made = log;
    return log;
  }

  /** The log that JRaft has asked for. */
  LogStore log() {
    return Objects.requireNonNull(made);
  }

  @Override
  public SnapshotStorage createSnapshotStorage(NodeOptions options) {
    return snapshots.createStorage(options);
  }

  @Override
  public RaftMetaStorage createRaftMetaStorage(String directory, RaftOptions options) {
    return new VoteStore(Path.of(directory));
  }
}
