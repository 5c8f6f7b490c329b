package io.distfs.client.file;

import io.distfs.client.behind.WriteBehind;
import io.distfs.client.call.Waiting;
import io.distfs.client.clock.Deadline;
import io.distfs.client.content.CommittedContent;
import io.distfs.client.content.LateReservations;
import io.distfs.client.content.Ranges;
import io.distfs.client.lease.WriteLeases;
import io.distfs.client.meta.MetaSession;
import io.distfs.client.meta.MetadataClient;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.fs.AttributeChange;
import io.distfs.shared.fs.Attributes;
import io.distfs.shared.fs.ByteRange;
import io.distfs.shared.fs.Credentials;
import io.distfs.shared.fs.FileType;
import io.distfs.shared.fs.Timestamp;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.message.Footprint;
import io.distfs.shared.message.LeasedKeepAlive;
import io.distfs.shared.message.Mutation;
import io.distfs.shared.message.Result;
import java.util.List;
import java.util.concurrent.locks.Lock;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Changes of files that must keep their place among the writes: truncate, utimens, fallocate. Each
 * holds writers off, lets everything written before go first, and only then goes to the server; so
 * no late flush undoes it. Thread-safe; blocks its caller.
 */
final class FileChanges {
  private final FileParts parts;
  private final SpaceWait space;
  private final RoomGate room;
  private final ContentAhead ahead;
  private final CloseBarrier closed;

  FileChanges(FileParts parts, SpaceWait space, RoomGate room, CloseBarrier closed) {
    this.parts = parts;
    this.space = space;
    this.room = room;
    this.ahead = new ContentAhead(parts);
    this.closed = closed;
  }

  /**
   * Returns when a change of a file may begin; throws if it would build on lost data. Called
   * without locks.
   */
  void admit(Mutation mutation) {
    admit(mutation, () -> {});
  }

  /**
   * As {@link #admit(Mutation)}, with a step that may wait for the servers. An upload that fails
   * meanwhile must fail the change, so the step follows the barrier and precedes the fence.
   */
  void admit(Mutation mutation, Runnable prepare) {
    CloseOrder _ = closed.admit(mutation, _ -> null);
    prepare.run();
    parts.ledger().reportToChange(Footprint.of(mutation).inodes());
  }

  /** As {@link #admit(Mutation)} for a change of an inode that may have to be synchronous. */
  void admitSynchronous(InodeId inode) {
    closed.admitSynchronous();
    parts.ledger().reportToChange(List.of(inode));
  }

  /** ftruncate(2); the check as for {@link #inOrder}. */
  Attributes setThroughDescriptor(
      OpenInode file, AttributeChange change, Credentials credentials, Runnable check) {
    admit(new Mutation.SetAttributes(file.inode(), change, credentials));
    return inOrder(file, change, credentials, check, false);
  }

  /**
   * chmod, chown, truncate, utimens of an inode that may be in use. The caller admits the change
   * before it looks up the file, whose last use may end during that wait.
   *
   * @return the attributes after it, but for what is not committed
   */
  Attributes setAttributes(
      InodeId inode, @Nullable OpenInode file, AttributeChange change, Credentials credentials) {
    if (file == null) {
      return send(inode, null, change, credentials, FileChanges::always);
    }

    if (change.size() == null && change.mtime() == null && change.atime() == null) {
      file.awaitReservations(); // what was left for later comes before this
      return send(inode, file, change, credentials, FileChanges::always);
    }
    return inOrder(file, change, credentials, FileChanges::always, false);
  }

  /** As {@link #setAttributes} for O_TRUNC in an open for writing. */
  Attributes truncateForWriting(OpenInode file, AttributeChange change, Credentials credentials) {
    Attributes after = inOrder(file, change, credentials, FileChanges::always, true);
    parts.behind().opened(file.inode());
    return after;
  }

  /**
   * A change behind all writes before it.
   *
   * @param check throws if it must not be made any more, once its turn has come
   */
  private Attributes inOrder(
      OpenInode file,
      AttributeChange change,
      Credentials credentials,
      Runnable check,
      boolean opensForWriting) {
    Lock alone = acquire(file.order().writeLock());
    try {
      // What is cut need not be written, if it is certain to be cut. In an outage it is not.
      Long size = change.ifNamed() || file.rescue().keepsUndelivered() ? null : change.size();
      long discarded = size == null ? 0 : file.content().discardFrom(size);
      file.emptyBuffer();
      try {
        Attributes told = cutAhead(file, change, credentials, check, opensForWriting);
        return told != null ? told : send(file.inode(), file, change, credentials, check);
      } catch (FsException e) {
        if (discarded > 0) {
          file.errors().add(e, discarded);
        }
        throw e;
      }
    } finally {
      alone.unlock();
    }
  }

