package io.distfs.client.lock;

import io.distfs.client.call.Waiting;
import io.distfs.client.file.FileServices;
import io.distfs.client.file.OpenDescriptor;
import io.distfs.client.journal.InheritedState;
import io.distfs.client.journal.StateRecord;
import io.distfs.client.lock.ClosingOpens.Closing;
import io.distfs.client.lock.LockedFile.Owner;
import io.distfs.client.meta.MetaSession;
import io.distfs.client.meta.MetadataClient;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.fs.FileLock;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.message.Answer;
import io.distfs.shared.message.AwaitLock;
import io.distfs.shared.message.HeldLock;
import io.distfs.shared.message.Mutation;
import io.distfs.shared.message.Outcome;
import io.distfs.shared.message.Query;
import io.distfs.shared.message.Result;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The locks of this client's files. The servers or {@link Delegations} decide; here is only what
 * has to be given up when an owner or an open goes, and what is lost when the session is.
 * Thread-safe.
 *
 * <p>A lock brings what others wrote to its file under it: once granted, the file is asked for anew
 * before the call returns. What was written there is committed before another mount gets it.
 *
 * <p>Without leases, other files written under it are brought by their fsync(2) or close(2) only,
 * as on NFS. The kernel does not tell which process has written what, and to flush every file at
 * each unlock of a database would cut what others write beside it into small blocks.
 */
public final class Locks {
  private static final Logger LOG = LoggerFactory.getLogger(Locks.class);

  static final Duration RETRY_PAUSE = Duration.ofMillis(500);

  /** Changes nothing. */
  static final Mutation NOTHING = new Mutation.NoteReads(List.of());

  static final Outcome DELEGATED_ELSEWHERE = Outcome.refused(Errno.EAGAIN);

  private final MetadataClient metadata;
  private final Delegations delegations;
  private final LockCorrections corrections;
  private final FileServices files;
  private final Executor background;
  private final AtomicLong lastHandle = new AtomicLong();
  private final AtomicLong lastWait = new AtomicLong();
  private final ConcurrentHashMap<InodeId, LockedFile> locked = new ConcurrentHashMap<>();

  /** Inodes whose locks were lost, and the newest open then: up to there opens answer EIO. */
  private final ConcurrentHashMap<InodeId, Long> lost = new ConcurrentHashMap<>();

  private final ClosingOpens closing = new ClosingOpens();

  private volatile Consumer<Handle> onGranted = _ -> {};

  /** Locks of these files; the caller ticks the delegations. */
  public Locks(
      MetadataClient metadata, FileServices files, Executor background, Delegations delegations) {
    this.delegations = delegations;
    this.corrections = new LockCorrections(metadata, delegations, background);
    this.metadata = metadata;
    this.files = files;
    this.background = background;
  }

  /** An open as locks know it. */
  public record Handle(OpenDescriptor descriptor, long number) {
    InodeId inode() {
      return descriptor.inode();
    }
  }

  /** Told of each open that was granted a lock, before the call that asked for it returns. */
  public void onGranted(Consumer<Handle> listener) {
    onGranted = listener;
  }

  /**
   * Internal: continues with a predecessor's locks, once its handles are reopened and its session
   * is resumed. Does not block.
   */
  public void inherit(InheritedState left) {
    lastHandle.set(left.firstNumber());
    lastWait.set(left.firstNumber());
    left.all(StateRecord.LostLocks.class).forEach(file -> lost.put(file.inode(), file.lastOpen()));
    delegations.inherit(left);
    List<StateRecord.LockOwner> owners = left.all(StateRecord.LockOwner.class);
    owners.forEach(this::inherit);
    Set<Long> opens =
        left.all(StateRecord.FileHandle.class).stream()
            .map(handle -> handle.open().number())
            .collect(Collectors.toSet());
    for (StateRecord.LockOwner one : owners) {
      closing.flushed(one.inode(), one.open()); // its release may be queued in the kernel
      if (!opens.contains(one.open())) {
        releaseLater(one.inode(), one.open());
      }
    }
  }

