package io.distfs.rules.apply;

import io.distfs.rules.row.CorruptStateException;
import io.distfs.rules.row.DeferredCut;
import io.distfs.rules.row.Inode;
import io.distfs.rules.row.Keys;
import io.distfs.rules.row.Limits;
import io.distfs.rules.row.MetaReader;
import io.distfs.rules.row.MetaTransaction;
import io.distfs.rules.row.NumberCodec;
import io.distfs.rules.row.OrphanFloor;
import io.distfs.rules.row.OrphanRecord;
import io.distfs.rules.row.Refusal;
import io.distfs.rules.row.RemovedLinks;
import io.distfs.rules.row.SessionState;
import io.distfs.rules.row.Table;
import io.distfs.rules.row.TrashTable;
import io.distfs.shared.error.Errno;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.id.SessionId;
import io.distfs.shared.message.Mutation;
import io.distfs.shared.message.Result;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Inodes without a name: kept while a session may hold them open, then freed a bounded piece at a
 * time. Stateless.
 */
final class Orphans {
  private Orphans() {}

  /** The last link went. Returns the inode's number in the order of orphans. */
  static long add(Transition transition, Inode inode) {
    long sequence = ++transition.counters().orphanSequence;
    inode.orphanSequence = sequence;
    put(transition, new OrphanRecord(sequence, inode.id, 0));
    return sequence;
  }

  /** An inode is made without a name: its session holds it from the first moment. */
  static void born(Transition transition, Inode inode, boolean linkable) {
    SessionId maker = transition.session().session();
    long sequence = ++transition.counters().orphanSequence;
    inode.orphanSequence = sequence;
    hold(transition, maker, inode.id);
    put(transition, new OrphanRecord(sequence, inode.id, 1, maker, linkable));
  }

  /**
   * An orphan is about to get a name. ENOENT unless it never had one, its maker holds it still and
   * wants to name it: then nothing of it can have been freed yet, and nobody else knows it.
   */
  static void leave(Transition transition, Inode inode) {
    SessionId session = transition.session().session();
    OrphanRecord orphan = record(transition, inode);
    byte[] held = Keys.held(session, inode.id);
    boolean allowed =
        orphan.linkable()
            && session.equals(orphan.maker())
            && transition.transaction().get(Table.SESSION, held) != null;
    Refusal.when(!allowed, Errno.ENOENT);
    transition.transaction().delete(Table.SESSION, held);
    transition.transaction().delete(Table.ORPHAN, Keys.of(orphan.sequence()));
    inode.orphanSequence = 0;
  }

  /**
   * What the session holds of the orphans up to a number replaces what it held of those; from here
   * on it opens no other of them.
   */
  static Result reportHeld(Transition transition, Mutation.ReportHeld wish) {
    SessionState session = transition.session();
    Refusal.when(wish.held().size() > Mutation.HELD_MAX, Errno.EINVAL);
    Refusal.when(
        wish.orphanSequence() < session.orphansReported()
            || wish.orphanSequence() > transition.counters().orphanSequence,
        Errno.EINVAL);
    Set<InodeId> held = new HashSet<>();
    for (InodeId id : wish.held()) {
      Inode inode = transition.find(id);
      if (inode != null && inode.orphanSequence > 0) {
        boolean spokenOf = inode.orphanSequence <= wish.orphanSequence();
        if (spokenOf && record(transition, inode).mayBeHeldBy(session.session())) {
          held.add(id);
        }
      }
    }
    Set<InodeId> before = new HashSet<>(held(transition, session.session()));
    // The order of these walks does not matter: each inode is a key of its own.
    for (InodeId id : before) {
      boolean spokenOf = transition.linked(id).orphanSequence <= wish.orphanSequence();
      if (spokenOf && !held.contains(id)) {
        release(transition, session.session(), id);
      }
    }
    for (InodeId id : held) {
      if (!before.contains(id)) {
        hold(transition, session.session(), id);
        count(transition, id, 1);
      }
    }
    if (transition.scope().scope() != null) {
      releaseLinks(transition, session.session(), wish.orphanSequence(), Set.copyOf(wish.held()));
    }
    transition.setSession(session.reported(wish.orphanSequence()));
    return new Result.None();
  }

  static Result raiseFloor(Transition transition, Mutation.RaiseOrphanFloor wish) {
    Refusal.when(wish.orphanSequence() > transition.counters().orphanSequence, Errno.EINVAL);
    if (wish.orphanSequence() > OrphanFloor.read(transition.transaction())) {
      OrphanFloor.write(transition.transaction(), wish.orphanSequence());
    }
    return new Result.None();
  }

  /** Holds an inode for a session if it is an orphan that the session has not reported on. */
  static void holdIfUnreported(Transition transition, SessionState state, InodeId id) {
    SessionId session = state.session();
    Inode inode = transition.records().inode(id);
    if (inode != null
        && inode.orphanSequence > state.orphansReported()
        && record(transition, inode).mayBeHeldBy(session)
        && transition.transaction().get(Table.SESSION, Keys.held(session, id)) == null) {
      hold(transition, session, id);
      count(transition, id, 1);
    }
  }

