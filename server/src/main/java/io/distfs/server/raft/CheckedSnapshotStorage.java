package io.distfs.server.raft;

import com.alipay.sofa.jraft.error.RaftError;
import com.alipay.sofa.jraft.option.RaftOptions;
import com.alipay.sofa.jraft.option.SnapshotCopierOptions;
import com.alipay.sofa.jraft.storage.snapshot.Snapshot;
import com.alipay.sofa.jraft.storage.snapshot.SnapshotCopier;
import com.alipay.sofa.jraft.storage.snapshot.SnapshotReader;
import com.alipay.sofa.jraft.storage.snapshot.SnapshotWriter;
import com.alipay.sofa.jraft.storage.snapshot.local.LocalSnapshotStorage;
import com.alipay.sofa.jraft.storage.snapshot.local.LocalSnapshotWriter;
import com.alipay.sofa.jraft.util.Endpoint;
import io.distfs.shared.error.FsException;
import io.distfs.shared.error.Reasons;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * JRaft's directory of snapshots, which receives the leader's by a {@link SnapshotDownload}.
 * Thread-safe.
 *
 * <p>JRaft's own copier starts from zero after an interruption, verifies nothing, and stops this
 * server when the leader cannot read a file.
 */
final class CheckedSnapshotStorage extends LocalSnapshotStorage {
  private static final Logger LOG = LoggerFactory.getLogger(CheckedSnapshotStorage.class);

  /** JRaft's usual place for a snapshot that is not whole yet, and its name for that place. */
  private static final String DRAFT_BESIDE = "";

  private static final String DRAFT = "temp";

  /** The leader would otherwise offer a snapshot that keeps failing ten times a second. */
  private static final long RETRY_MILLIS = 1000;

  private final Path folder;
  private final RaftOptions options;
  private final SnapshotDownload download;

  CheckedSnapshotStorage(Path folder, RaftOptions options, ReplicatedState state) {
    super(folder.toString(), DRAFT_BESIDE, options);
    download = new SnapshotDownload(folder.resolve(DRAFT), state::verifySnapshot);
    this.folder = folder;
    this.options = options;
  }

  /** {@inheritDoc} Its listing gets a checksum. */
  @Override
  public @Nullable SnapshotWriter create(boolean fromEmpty) {
    SnapshotWriter plain = super.create(fromEmpty);
    if (plain == null) {
      return null;
    }
    Path draft = Path.of(plain.getPath());
    LocalSnapshotWriter writer =
        new LocalSnapshotWriter(plain.getPath(), this, options) {
          @Override
          public boolean sync() throws IOException {
            if (!super.sync()) {
              return false;
            }
            try {
              MessageFile.write(
                  draft.resolve(SnapshotListing.FILE), SnapshotListing.read(draft).message());
              return true;
            } catch (FsException e) {
              throw new IOException(e.detail(), e);
            }
          }
        };
    return writer.init(null) ? writer : null;
  }

  /**
   * {@inheritDoc} Null if its listing is damaged: JRaft's reader throws on that, or allocates
   * whatever a length says.
   */
  @Override
  public @Nullable SnapshotReader open() {
    while (true) {
      long index = getLastSnapshotIndex();
      if (index == 0 || hasReadableListing(index)) {
        return super.open();
      }
      if (index == getLastSnapshotIndex()) { // else a newer snapshot has just deleted it
        return null;
      }
    }
  }

  private boolean hasReadableListing(long index) {
    try {
      return SnapshotListing.read(folder.resolve(Snapshot.JRAFT_SNAPSHOT_PREFIX + index))
          .isPlausible(index);
    } catch (FsException e) {
      LOG.warn("cannot open the snapshot of entry {}: {}", index, e.detail());
      return false;
    }
  }

  /**
   * {@inheritDoc} JRaft runs one copy at a time.
   *
   * @param uri {@code remote://server-3:1/READER}
   */
  @Override
  public SnapshotCopier startToCopyFrom(String uri, SnapshotCopierOptions copierOptions) {
    Copier copier = new Copier(URI.create(uri), (EngineOptions) copierOptions.getNodeOptions());
    copier.start();
    return copier;
  }

  private final class Copier extends SnapshotCopier {
    private final URI uri;
    private final EngineOptions engine;
    private final Thread thread =
        Thread.ofPlatform().daemon().name("distfs-snapshot-download").unstarted(this::run);
    private final CountDownLatch cancelled = new CountDownLatch(1);
    private volatile @Nullable SnapshotReader reader;

    Copier(URI uri, EngineOptions engine) {
      this.uri = uri;
      this.engine = engine;
    }

    private void run() {
      try {
        long _ =
            download.from(
                new RemoteSnapshot(
                    engine.transport(),
                    engine.address(new Endpoint(uri.getHost(), uri.getPort())),
                    Long.parseLong(uri.getPath().substring(1)),
                    () -> cancelled.getCount() == 0));
        SnapshotWriter writer = create(false); // takes the draft as it is
        if (writer == null) {
          throw new IOException("JRaft cannot open the downloaded snapshot");
        }
        writer.close(); // the commit: the draft becomes the newest snapshot
        reader = open();
      } catch (IOException | RuntimeException e) { // the top of this thread
        LOG.warn("the leader's snapshot has not arrived yet: {}", Reasons.of(e));
        setError(RaftError.EAGAIN, "%s", Reasons.of(e)); // for EIO, JRaft would stop this server
        pause();
      }
    }

    private void pause() {
      try {
        boolean _ = cancelled.await(RETRY_MILLIS, TimeUnit.MILLISECONDS);
      } catch (InterruptedException _) {
        Thread.currentThread().interrupt();
      }
    }

    @Override
    public void start() {
      thread.start();
    }

    @Override
    public void cancel() {
      cancelled.countDown();
    }

    @Override
    public void join() throws InterruptedException {
      thread.join();
    }

    @Override
    public @Nullable SnapshotReader getReader() {
      return reader;
    }

    /** JRaft closes a copier only after it has ended. */
    @Override
    public void close() {
      cancel();
    }
  }
}