  private void inherit(StateRecord.LockOwner left) {
    MetaSession session = metadata.sessionIfAlive();
    if (session != null && session.id().equals(left.session())) {
      locked
          .computeIfAbsent(
              left.inode(), inode -> new LockedFile(session, inode, metadata.journal()))
          .inherit(left);
      return;
    }
    if (left.isInUse()) {
      LOG.error(
          "locks on inode {} are lost with session {}; its open descriptors return EIO",
          left.inode(),
          left.session());
      failOpens(left.inode());
    }
    metadata.journal().remove(left.key());
  }

  /** Finishes a last close that the predecessor had begun. */
  private void releaseLater(InodeId inode, long open) {
    LockedFile file = locked.get(inode);
    if (file != null) {
      for (Owner owner : file.released(open)) {
        long mark = file.begun(owner);
        background.execute(() -> unlockLater(inode, file, owner, mark));
      }
    }
  }

  /** Internal: starts to return all delegations, and returns whether none is left. */
  public boolean returnDelegations() {
    return delegations.returnAll();
  }

  /** Makes the current opens of a file return EIO. */
  void failOpens(InodeId inode) {
    metadata
        .journal()
        .put(new StateRecord.LostLocks(inode, lost.merge(inode, lastHandle.get(), Math::max)));
  }

  /** A number for a new open of an inode, ascending. */
  public long nextHandle(InodeId inode) {
    loseIfOver(inode); // first, so that this open is none of those that answer EIO
    return lastHandle.incrementAndGet();
  }

  /** EIO if a lock on this file was lost while it was open: what it protected may have changed. */
  public void requireNotLost(Handle handle) {
    loseIfOver(handle.inode());
    Long upTo = lost.get(handle.inode());
    if (upTo != null && handle.number() <= upTo) {
      throw new FsException(
          Errno.EIO, "locks on inode " + handle.inode() + " were lost with their session");
    }
  }

  /** See {@code Vfs.lock}. */
  public void lock(Handle handle, FileLock lock, boolean wait) {
    requireNotLost(handle);
    closing.settled(handle);
    files.sync().emptyBuffers(List.of(handle.inode()));
    if (lock.mode() == FileLock.Mode.UNLOCK) {
      unlock(handle.inode(), lock);
      return;
    }
    LockedFile file = begin(handle, lock);
    try {
      acquire(file.session(), handle.inode(), lock, wait);
      file.granted(lock);
    } catch (FsException e) {
      corrections.failed(handle.inode(), file, lock, e);
      throw e;
    } finally {
      file.end(lock);
    }
    files.io().revalidate(handle.descriptor());
    onGranted.accept(handle);
  }

  /** Noted before it is asked for: an answer that is lost must not leave a lock nobody gives up. */
  private LockedFile begin(Handle handle, FileLock lock) {
    MetaSession session = metadata.session();
    requireNotLost(handle); // also drops the entry of an earlier session
    LockedFile file =
        locked.compute(
            handle.inode(),
            (_, known) -> {
              LockedFile now =
                  known == null
                      ? new LockedFile(session, handle.inode(), metadata.journal())
                      : known;
              now.begin(lock, handle.number());
              return now;
            });
    if (file.session() != session) {
      requireNotLost(handle); // the older session is over: EIO
    }
    return file;
  }

  private void acquire(MetaSession session, InodeId inode, FileLock lock, boolean wait) {
    List<Closing> leaving = closing.on(inode);
    Outcome outcome = wait ? set(session, inode, lock) : tryLock(session, inode, lock);
    if (!wait
        && outcome.result() instanceof Result.LockDenied denied
        && mayHaveLeft(denied.holder(), session, leaving)) {
      outcome = tryLock(session, inode, lock);
    }
    if (outcome.errno() == Errno.EAGAIN && wait) {
      outcome = delegations.atLeader(session, inode, () -> awaitLock(session, inode, lock));
    }
    if (outcome.errno() != Errno.OK) {
      throw new FsException(outcome.errno(), lock + " on inode " + inode);
    }
  }

  /** Only a lock denies the request: another mount's delegation is waited for. */
  private Outcome tryLock(MetaSession session, InodeId inode, FileLock lock) {
    Outcome outcome = set(session, inode, lock);
    while (outcome.equals(DELEGATED_ELSEWHERE)) {
      HeldLock _ = holder(session, inode, lock); // returns once that delegation has ended
      outcome = set(session, inode, lock);
    }
    return outcome;
  }