  /** The session ends: it holds nothing any more. */
  static void releaseAll(Transition transition, SessionId session) {
    for (InodeId id : held(transition, session)) {
      release(transition, session, id);
    }
    releaseLinks(transition, session, transition.counters().orphanSequence, Set.of());
  }

  private static void releaseLinks(
      Transition transition, SessionId session, long upTo, Set<InodeId> open) {
    MetaTransaction transaction = transition.transaction();
    RemovedLinks.between(transaction, session, 0, upTo, Integer.MAX_VALUE).values().stream()
        .filter(file -> !open.contains(file))
        .forEach(file -> RemovedLinks.remove(transaction, session, file));
  }

  static Result collect(Transition transition, Mutation.CollectOrphans wish) {
    Refusal.when(wish.segmentsMax() < 1, Errno.EINVAL);
    if (DeferredCut.count(transition.transaction()) > 0) { // first: their files must outlive them
      DeferredCuts.drain(transition, wish.segmentsMax());
      return new Result.Collected(0, true);
    }
    long newest = transition.counters().orphanSequence;
    List<OrphanRecord> free = free(transition.transaction(), newest, wish.segmentsMax());
    int budget = wish.segmentsMax();
    int gone = 0;
    for (OrphanRecord orphan : free) {
      if (budget <= 0 || transition.historyBytes() >= Limits.COLLECTED_HISTORY_BYTES_MAX) {
        break;
      }
      Inode inode = transition.linked(orphan.inode());
      int drained = Contents.drain(transition, inode, budget);
      budget -= drained + 1;
      if (inode.allocatedBytes == 0) {
        remove(transition, orphan, inode);
        gone++;
      } else {
        Contents.changed(transition, inode);
        put(transition, orphan.leaving());
      }
    }
    return new Result.Collected(gone, gone < free.size());
  }

  /**
   * Orphans nobody holds, one more than can go at once so that the caller sees whether to ask.
   *
   * @param newest sequence of the newest orphan
   */
  private static List<OrphanRecord> free(MetaReader reader, long newest, int countMax) {
    List<OrphanRecord> free = new ArrayList<>();
    long upTo = SessionState.orphansReportedByAll(reader, newest);
    try (MetaReader.Cursor cursor = reader.scan(Table.ORPHAN, Keys.FIRST, Keys.of(upTo + 1))) {
      while (free.size() <= countMax && cursor.next()) {
        OrphanRecord orphan = OrphanRecord.decode(Keys.numberAt(cursor.key(), 0), cursor.value());
        if (orphan.holders() == 0) {
          free.add(orphan);
        }
      }
    }
    return free;
  }

  static void remove(Transition transition, OrphanRecord orphan, Inode inode) {
    MetaTransaction transaction = transition.transaction();
    List<byte[]> xattrs = new ArrayList<>();
    if (inode.xattrBytes > 0) {
      try (MetaReader.Cursor cursor =
          transaction.scan(Table.XATTR, Keys.of(inode.id), Keys.after(inode.id))) {
        while (cursor.next()) {
          xattrs.add(cursor.key());
        }
      }
    }
    for (byte[] key : xattrs) {
      transaction.delete(Table.XATTR, key);
    }
    LockRule.removeInode(transition, inode.id);
    TrashTable.delete(transaction, inode.id);
    transaction.delete(Table.ORPHAN, Keys.of(orphan.sequence()));
    SettingsRule.removeInode(transition, inode);
    HeldChargeRule.release(transition, inode.id);
    transition.remove(inode);
  }

  private static List<InodeId> held(Transition transition, SessionId session) {
    List<InodeId> held = new ArrayList<>();
    byte[] from = Keys.session(Keys.SESSION_HELD_TAG, session);
    byte[] to = Keys.tagged(Keys.SESSION_HELD_TAG, session.value() + 1);
    try (MetaReader.Cursor cursor = transition.transaction().scan(Table.SESSION, from, to)) {
      while (cursor.next()) {
        held.add(new InodeId(Keys.numberAt(cursor.key(), 1 + Long.BYTES)));
      }
    }
    return held;
  }

  private static void release(Transition transition, SessionId session, InodeId id) {
    transition.transaction().delete(Table.SESSION, Keys.held(session, id));
    count(transition, id, -1);
  }

  private static void hold(Transition transition, SessionId session, InodeId id) {
    transition.transaction().put(Table.SESSION, Keys.held(session, id), NumberCodec.presence());
  }

  /** Changes the number of holders. */
  static void count(Transition transition, InodeId id, int change) {
    Inode inode = transition.linked(id);
    put(transition, record(transition, inode).held(change));
    if (!inode.dirty) { // else when it is written
      HeldChargeRule.update(transition, inode);
    }
  }

  private static OrphanRecord record(Transition transition, Inode inode) {
    OrphanRecord orphan = transition.records().orphan(inode.orphanSequence);
    if (orphan == null) {
      throw new CorruptStateException("inode " + inode.id + " has no orphan record");
    }
    return orphan;
  }

  private static void put(Transition transition, OrphanRecord orphan) {
    transition.transaction().put(Table.ORPHAN, Keys.of(orphan.sequence()), orphan.encode());
  }
}
