package io.distfs.client.file;

import io.distfs.client.loss.LossLedger;
import io.distfs.client.loss.WriteErrors;
import io.distfs.shared.fs.Attributes;
import io.distfs.shared.fs.FileType;
import io.distfs.shared.id.InodeId;
import java.util.Collection;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/**
 * The regular files in use on this client, each with the number of its opens. Thread-safe.
 *
 * <p>An open registers here before it asks the server; what it then learns decides whether it may
 * stay: an inode without a name may be opened again only while somebody here has held it all the
 * time since it was known to have one.
 */
final class OpenInodes {
  private final ConcurrentHashMap<InodeId, Held> held = new ConcurrentHashMap<>();
  private final BiFunction<InodeId, WriteErrors, OpenInode> make;
  private final LossLedger ledger;
  private final ClosedFiles closed = new ClosedFiles();
  private final AtomicLong looks = new AtomicLong();

  /**
   * @param wasLive whether it had a link outside the trash at one of these opens
   */
  private record Held(OpenInode file, int opens, boolean validated, boolean wasLive) {}

  OpenInodes(BiFunction<InodeId, WriteErrors, OpenInode> make, LossLedger ledger) {
    this.make = make;
    this.ledger = ledger;
  }

  boolean holds(InodeId inode) {
    looks.incrementAndGet();
    return held.containsKey(inode);
  }

  /** Grows before a removed file is given up as not being held. */
  long looks() {
    return looks.get();
  }

  /** Registers an open. */
  OpenInode acquire(InodeId inode) {
    Held now =
        held.compute(
            inode,
            (id, before) ->
                before == null
                    ? new Held(again(id), 1, false, false)
                    : new Held(before.file, before.opens + 1, before.validated, before.wasLive));
    return now.file;
  }

  private OpenInode again(InodeId inode) {
    OpenInode known = closed.take(inode);
    return known == null ? make.apply(inode, ledger.acquireErrors(inode)) : known;
  }

  /**
   * The server answered about a registered inode; false if it has no name any more and was not held
   * before, so that the open is to be refused.
   */
  boolean validate(InodeId inode, int nlink) {
    return validate(inode, nlink, nlink);
  }

  /** As {@link #validate(InodeId, int)}, where some of the links may lie in the trash. */
  boolean validate(InodeId inode, int nlink, int liveLinks) {
    Held now =
        held.computeIfPresent(
            inode,
            (_, before) ->
                new Held(
                    before.file,
                    before.opens,
                    before.validated || nlink > 0,
                    before.wasLive || liveLinks > 0));
    return now != null && now.validated;
  }

  /** Whether it has been open here since it had a link outside the trash. */
  boolean wasLive(InodeId inode) {
    Held found = held.get(inode);
    return found != null && found.wasLive;
  }

  /** Ends an open; true if it was the last. */
  boolean release(InodeId inode) {
    return held.computeIfPresent(
            inode,
            (id, before) -> {
              if (before.opens > 1) {
                return new Held(before.file, before.opens - 1, before.validated, before.wasLive);
              }
              ledger.releaseErrors(id, before.file.errors());
              closed.add(before.file);
              return null;
            })
        == null;
  }

  /** The file was emptied: what was lost before is no loss any more. */
  void forgive(InodeId inode) {
    OpenInode file = find(inode);
    if (file != null) {
      file.errors().forgive();
    } else {
      ledger.clearErrors(inode);
    }
  }

  /** The file if it is in use, else null. */
  @Nullable OpenInode find(InodeId inode) {
    Held found = held.get(inode);
    return found == null ? null : found.file;
  }

  /** Attributes with the file's uncommitted writes counted in. */
  Attributes merged(Attributes attributes) {
    OpenInode file = attributes.type() == FileType.REGULAR ? find(attributes.inode()) : null;
    return file == null ? attributes : file.content().merged(attributes);
  }

  /** Whether the whole map of an open or recently closed file is cached. */
  boolean isMapped(InodeId inode) {
    OpenInode open = find(inode);
    OpenInode file = open != null ? open : closed.peek(inode);
    return file != null && file.isMapped();
  }

  /** All files in use. */
  Collection<OpenInode> all() {
    return held.values().stream().map(Held::file).toList();
  }
}
