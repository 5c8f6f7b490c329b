package io.distfs.client.rescue;

import io.distfs.client.behind.Foreseen;
import io.distfs.client.call.Waiting;
import io.distfs.client.journal.StateRecord;
import io.distfs.client.loss.LossLedger;
import io.distfs.client.meta.MetaSession;
import io.distfs.shared.error.FsException;
import io.distfs.shared.error.Reasons;
import io.distfs.shared.fs.ByteRange;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.libc.Accounts;
import io.distfs.shared.message.Answer;
import io.distfs.shared.message.Footprint;
import io.distfs.shared.message.Query;
import io.distfs.shared.transport.Payload;
import java.io.IOException;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Handles acknowledged changes that cannot be delivered: records them in the {@link LossLedger},
 * logs paths and byte counts, and saves the content on this machine. Thread-safe.
 */
public final class Rescue {
  private static final Logger LOG = LoggerFactory.getLogger(Rescue.class);

  /** Lines logged per loss; the manifest has all. */
  private static final int LINES_MAX = 1000;

  private final List<Path> directories;
  private final DeliveryQueue deliverable = new DeliveryQueue();
  private final String mount;
  private final Executor background;
  private final LossLedger ledger;
  private final LossLookup lookup;
  private final RetainedBlocks blocks = new RetainedBlocks();
  private final Queue<Unsent> unsent = new ConcurrentLinkedQueue<>();
  private volatile boolean isByOwner = Accounts.own() == Accounts.ROOT;
  private volatile CompletableFuture<Void> saved = CompletableFuture.completedFuture(null);

  /**
   * Content that had not reached the write-behind queue.
   *
   * @param size of the file as its writer saw it
   * @param fences false if the next change fails already, with a more precise error
   * @param base null unless it may be delivered later
   * @param owner of the file; if null, the servers are asked
   */
  public record Unsent(
      InodeId inode,
      long size,
      List<ByteRange> places,
      Payload data,
      boolean fences,
      SavedContent.@Nullable Base base,
      @Nullable Integer owner) {
    /** Of an unknown owner. */
    public Unsent(
        InodeId inode,
        long size,
        List<ByteRange> places,
        Payload data,
        boolean fences,
        SavedContent.@Nullable Base base) {
      this(inode, size, places, data, fences, base, null);
    }
  }

  /**
   * Nothing is written before the first loss.
   *
   * @param directories tried in order; with none, losses are only reported
   * @param mount host and mount point, for the manifest
   * @param servers asked in the background for unknown paths and owners
   */
  public Rescue(
      List<Path> directories,
      String mount,
      Executor background,
      LossLedger ledger,
      Function<Query, Answer> servers) {
    this.lookup = new LossLookup(servers, background);
    this.ledger = ledger;
    this.directories = List.copyOf(directories);
    this.mount = mount;
    this.background = background;
  }

  /** For a mount that other users cannot enter: they do not get their files from root either. */
  public void keepFromOwners() {
    isByOwner = false;
  }

  /** The content of the blocks that queued writes reference. */
  public RetainedBlocks blocks() {
    return blocks;
  }

  /**
   * Takes over content for the next {@link #report}, and holds its file's dirty mark until then.
   * Does not block.
   */
  public void add(Unsent content, StateRecord.Dirty mark) {
    ledger.mark(mark);
    unsent.add(content);
  }

  /** Whether there is a directory to save content in, as on every mount. */
  public boolean canSave() {
    return !directories.isEmpty();
  }

  /** Whether content waits for a report. */
  public boolean hasUnsent() {
    return !unsent.isEmpty();
  }

  /**
   * Fences and lists a loss, and starts to save it. One caller at a time.
   *
   * @param changes of the write-behind queue, in order; they precede all {@link Unsent} content
   * @param names the last known directory entry of each inode; ancestors may be missing
   */
  public void report(List<Foreseen> changes, Map<InodeId, Footprint.Entry> names) {
    List<InodeId> marked = new ArrayList<>();
    Loss loss = new Loss(names);
    changes.forEach(change -> loss.add(change, blocks));
    for (Unsent next = unsent.poll(); next != null; next = unsent.poll()) {
      loss.content(next.inode).add(next.places, next.data);
      loss.content(next.inode).extendTo(next.size);
      loss.content(next.inode).basedOn(next.base);
      if (next.owner != null) {
        loss.ownedBy(next.inode, next.owner);
      }
      marked.add(next.inode);
      if (next.fences) {
        loss.touch(next.inode);
      }
    }
    ledger.fence(loss.affected());
    List<String> lines = lines(loss);
    CompletableFuture<Void> earlier = saved;
    saved =
        earlier
            .thenRunAsync(() -> save(loss), background)
            .exceptionally(
                failure -> {
                  LOG.error("the rescue of unsent content failed", failure);
                  return null;
                });
    ledger.addUnsaved(lines);
    marked.forEach(ledger::unmark);
  }

  private static List<String> lines(Loss loss) {
    List<String> changes = loss.changes();
    LOG.error(
        "{} acknowledged bytes in {} files and {} other changes may not have reached the servers",
        loss.bytes(),
        loss.files().size(),
        changes.size());
    return Stream.concat(
            loss.files().stream()
                .map(file -> loss.path(file) + ": " + loss.content(file).bytes() + " bytes"),
            changes.stream())
        .limit(LINES_MAX)
        .map(what -> what + " not saved")
        .toList();
  }

  private void save(Loss loss) {
    try (loss) {
      if (canSave()) {
        lookup.complete(loss);
      }
      for (Path directory : directories) {
        if (RescueDirectory.save(directory, mount, loss, isByOwner, deliverable::offer)) {
          return;
        }
      }
    }
  }

  /** See {@link DeliveryQueue#inherit}. */
  public void inherit(MetaSession session, Set<InodeId> lost) {
    for (Path parent : directories) {
      for (Path directory : RescueDirectory.listOwn(parent)) {
        try {
          deliverable.inherit(directory, session, lost);
        } catch (IOException | DirectoryIteratorException | FsException e) {
          LOG.warn("the files in {} may not be completed: {}", directory, Reasons.of(e));
        }
      }
    }
  }

  /** Saved content that waits for delivery. */
  public DeliveryQueue deliverable() {
    return deliverable;
  }

  /** Internal: whether no content waits to be saved. */
  public boolean isIdle() {
    return unsent.isEmpty() && saved.isDone();
  }

  /** Returns when every loss reported so far is saved, or could not be. */
  public void awaitSaved() {
    Waiting.until(saved);
  }
}
