package io.distfs.server.raft;

import com.alipay.sofa.jraft.entity.LocalStorageOutter.StablePBMeta;
import io.distfs.server.wal.WriteAheadLog;
import io.distfs.shared.error.FsException;
import io.distfs.shared.file.DirectoryTree;
import io.distfs.shared.file.DurableFile;
import io.distfs.shared.id.ClusterId;
import io.distfs.shared.id.ServerId;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.OptionalLong;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Gives a stopped member a peer's snapshot, in place of its own snapshot and state. For one thread.
 *
 * <p>A member whose log and vote are intact keeps both, and any snapshot that its log continues
 * will do. Otherwise it has forgotten promises, and needs a snapshot with an entry that the others
 * committed after it had stopped. That snapshot has every entry it acknowledged that can still
 * count. A candidate that it voted for lacks the new entry, and so can no longer win.
 */
public final class Reseeding {
  private static final Logger LOG = LoggerFactory.getLogger(Reseeding.class);

  private final RaftFolder folder;
  private final SnapshotDownload download;

  /** Replaces the state with the files of a directory, durably. */
  @FunctionalInterface
  public interface StateInstaller {
    void install(Path snapshotState) throws IOException;
  }

  /**
   * @param root the member's directory
   * @param contentCheck see {@link ReplicatedState#verifySnapshot}
   */
  public Reseeding(Path root, BiConsumer<Path, BooleanSupplier> contentCheck) {
    folder = new RaftFolder(root);
    download = new SnapshotDownload(folder.rebuild(), contentCheck);
  }

  /** As {@link SnapshotDownload#from}. The member may still be running. */
  public long download(RemoteSnapshot source) throws IOException {
    return download.from(source);
  }

  /** The oldest snapshot that the log continues; empty if the log or the vote is damaged. */
  public OptionalLong oldestUsable() {
    try (StoppedMember member = StoppedMember.open(folder.root())) {
      StablePBMeta _ = folder.readVote();
      return member == null ? OptionalLong.empty() : OptionalLong.of(member.logStart() - 1);
    } catch (FsException e) {
      LOG.debug("the log cannot be kept: {}", e.detail());
      return OptionalLong.empty();
    }
  }

  /**
   * Installs the complete download. After a crash at any step the member has either a usable log
   * and snapshot, or damage that leads here again.
   *
   * @param self which server the member is, of which cluster
   */
  public void install(ClusterId cluster, ServerId self, boolean keepsLog, StateInstaller state)
      throws IOException {
    SnapshotListing listing = SnapshotListing.read(folder.rebuild());
    // Its own name, so that it cannot vote a second time in that term.
    StablePBMeta vote =
        StablePBMeta.newBuilder()
            .setTerm(listing.term())
            .setVotedfor(new PeerNames(cluster).peer(self).toString())
            .build();
    folder.create();
    if (!keepsLog) {
      // Not deleted: beside an empty state, a missing vote would pass for a new member's.
      DurableFile.replace(folder.vote(), new byte[0]);
      DirectoryTree.delete(folder.log());
      try (WriteAheadLog log = WriteAheadLog.open(folder.log(), true)) {
        log.restart(listing.index() + 1);
      }
      DurableFile.force(folder.root());
    } else if (folder.readVote().getTerm() < listing.term()) {
      MessageFile.write(folder.vote(), vote);
    }
    state.install(folder.rebuild().resolve(StateAdapter.STATE_FOLDER));
    replaceSnapshots(listing.index());
    if (!keepsLog) {
      MessageFile.write(folder.vote(), vote); // the commit: the member can start
    }
  }

  private void replaceSnapshots(long index) throws IOException {
    DirectoryTree.delete(folder.snapshot());
    Files.createDirectory(folder.snapshot());
    Files.move(folder.rebuild(), folder.snapshot(index), StandardCopyOption.ATOMIC_MOVE);
    DurableFile.force(folder.snapshot());
    DurableFile.force(folder.root());
  }
}