  private @Nullable Attributes cutAhead(
      OpenInode file,
      AttributeChange change,
      Credentials who,
      Runnable check,
      boolean opensForWriting) {
    Long size = change.size();
    if (size == null) {
      return null;
    }
    WriteBehind behind = parts.behind();
    if (opensForWriting || behind.coversAll()) {
      fetchMap(file, size);
    }
    boolean freesBlocks = !file.isSmall() && size < file.content().size();
    check.run();
    var wish = new Mutation.SetAttributes(file.inode(), change, who);
    Supplier<@Nullable Attributes> resize = () -> ahead.resize(file.content(), wish, size);
    Attributes told =
        opensForWriting
            ? behind.<Attributes>aheadOfClose(resize)
            : behind.<Attributes>ahead(file.inode(), resize);
    if (told != null && size == 0) {
      file.empty(told);
    }
    if (told != null && freesBlocks) {
      space.freed();
    }
    return told;
  }

  /**
   * The servers may refuse to cut many segments, so even truncation to zero is written behind only
   * with the map. In a run of truncations that is prefetched.
   */
  private void fetchMap(OpenInode file, long size) {
    Attributes known = parts.attributes().known(file.inode());
    WriteLeases leases = parts.behind().leases();
    if (known != null
        && known.type() == FileType.REGULAR
        && size < known.size()
        && known.size() <= ContentAhead.RESIZED_BYTES_MAX
        && parts.behind().isOn()
        && leases.mayChange(file.inode())
        && !leases.isAhead(List.of(file.inode())) // else the query would wait for a commit
        && !file.isMapped()) {
      Attributes _ = file.askAttributes(0, Long.MAX_VALUE);
    }
  }

  /**
   * fallocate(2); the check as for {@link #inOrder}. With its space promised a reservation goes to
   * the servers later, if it is not written over first, and has nothing flushed. Not where quotas
   * are set: the promise does not cover them.
   */
  void allocate(OpenInode file, int mode, long offset, long length, Runnable check) {
    admit(new Mutation.Allocate(file.inode(), mode, offset, length, 0, Timestamp.EPOCH));
    parts.metadata().requireServers();
    var wish =
        new LateReservations.Wish(
            mode, new Ranges.Range(offset, offset + length), parts.clock().now());
    Lock alone = acquire(file.order().writeLock());
    try {
      if ((mode & ~Mutation.Allocate.KEEP_SIZE) == 0
          && file.content().takesReservations()
          && !parts.behind().leases().hasHint(LeasedKeepAlive.Hint.QUOTAS)
          && room.promises(file.inode(), new ByteRange(offset, length))) {
        MetaSession session = parts.metadata().session();
        check.run();
        long errorsBefore = file.errors().now();
        Runnable send = () -> parts.background().execute(() -> sendReservations(file, check));
        if (file.content().reserve(wish, session, send)) {
          file.written();
          file.publish(errorsBefore);
          return;
        }
      }
      file.emptyBuffer();
      allocate(file, wish, step -> parts.metadata().mutate(step, check));
    } finally {
      alone.unlock();
    }
  }

  private void sendReservations(OpenInode file, Runnable check) {
    LateReservations reservations = file.content().reservations();
    for (var next = reservations.next(); next != null; next = reservations.next()) {
      try {
        send(file, next, check);
      } catch (FsException e) {
        if (next.session().isReplayed()) { // it stays in the journal, to be redone or reported
          boolean _ = parts.metadata().replays().opensWithin(MetadataClient.NO_DEADLINE);
          file.content().told(CommittedContent::forget);
        } else {
          file.errors().add(e, 0);
        }
      } catch (RuntimeException | Error e) { // an Error too: others wait for the end of this
        file.errors().add(new FsException(Errno.EIO, "reservation failed: " + e, e), 0);
      }
    }
  }

  /** Only in its own session: after that, another client may have written a shorter file. */
  private void send(OpenInode file, LateReservations.Pending pending, Runnable check) {
    LateReservations.Wish wish = pending.wish();
    // The command may come behind bytes that were written later, whose time is to stay.
    Timestamp time = Timestamp.max(wish.time(), file.content().writtenAt());
    allocate(
        file,
        new LateReservations.Wish(wish.mode(), wish.range(), time),
        step -> {
          check.run();
          var outcome = pending.session().submitPatiently(step, List.of(pending.position()));
          return parts.metadata().awaitPatiently(outcome, "fallocate of inode " + file.inode());
        });
  }

