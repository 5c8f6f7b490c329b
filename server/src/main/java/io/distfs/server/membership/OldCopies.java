package io.distfs.server.membership;

import io.distfs.server.cluster.DataFolder;
import io.distfs.server.metadata.MetadataState;
import io.distfs.shared.error.FsException;
import io.distfs.shared.id.ServerId;
import io.distfs.shared.message.Introduction;
import io.distfs.shared.message.Introduction.Log;
import io.distfs.shared.transport.Greeting;
import io.distfs.shared.transport.PeerRpc;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Knows a data folder that is an older copy, such as a restored image of its disk, by a log that
 * ends before what the state remembers of it. Such a server has forgotten how it voted and what it
 * helped to keep: it stops until its metadata is rebuilt, and nobody talks to it. Thread-safe.
 */
public final class OldCopies implements PeerRpc.Company {
  private static final long NOT_READ = -1;

  private final DataFolder folder;
  private final MetadataState state;
  private final Consumer<Throwable> onFailure;
  private volatile long endAtStart = NOT_READ;

  /**
   * For the server of a folder.
   *
   * @param onFailure told when the folder has ended: the process should, too
   */
  public OldCopies(DataFolder folder, MetadataState state, Consumer<Throwable> onFailure) {
    this.folder = folder;
    this.state = state;
    this.onFailure = onFailure;
  }

  /** The log has been read, and went up to this entry. */
  public void logRead(long end) {
    endAtStart = end;
  }

  /** Up to which entry this server has the log, at the least. */
  long logEnd() {
    return Math.max(endAtStart, state.appliedIndex());
  }

  /** Up to which entry another server had it, at the least. */
  long logEnd(@Nullable ServerId server) {
    return server == null ? 0 : state.logEnds().of(server);
  }

  @Override
  public @Nullable String refusal(Greeting server) {
    Introduction there = server.introduction();
    if (there == null || there.log() != Log.BEGUN) {
      return null;
    }
    if (there.logEndThere() > 0 && endAtStart == NOT_READ) {
      return "this server is still reading its log";
    }
    if (there.logEndThere() > logEnd()) {
      return end(there.logEndThere());
    }
    long known = logEnd(server.identity().server());
    return known > there.logEnd()
        ? ("its log ends at entry %d but had reached %d: its data directory is an older" + " copy")
            .formatted(there.logEnd(), known)
        : null;
  }

  private String end(long known) {
    FsException outdated = // first: the process may end as soon as the failure is told
        folder.endAsOutdated(
            "the log in %s ends at entry %d but had reached %d"
                .formatted(folder.layout().root().toAbsolutePath(), logEnd(), known));
    onFailure.accept(outdated);
    return outdated.detail();
  }
}
