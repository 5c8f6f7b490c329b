package io.distfs.client.file;

import io.distfs.client.call.Waiting;
import io.distfs.client.content.FileContent;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.fs.AttributeChange;
import io.distfs.shared.fs.Attributes;
import io.distfs.shared.fs.Credentials;
import io.distfs.shared.fs.FileType;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.message.Answer;
import io.distfs.shared.message.Mutation;
import io.distfs.shared.message.Query;
import io.distfs.shared.runtime.Scheduler;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * How regular files come into use on this client, and out of it. Thread-safe; blocks its callers.
 */
public final class OpenFiles {
  private static final long MOMENT_MILLIS = 1_000;

  /** Each has a block under way. An archive brings dozens in the time that one takes. */
  private static final int CLOSING_MAX = 128;

  private final FileParts parts;
  private final OpenInodes inodes;
  private final FileChanges changes;

  /** Descriptors that are closed, and count as open until their files are flushed. */
  private final AtomicInteger closing = new AtomicInteger();

  OpenFiles(FileParts parts, OpenInodes inodes, FileChanges changes) {
    this.parts = parts;
    this.inodes = inodes;
    this.changes = changes;
  }

  /**
   * Opens a file with one question to the server, or with none where the attributes may be believed
   * for this open; then servers are asked when it is read. ESTALE if it has no name any more;
   * EISDIR.
   *
   * @param writes who does needs to know where the bytes lie
   * @param believed gives the attributes, or null; asked when the file is registered, so that none
   *     from before its removal count
   */
  public OpenDescriptor open(
      InodeId inode, boolean writes, Supplier<@Nullable Attributes> believed) {
    OpenInode file = inodes.acquire(inode);
    try {
      Attributes known = believed.get();
      if (known != null && (!writes || file.isMapped())) {
        file.content().told(content -> content.learned(known));
        return described(file, known);
      }
      return asked(file);
    } catch (RuntimeException | Error e) {
      letGo(inode);
      throw e;
    }
  }

  private OpenDescriptor asked(OpenInode file) {
    long asked = parts.clock().nanos();
    return opened(file, file.askAttributes(0, Long.MAX_VALUE), asked);
  }

  /** Opens a file that has no name any more, but is referred to here; ESTALE if it is not kept. */
  public OpenDescriptor openNameless(InodeId inode, boolean truncates, Credentials credentials) {
    OpenInode file = inodes.acquire(inode);
    try {
      if (!parts.metadata().keeps(inode)) {
        throw new FsException(Errno.ESTALE, "inode " + inode + " is unlinked and no longer held");
      }
      boolean _ = inodes.validate(inode, 1); // as one that was open all the time
      if (truncates) { // needs no close barrier: a crash leaves no file that has no name
        AttributeChange empty = AttributeChange.ofSize(0);
        Attributes _ = changes.setAttributes(inode, file, empty, credentials);
      }
      return asked(file);
    } catch (RuntimeException | Error e) {
      letGo(inode);
      throw e;
    }
  }

  /**
   * Opens a file and truncates it, with one command to the server.
   *
   * @param writes whether a close(2) follows that can wait for the commit
   * @param prepare runs once closed files are ordered
   */
  public OpenDescriptor openTruncated(
      InodeId inode, boolean writes, Credentials credentials, Runnable prepare) {
    AttributeChange empty = AttributeChange.ofSize(0);
    changes.admit(new Mutation.SetAttributes(inode, empty.requiringName(), credentials), prepare);
    OpenInode file = inodes.acquire(inode);
    try {
      AttributeChange change = byName(file, empty);
      Attributes attributes =
          writes
              ? changes.truncateForWriting(file, change, credentials)
              : changes.setAttributes(inode, file, change, credentials);
      return described(file, attributes);
    } catch (RuntimeException | Error e) {
      letGo(inode);
      throw e;
    }
  }

  /** Registers a file about to be made; ends with {@link #made} or {@link #letGo}. */
  public void reserve(InodeId inode) {
    OpenInode _ = inodes.acquire(inode);
  }

  /** A reserved file was made: it is open and empty, nothing needs to be asked. */
  public OpenDescriptor made(Attributes attributes) {
    OpenInode file = Objects.requireNonNull(inodes.find(attributes.inode()), "file not reserved");
    file.empty(attributes);
    // Held since before it was made: it may be opened, and opened again, without ever a name.
    boolean _ = inodes.validate(file.inode(), 1);
    return described(file, attributes);
  }

  /** As {@link #made(Attributes)}; the directory's settings apply to it. */
  public OpenDescriptor made(Attributes attributes, InodeId directory) {
    OpenDescriptor descriptor = made(attributes);
    descriptor.foundIn(directory);
    descriptor.file().content().created(new FileContent.Origin(directory, parts.clock().nanos()));
    return descriptor;
  }

  /**
   * Internal: attributes with the link count that programs see. Links in the trash do not count,
   * unless the file has no others and was not left open here when it lost the last.
   */
  public Attributes withVisibleLinks(Attributes told) {
    if (told.trashedLinks() == 0) {
      return told;
    }
    boolean isInTrash = told.liveLinks() == 0 && !inodes.wasLive(told.inode());
    return told.withLinks(isInTrash ? told.nlink() : told.liveLinks());
  }