  private void allocate(
      OpenInode file, LateReservations.Wish wish, Function<Mutation, Result> send) {
    parts.behind().waitFor(List.of(file.inode()), () -> allocateInSteps(file, wish, send));
  }

  private void allocateInSteps(
      OpenInode file, LateReservations.Wish wish, Function<Mutation, Result> send) {
    boolean clears =
        (wish.mode() & (Mutation.Allocate.PUNCH_HOLE | Mutation.Allocate.ZERO_RANGE)) != 0;
    long at = wish.range().from();
    while (at < wish.range().to()) {
      long asked = parts.clock().nanos();
      var rest = new Ranges.Range(at, wish.range().to());
      Result.Advanced advanced =
          allocate(file.inode(), new LateReservations.Wish(wish.mode(), rest, wish.time()), send);
      long end = at + advanced.done();
      // A range of no length: nothing moved, but the content counts a version.
      long from = clears ? at : end;
      file.content().told(known -> known.cleared(advanced.attributes(), from, end));
      if (clears) {
        space.freed();
      }
      parts.attributes().learned(advanced.attributes(), asked);
      at = end;
    }
  }

  /**
   * One step. Refused for want of space only once what this client has freed is deleted, and the
   * servers know what is free: others may be writing to it, or the leader be new.
   */
  private Result.Advanced allocate(
      InodeId inode, LateReservations.Wish wish, Function<Mutation, Result> send) {
    Deadline deadline = null;
    while (true) {
      Mutation step = wish.command(inode);
      try {
        if (send.apply(step) instanceof Result.Advanced advanced && advanced.done() > 0) {
          return advanced;
        }
        throw new FsException(Errno.EPROTO, "unexpected result of fallocate");
      } catch (FsException e) {
        boolean unknown = e.errno() == Errno.EAGAIN;
        if (!unknown && (e.errno() != Errno.ENOSPC || !space.isFreeing())) {
          throw e;
        }
        if (deadline == null) {
          deadline =
              unknown ? Deadline.in(parts.clock(), parts.settings().deadline()) : space.begin();
        }
        if (!space.goesOn(deadline)) {
          throw unknown
              ? new FsException(
                  Errno.ENOSPC, "the remaining space is promised to writes in flight", e)
              : e;
        }
      }
    }
  }

  /** Takes a lock of a file's order, within the deadline. The caller unlocks what is returned. */
  Lock acquire(Lock lock) {
    if (Waiting.toLock(lock, parts.metadata().patience())) {
      return lock;
    }
    throw new FsException(Errno.ETIMEDOUT, "timed out waiting for other changes to the file");
  }

  private Attributes send(
      InodeId inode,
      @Nullable OpenInode file,
      AttributeChange change,
      Credentials credentials,
      Runnable check) {
    return parts
        .behind()
        .waited(List.of(inode), () -> carryOut(inode, file, change, credentials, check));
  }

  private Attributes carryOut(
      InodeId inode,
      @Nullable OpenInode file,
      AttributeChange change,
      Credentials credentials,
      Runnable check) {
    Long size = change.size();
    boolean cuts = size != null && (file == null || size < file.content().size());
    long asked = parts.clock().nanos();
    Attributes attributes = changed(mutate(inode, change, credentials, check));
    if (file != null) {
      if (size != null && size == 0) {
        file.empty(attributes);
      } else if (size != null) {
        file.content().told(known -> known.cleared(attributes, size, Long.MAX_VALUE));
      } else {
        file.content().told(known -> known.learned(attributes));
      }
    }
    if (cuts) {
      space.freed();
    }
    parts.attributes().learned(attributes, asked);
    return attributes;
  }

  private Result mutate(
      InodeId inode, AttributeChange change, Credentials credentials, Runnable check) {
    Mutation whole = new Mutation.SetAttributes(inode, change, credentials);
    Long size = change.size();
    try {
      return parts.metadata().mutate(whole, check);
    } catch (FsException e) {
      if (e.errno() != Errno.E2BIG || size == null) {
        throw e;
      }
      new PiecewiseCut(parts.metadata()).shorten(inode, size, credentials);
      return parts.metadata().mutate(whole, check);
    }
  }

  /** The check of a change that hangs on no lock. */
  private static void always() {}

  private static Attributes changed(Result result) {
    if (result instanceof Result.Changed changed) {
      return changed.attributes();
    }
    throw new FsException(Errno.EPROTO, "unexpected result of a change: " + result);
  }
}