  private Outcome awaitLock(MetaSession session, InodeId inode, FileLock lock) {
    AwaitLock turn = new AwaitLock(session.id(), lastWait.incrementAndGet(), inode, lock);
    boolean done = false;
    try {
      Outcome outcome;
      do {
        metadata.lockWaiter().await(session, turn);
        outcome = set(session, inode, lock);
      } while (outcome.errno() == Errno.EAGAIN);
      done = outcome.errno() == Errno.OK;
      return outcome;
    } finally {
      if (!done) {
        metadata.lockWaiter().withdraw(turn);
      }
    }
  }

  /** Whether it is worth asking again: a closed file of this client may have been in the way. */
  private boolean mayHaveLeft(HeldLock holder, MetaSession session, List<Closing> leaving) {
    if (leaving.isEmpty() || !holder.session().equals(session.id())) {
      return false;
    }
    closing.awaitReleases(leaving);
    return true;
  }

  private Outcome set(MetaSession session, InodeId inode, FileLock lock) {
    return delegations.set(session, inode, lock, () -> send(session, mutationOf(inode, lock)));
  }

  private Outcome send(MetaSession session, Mutation wish) {
    metadata.requireServers();
    return metadata.outcome(session.submit(wish), wish.getClass().getSimpleName());
  }

  private void unlock(InodeId inode, FileLock lock) {
    LockedFile file = locked.get(inode);
    Owner owner = Owner.of(lock);
    if (file != null && file.knows(owner)) {
      file.unlocked(owner, lock.start(), lock.end());
      try {
        giveUp(file.session(), inode, lock);
      } catch (FsException e) {
        corrections.failed(inode, file, lock, e);
        throw e;
      }
      // A lock that came when its caller was gone, and the open closed: nobody comes after this.
      forget(inode, known -> known.forgetReleased(owner));
    }
  }

  /** See {@code Vfs.unlockAll}. Costs nothing where no lock was asked for. */
  public void unlockAll(InodeId inode, long owner) {
    unlockAll(inode, new Owner(FileLock.Kind.RECORD, owner));
  }

  private void unlockAll(InodeId inode, Owner owner) {
    LockedFile file = locked.get(inode);
    if (file == null || !file.knows(owner)) {
      return;
    }
    long mark = file.begun(owner);
    file.unlocked(owner, 0, Long.MAX_VALUE);
    try {
      giveUp(file.session(), inode, unlockOf(owner));
    } catch (RuntimeException | Error e) { // whatever it was: others wait for these locks
      if (file.session().alive()) {
        background.execute(() -> unlockLater(inode, file, owner, mark));
      }
      throw e;
    }
    forget(inode, known -> known.forget(owner, mark));
  }

  private static FileLock unlockOf(Owner owner) {
    return new FileLock(owner.kind(), FileLock.Mode.UNLOCK, 0, Long.MAX_VALUE, owner.owner(), 0);
  }

  private static Mutation mutationOf(InodeId inode, FileLock lock) {
    return lock.kind() == FileLock.Kind.RECORD && lock.equals(unlockOf(Owner.of(lock)))
        ? new Mutation.UnlockOwner(inode, lock.owner())
        : new Mutation.SetLock(inode, lock);
  }

  /**
   * Goes on giving up locks after that has failed, until they are free or lost with their session:
   * their owner may be gone, and others wait for them. Those it has taken since stay, with which it
   * will give up the older ones too.
   */
  private void unlockLater(InodeId inode, LockedFile file, Owner owner, long mark) {
    MetaSession session = file.session();
    Mutation all = mutationOf(inode, unlockOf(owner));
    boolean done = false;
    while (!done && session.alive() && file.begun(owner) == mark) {

      try {
        // Judged when it is numbered: a lock begun later comes after it in the order of commands.
        CompletableFuture<Outcome> sent =
            delegations.atLeader(
                session,
                inode,
                () -> session.submitNumbered(() -> file.begun(owner) == mark ? all : NOTHING));
        done = isGivenUp(metadata.outcome(sent, "unlock"));
      } catch (RuntimeException | Error e) {
        LOG.debug("locks on inode {} not given up yet: {}", inode, e.toString());
      }
      if (!done) {
        Waiting.pause(RETRY_PAUSE);
      }
    }
    if (done) {
      forget(inode, known -> known.forget(owner, mark));
    }
  }