  /** To be read before the lookup of what is then {@linkplain #holdForAMoment held}. */
  public long stamp() {
    return inodes.looks();
  }

  /**
   * Counts a file as open for a moment, though nobody has it open: somebody is about to. ESTALE if
   * it may have been given up.
   *
   * @param stamp from before the lookup that found it
   */
  public void holdForAMoment(InodeId inode, long stamp) {
    OpenInode _ = inodes.acquire(inode);
    try {
      // Under leases it had a name during the lookup. Another question would come too late where
      // somebody replaces it at the speed of memory.
      boolean isKept = parts.behind().leases().areRequired() && stamp == stamp();
      if (!inodes.validate(inode, isKept ? 1 : askLinks(inode))) {
        throw new FsException(Errno.ESTALE, "inode " + inode + " is unlinked");
      }
    } finally {
      Scheduler.current()
          .delayedExecutor(Duration.ofMillis(MOMENT_MILLIS), parts.background())
          .execute(() -> letGo(inode));
    }
  }

  private int askLinks(InodeId inode) {
    return parts.metadata().query(new Query.GetAttributes(inode)) instanceof Answer.Node node
        ? node.attributes().nlink()
        : 0;
  }

  /** Ends a registration or an open through which nothing was written. */
  public void letGo(InodeId inode) {
    OpenInode file = inodes.find(inode);
    end(inode);
    if (file != null && file.content().dirtyBytes() > 0) {
      parts.background().execute(() -> flushForgotten(file)); // of an open that has ended before
    }
  }

  private void end(InodeId inode) {
    if (inodes.release(inode)) {
      parts.metadata().released(inode);
    }
  }

  /** The last use of a descriptor: flushes; what fails is named in the log. */
  public void release(OpenDescriptor descriptor) {
    OpenInode file = descriptor.file();
    if (!parts.outlastsOutages()) {
      file.emptyBuffer();
      end(descriptor);
      return;
    }
    file.flushSoon();
    if (!file.isBuffered()) {
      end(descriptor);
      return;
    }
    closing.incrementAndGet();
    parts
        .background()
        .execute(
            () -> {
              awaitEmpty(file);
              closing.decrementAndGet();
              end(descriptor);
            });
  }

  /** Whether one more file may be closed before its blocks are on the servers. */
  boolean mayCloseAhead() {
    return closing.get() < CLOSING_MAX;
  }

  /** For as long as it takes: no caller waits for this. */
  private static void awaitEmpty(OpenInode file) {
    Waiting.until(file.content().flushed());
    file.content().reservations().finish();
  }

  private void end(OpenDescriptor descriptor) {
    OpenInode file = descriptor.file();
    descriptor.errors().release(file.rescue()::wasUsed);
    end(file.inode());
    flushForgotten(file);
  }

  /**
   * Flushes what a write left in a file that was closed meanwhile: a caller that is killed does not
   * wait for its write, and nobody else will.
   */
  void flushForgotten(OpenInode file) {
    if (inodes.find(file.inode()) != file && file.content().dirtyBytes() > 0) {
      file.flushSoon();
      awaitEmpty(file);
      parts.ledger().addUnreported(file.inode(), file.errors());
      parts.ledger().releaseErrors(file.inode(), file.errors()); // also those since its last use
    }
  }

  /**
   * A name may lead elsewhere by now: then what others have open must not be cut. A file known to
   * have none was reached through a descriptor, by way of /proc.
   */
  static AttributeChange byName(@Nullable OpenInode file, AttributeChange change) {
    Attributes known = file == null ? null : file.known();
    boolean isUnlinked = known != null && known.nlink() == 0;
    return change.size() == null || isUnlinked ? change : change.requiringName();
  }

  private OpenDescriptor opened(OpenInode file, Attributes attributes, long askedNanos) {
    OpenDescriptor descriptor = described(file, attributes);
    parts.attributes().learned(attributes, askedNanos);
    return descriptor;
  }

  private OpenDescriptor described(OpenInode file, Attributes attributes) {
    if (attributes.type() != FileType.REGULAR) {
      throw new FsException(
          attributes.type() == FileType.DIRECTORY ? Errno.EISDIR : Errno.EINVAL,
          "inode " + attributes.inode() + " is a " + attributes.type());
    }
    if (!inodes.validate(file.inode(), attributes.nlink(), attributes.liveLinks())) {
      throw new FsException(Errno.ESTALE, "inode " + file.inode() + " is unlinked");
    }
    return new OpenDescriptor(file, parts);
  }

  /** Whether an inode is open here, and so must be kept after its last unlink. */
  public boolean holds(InodeId inode) {
    return inodes.holds(inode);
  }

  /** All files that are open here, or about to be. */
  public List<InodeId> inUse() {
    return inodes.all().stream().map(OpenInode::inode).toList();
  }

  /** Whether a file is among those {@link #inUse}. */
  public boolean isInUse(InodeId inode) {
    return inodes.find(inode) != null;
  }
}
