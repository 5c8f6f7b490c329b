package io.distfs.client.vfs;

import io.distfs.client.journal.StateRecord;
import io.distfs.client.loss.LossLedger;
import io.distfs.client.loss.LossWatch;
import io.distfs.client.meta.HeldInodes;
import io.distfs.shared.id.InodeId;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * How often each folder is open here. One that is removed meanwhile keeps its attributes until its
 * last close, as a file does. As many as the front end holds open; thread-safe.
 */
final class OpenFolders implements HeldInodes {
  private final LossLedger ledger;
  private final ConcurrentHashMap<InodeId, Open> opens = new ConcurrentHashMap<>();

  private record Open(int count, LossWatch watch) {
    @Nullable Open closed() {
      if (count > 1) {
        return plus(-1);
      }
      watch.end();
      return null;
    }

    Open plus(int more) {
      return new Open(count + more, watch);
    }
  }

  OpenFolders(LossLedger ledger) {
    this.ledger = ledger;
  }

  @Override
  public boolean holds(InodeId inode) {
    return opens.containsKey(inode);
  }

  void open(InodeId inode) {
    open(inode, watch -> watch.recordAs(inode, 0));
  }

  private void open(InodeId inode, Consumer<LossWatch> first) {
    Open _ =
        opens.compute(
            inode,
            (_, open) -> {
              if (open != null) {
                return open.plus(1);
              }
              LossWatch watch = ledger.watchMount();
              first.accept(watch);
              return new Open(1, watch);
            });
  }

  /** Registers a predecessor's open. */
  void reopen(StateRecord.LossCursor left) {
    open(left.inode(), watch -> watch.inherit(left));
  }

  /** Throws what an fsync has to report. All opens of a directory share one cursor. */
  void reportToFsync(InodeId inode) {
    Open open = opens.get(inode);
    ledger.reportToDirectoryFsync(inode, open == null ? ledger.watchMount() : open.watch);
  }

  /** Ends an open; true if it was the last. */
  boolean close(InodeId inode) {
    return opens.computeIfPresent(inode, (_, open) -> open.closed()) == null;
  }
}