  private void forget(InodeId inode, Consumer<LockedFile> what) {
    locked.computeIfPresent(
        inode,
        (_, known) -> {
          what.accept(known);
          return LockedFile.unlessEmpty(known);
        });
  }

  /** A session that is over, and an inode that is gone, have no locks. */
  private void giveUp(MetaSession session, InodeId inode, FileLock unlock) {
    if (session.alive()) {
      Outcome outcome = set(session, inode, unlock);
      if (!isGivenUp(outcome)) {
        throw new FsException(outcome.errno(), "releasing locks of inode " + inode + ": " + unlock);
      }
    }
  }

  private static boolean isGivenUp(Outcome outcome) {
    return outcome.errno() == Errno.OK || outcome.errno() == Errno.ESTALE;
  }

  /** Whether this client has locks on the inode, or asks for some. */
  public boolean isLocked(InodeId inode) {
    return locked.containsKey(inode);
  }

  /** Whether an owner may hold, on any file, a range whose last byte is this one. */
  boolean mayHoldRangeEndingAt(Owner owner, long last) {
    return locked.values().stream().anyMatch(file -> file.mayHoldRangeEndingAt(owner, last));
  }

  /** Whether a file is open whose locks were lost. */
  boolean hasLost() {
    return !lost.isEmpty();
  }

  /** A close of an open, perhaps the last. */
  public void flushed(Handle handle) {
    requireNotLost(handle);
    if (locked.containsKey(handle.inode())) {
      closing.flushed(handle);
    }
  }

  /** The last close of an open: gives up what was locked through it alone. */
  public void released(Handle handle) {
    InodeId inode = handle.inode();
    try {
      if (locked.containsKey(inode)) {
        for (Owner owner : releasedOwners(inode, handle.number())) {
          unlockReleased(inode, owner);
        }
      }
    } finally {
      closing.settled(handle);
    }
    if (!lost.isEmpty() && !files.opens().holds(inode)) {
      lost.remove(inode);
      metadata.journal().remove(StateRecord.LostLocks.key(inode));
    }
  }

  /** Nobody hears of a failure here, and the other owners' locks are to be given up too. */
  private void unlockReleased(InodeId inode, Owner owner) {
    try {
      unlockAll(inode, owner);
    } catch (RuntimeException | Error e) {
      LOG.warn("locks on closed inode {} are not yet released: {}", inode, e.toString());
    }
  }

  private List<Owner> releasedOwners(InodeId inode, long handle) {
    List<Owner> owners = new ArrayList<>();
    locked.computeIfPresent(
        inode,
        (_, known) -> {
          owners.addAll(known.released(handle));
          return known;
        });
    return owners;
  }

  /** See {@code Vfs.conflictingLock}. */
  public @Nullable FileLock conflicting(Handle handle, FileLock lock) {
    requireNotLost(handle);
    MetaSession session = metadata.session();
    List<Closing> leaving = closing.on(handle.inode());
    HeldLock holder = holder(session, handle.inode(), lock);
    if (holder != null && mayHaveLeft(holder, session, leaving)) {
      holder = holder(session, handle.inode(), lock);
    }
    return holder == null ? null : holder.lock();
  }

  private @Nullable HeldLock holder(MetaSession session, InodeId inode, FileLock lock) {
    Query query = new Query.FindLock(session.id(), inode, lock);
    if (delegations.find(session, inode, lock, () -> metadata.query(query))
        instanceof Answer.Lock found) {
      return found.holder();
    }
    throw new FsException(Errno.EPROTO, "unexpected response about locks on " + inode);
  }

  /** A session is over, and its locks are free for others to take. */
  public void sessionLost(MetaSession session) {
    locked.forEach(
        (inode, file) -> {
          if (file.session() == session) {
            lose(inode, file);
          }
        });
  }

  private void loseIfOver(InodeId inode) {
    LockedFile file = locked.get(inode);
    if (file != null && !file.session().alive()) {
      lose(inode, file);
    }
  }

  private void lose(InodeId inode, LockedFile file) {
    LockedFile _ =
        locked.computeIfPresent(
            inode,
            (_, known) -> {
              if (known != file) {
                return known; // somebody was faster, and files opened since are sound
              }
              if (file.isInUse()) {
                failOpens(inode);
                LOG.error(
                    "locks on inode {} are lost: {}; its open descriptors return EIO", inode, file);
              }
              file.discard();
              return null;
            });
  }
}
