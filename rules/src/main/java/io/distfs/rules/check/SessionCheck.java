package io.distfs.rules.check;

import io.distfs.rules.row.CorruptStateException;
import io.distfs.rules.row.DelegationRow;
import io.distfs.rules.row.FormerClustersCodec;
import io.distfs.rules.row.Grants;
import io.distfs.rules.row.Inode;
import io.distfs.rules.row.KeySessions;
import io.distfs.rules.row.Keys;
import io.distfs.rules.row.LateDeliveryTable;
import io.distfs.rules.row.LogEnds;
import io.distfs.rules.row.Members;
import io.distfs.rules.row.MembersCodec;
import io.distfs.rules.row.MovedUploads;
import io.distfs.rules.row.NamedBlocks;
import io.distfs.rules.row.NumberCodec;
import io.distfs.rules.row.OrphanRecord;
import io.distfs.rules.row.OutcomeCodec;
import io.distfs.rules.row.Records;
import io.distfs.rules.row.RepackGrant;
import io.distfs.rules.row.ScopeState;
import io.distfs.rules.row.ServerStates;
import io.distfs.rules.row.SessionIdentity;
import io.distfs.rules.row.SessionState;
import io.distfs.rules.row.SessionTerm;
import io.distfs.rules.row.Table;
import io.distfs.rules.row.TrashTable;
import io.distfs.rules.row.WalkRecord;
import io.distfs.rules.row.Written;
import io.distfs.shared.cluster.ServerInfo;
import io.distfs.shared.id.BlockId;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.id.SessionId;
import io.distfs.shared.key.ScopedKey;
import io.distfs.shared.message.SessionMode;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.UUID;

/** Sessions, their grants and outcomes, and the orphans they hold. One run. */
final class SessionCheck {
  private final Inspection inspection;
  private final Records records;
  private final TombstoneCheck tombstones;
  private final Tally outcomes = new Tally();
  private final Tally holders = new Tally();
  private final List<Grants.Range> inodeGrants = new ArrayList<>();
  private final List<Grants.Range> blockGrants = new ArrayList<>();
  private long sessions;
  private long identities;

  SessionCheck(Inspection inspection) {
    this.inspection = inspection;
    this.records = inspection.records();
    this.tombstones = new TombstoneCheck(inspection);
  }

  void run() {
    inspection.each(Table.OUTCOME, this::outcome);
    inspection.each(Table.SESSION, this::entry);
    tombstones.finish();
    inspection.compare("number of sessions", inspection.counters().sessions, sessions);
    inspection.compare("number of session identities", sessions, identities);
    checkDisjoint("inode", inodeGrants, inspection.counters().nextInode);
    checkDisjoint("block", blockGrants, inspection.counters().nextBlock);
    inspection.each(Table.ORPHAN, this::orphan);
    inspection.each(Table.META, this::meta);
  }

  private void outcome(byte[] key, byte[] value) {
    Keys.checkLength(key, 2 * Long.BYTES);
    SessionId session = new SessionId(Keys.numberAt(key, 0));
    long sequence = Keys.numberAt(key, Long.BYTES);
    OutcomeCodec.decode(value);
    outcomes.add(session.value(), 1);
    SessionState state = records.session(session);
    if (state == null) {
      inspection.problem("outcome " + sequence + " of session " + session + ", which is gone");
    } else if (sequence < state.outcomesFrom() || sequence > state.lastApplied()) {
      inspection.problem(
          "outcome "
              + sequence
              + " of session "
              + session
              + " lies outside "
              + state.outcomesFrom()
              + " to "
              + state.lastApplied());
    }
  }

  private void entry(byte[] key, byte[] value) {
    SessionId session = new SessionId(Keys.numberAt(key, 1));
    switch (key[0]) {
      case Keys.SESSION_STATE_TAG -> state(SessionState.decode(session, value));
      case Keys.SESSION_IDENTITY_TAG -> identity(SessionIdentity.decode(session, value));
      case Keys.SESSION_GRANTS_TAG -> grants(session, Grants.decode(value));
      case Keys.SESSION_HELD_TAG -> held(session, key, value);
      case Keys.SESSION_REMOVED_LINK_TAG, Keys.SESSION_REMOVED_ORDER_TAG ->
          removedLink(session, key, NumberCodec.decode(value));
      case Keys.SESSION_NAMED_TAG -> named(session, key, value);
      case Keys.SESSION_UPLOAD_TAG ->
          movedUpload(session, new BlockId(Keys.numberAt(key, 1 + Long.BYTES)));
      case Keys.SESSION_LEASES_TAG, Keys.SESSION_EXPIRED_TAG -> takesLeases(session, key, value);
      case Keys.SESSION_WRITTEN_TAG -> written(session, key, value);
      case Keys.SESSION_MODE_TAG -> mode(session, NumberCodec.decode(value));
      case Keys.SESSION_LATE_TAG, Keys.SESSION_MISSED_TAG -> lateWriter(session, value);
      case Keys.SESSION_READER_TAG -> staleReader(session);
      case Keys.SESSION_TOMBSTONE_TAG ->
          inodeGrants.addAll(tombstones.tombstone(session, value).inodes());
      case Keys.SESSION_TOMBSTONE_QUEUE_TAG -> tombstones.queued(Keys.numberAt(key, 1));
      case Keys.SESSION_OF_KEY_TAG -> ofKey(key, value);
      case Keys.SESSION_REVOKED_TAG -> revoked(session, DelegationRow.decode(key, value));
      default -> throw new CorruptStateException("unknown kind of record " + key[0]);
    }
  }

  /** Each of the two rows has the other's key as its value. */
  private void removedLink(SessionId session, byte[] key, long value) {
    Keys.checkLength(key, 1 + 2 * Long.BYTES);
    int otherTag =
        key[0] == Keys.SESSION_REMOVED_LINK_TAG
            ? Keys.SESSION_REMOVED_ORDER_TAG
            : Keys.SESSION_REMOVED_LINK_TAG;
    byte[] other =
        records.reader().get(Table.SESSION, Keys.tagged(otherTag, session.value(), value));
    if (records.session(session) == null
        || other == null
        || NumberCodec.decode(other) != Keys.numberAt(key, 1 + Long.BYTES)) {
      inspection.problem("session " + session + " is gone, or has half a record of a removed link");
    }
  }

  private void ofKey(byte[] key, byte[] value) {
    Keys.checkLength(key, 1 + 2 * Long.BYTES);
    NumberCodec.checkPresence(value);
    SessionId session = new SessionId(Keys.numberAt(key, 1 + Long.BYTES));
    SessionIdentity identity = records.identity(session);
    ScopedKey scoped = identity == null ? null : identity.scoped();
    if (scoped == null || scoped.number() != Keys.numberAt(key, 1)) {
      inspection.problem("session " + session + " is gone, or not of key " + Keys.numberAt(key, 1));
    }
  }

  private void movedUpload(SessionId session, BlockId block) {
    if (MovedUploads.servers(records.reader(), session, block).isEmpty()
        || records.grants(session).blockRange(block.value()) == null) {
      inspection.problem(
          "uploaded block "
              + block
              + " is on no server, or in no open grant of session "
              + session);
    }
  }

  private void revoked(SessionId session, DelegationRow row) {
    SessionState state = records.session(session);
    if (state == null || state.staleSince() == null) {
      inspection.problem(
          "session " + session + " is fenced because of inode " + row.inode() + ", but not stale");
    }
  }

  private void lateWriter(SessionId session, byte[] value) {
    long _ = NumberCodec.decode(value);
    if (records.session(session) == null) {
      inspection.problem("session " + session + " may deliver changes late, and is gone");
    }
  }

  private void staleReader(SessionId reader) {
    boolean exists = reader.equals(SessionId.SYSTEM) || records.session(reader) != null;
    for (SessionId writer : LateDeliveryTable.missedBy(records.reader(), reader)) {
      if (!exists || !LateDeliveryTable.isMissed(records.reader(), writer)) {
        inspection.problem(
            "session "
                + reader
                + " is a reader of session "
                + writer
                + ", but one of them is gone");
      }
    }
  }

  private void mode(SessionId session, long tag) {
    if (records.session(session) == null || SessionMode.ofTag(tag) == null) {
      inspection.problem("session " + session + " is gone, or has the unknown mode " + tag);
    }
  }

  private void takesLeases(SessionId session, byte[] key, byte[] value) {
    Keys.checkLength(key, 1 + Long.BYTES);
    NumberCodec.checkPresence(value);
    if (records.session(session) == null) {
      inspection.problem("session " + session + " takes leases, and is gone");
    }
  }

  private void written(SessionId session, byte[] key, byte[] value) {
    Keys.checkLength(key, 1 + 2 * Long.BYTES);
    long sequence = Keys.numberAt(key, 1 + Long.BYTES);
    Written _ = Written.decode(session, sequence, value);
    SessionState state = records.session(session);
    if (state == null || sequence > state.lastApplied()) {
      inspection.problem(
          "command " + sequence + " of session " + session + " touched inodes, and never came");
    }
  }

  /** A block that lies in an open grant was named, and a bit says so. */
  private void named(SessionId session, byte[] key, byte[] value) {
    Keys.checkLength(key, 1 + 2 * Long.BYTES);
    long first = Keys.numberAt(key, 1 + Long.BYTES);
    Grants.Range grant = records.grants(session).blockRange(first);
    if (grant == null || grant.first() != first) {
      inspection.problem(
          "session " + session + " has named blocks of a grant from " + first + ", not open");
    } else {
      NamedBlocks.bits(value, grant);
    }
  }

  private void checkNamed(SessionId session, Grants.Range grant) {
    byte[] bits =
        NamedBlocks.bits(records.reader().get(Table.SESSION, Keys.named(session, grant)), grant);
    inspection.each(
        Table.BLOCK,
        Keys.of(grant.first()),
        Keys.of(grant.end()),
        (key, _) -> {
          BlockId block = new BlockId(Keys.numberAt(key, 0));
          if (!NamedBlocks.isSet(bits, grant, block)) {
            inspection.problem(
                "block " + block + " is in the table, but session " + session + " may name it");
          }
        });
  }

  private void state(SessionState state) {
    sessions++;
    String what = "session " + state.session();
    inspection.compare(
        what + "'s number of outcomes",
        state.lastApplied() - state.outcomesFrom() + 1,
        outcomes.of(state.session().value()));
    if (state.session().value() >= inspection.counters().nextSession) {
      inspection.problem(what + " was never opened");
    }
    if (state.orphansReported() > inspection.counters().orphanSequence) {
      inspection.problem(
          what
              + " reported orphans up to "
              + state.orphansReported()
              + ", there are "
              + inspection.counters().orphanSequence);
    }
  }

  private void identity(SessionIdentity identity) {
    identities++;
    ScopedKey scoped = identity.scoped();
    if (scoped != null
        && records.reader().get(Table.SESSION, KeySessions.key(scoped, identity.session()))
            == null) {
      inspection.problem(
          "session " + identity.session() + " is not listed for key " + scoped.number());
    }
    byte[] named = records.reader().get(Table.META, Keys.nonce(identity.nonce()));
    if (named == null || NumberCodec.decode(named) != identity.session().value()) {
      inspection.problem("session " + identity.session() + "'s nonce does not lead to it");
    }
  }

  private void grants(SessionId session, Grants grants) {
    if (records.session(session) == null) {
      inspection.problem("grants of session " + session + ", which is gone");
    }
    inodeGrants.addAll(grants.inodes());
    blockGrants.addAll(grants.blocks());
    for (Grants.Range grant : grants.blocks()) {
      checkNamed(session, grant);
    }
  }

  private void held(SessionId session, byte[] key, byte[] value) {
    Keys.checkLength(key, 1 + 2 * Long.BYTES);
    NumberCodec.checkPresence(value);
    InodeId id = new InodeId(Keys.numberAt(key, 1 + Long.BYTES));
    holders.add(id.value(), 1);
    SessionState state = records.session(session);
    Inode inode = records.inode(id);
    if (state == null || inode == null || inode.orphanSequence == 0) {
      inspection.problem("session " + session + " holds inode " + id + ": one of them is wrong");
      return;
    }
    OrphanRecord orphan = records.orphan(inode.orphanSequence);
    boolean fromBirth = orphan != null && session.equals(orphan.maker());
    if (inode.orphanSequence > state.orphansReported() && !fromBirth) {
      inspection.problem("session " + session + " holds orphan " + id + " it did not speak of");
    }
    if (orphan != null && !orphan.mayBeHeldBy(session)) {
      inspection.problem("session " + session + " holds orphan " + id + " of another's making");
    }
  }

  private void checkDisjoint(String kind, List<Grants.Range> ranges, long next) {
    ranges.sort(Comparator.comparingLong(Grants.Range::first));
    long end = 0;
    for (Grants.Range range : ranges) {
      if (range.count() < 1 || range.first() < end || range.end() > next) {
        inspection.problem(
            kind
                + " grant of "
                + range.count()
                + " from "
                + range.first()
                + " overlaps another or was never made");
      }
      end = Math.max(end, range.end());
    }
  }

  private void orphan(byte[] key, byte[] value) {
    Keys.checkLength(key, Long.BYTES);
    OrphanRecord orphan = OrphanRecord.decode(Keys.numberAt(key, 0), value);
    String what = "orphan " + orphan.sequence();
    if (orphan.sequence() < 1 || orphan.sequence() > inspection.counters().orphanSequence) {
      inspection.problem(what + " is beyond the counter");
    }
    Inode inode = records.inode(orphan.inode());
    if (inode == null || inode.nlink != 0 || inode.orphanSequence != orphan.sequence()) {
      inspection.problem(what + " is inode " + orphan.inode() + ", which is no such orphan");
    }
    int trash =
        TrashTable.pending(records.reader(), orphan.inode(), orphan.sequence()) == null ? 0 : 1;
    inspection.compare(
        what + "'s holders", orphan.holders(), trash + holders.of(orphan.inode().value()));
  }

  private void members(Members members) {
    for (ServerInfo server : inspection.cluster().servers()) {
      if (!members.knows(server.id()) || members.waiting(server.id()) != null) {
        inspection.problem("server " + server.id() + " is in the map, was never given or waits");
      }
    }
  }

  private void meta(byte[] key, byte[] value) {
    switch (key[0]) {
      case 1, 2, 3, 4, Keys.META_RESERVED_TAG, Keys.META_SAVINGS_TAG -> Keys.checkLength(key, 1);
      case Keys.META_MEMBERS_TAG -> {
        Keys.checkLength(key, 1);
        members(MembersCodec.decode(value));
      }
      case Keys.META_USAGE_TAG -> Keys.checkLength(key, 1);
      case Keys.META_SNAPSHOTS_TAG, Keys.META_LINK_INDEX_TAG -> Keys.checkLength(key, 1);
      case Keys.META_FORMER_TAG -> {
        Keys.checkLength(key, 1);
        FormerClustersCodec.decode(value);
      }
      case Keys.META_SERVER_STATES_TAG -> {
        Keys.checkLength(key, 1);
        ServerStates _ = ServerStates.decode(value);
      }
      case Keys.META_TRASH_TAG -> Keys.checkLength(key, 1);
      case Keys.META_ORPHAN_FLOOR_TAG -> {
        Keys.checkLength(key, 1);
        if (NumberCodec.decode(value) > inspection.counters().orphanSequence) {
          inspection.problem(
              "the orphan floor " + NumberCodec.decode(value) + " is above the newest orphan");
        }
      }
      case Keys.META_LOG_ENDS_TAG -> {
        Keys.checkLength(key, 1);
        LogEnds _ = LogEnds.decode(value);
      }
      case Keys.META_SESSION_TERM_TAG -> {
        Keys.checkLength(key, 1);
        SessionTerm _ = SessionTerm.decode(value);
      }
      case Keys.META_RECLAIM_TAG -> {
        Keys.checkLength(key, 1 + Short.BYTES);
        NumberCodec.decode(value);
      }
      case Keys.META_REPACK_GRANT_TAG, Keys.META_MOVE_GRANT_TAG -> {
        Keys.checkLength(key, 1);
        checkRepackGrant(RepackGrant.decode(value));
      }
      case Keys.META_REFERENCE_BACKFILL_TAG, Keys.META_SPARSE_TAG -> Keys.checkLength(key, 1);
      case Keys.META_CUT_TAG -> {} // see ContentCheck
      case Keys.META_WALK_TAG -> {
        Keys.checkLength(key, 2);
        WalkRecord _ = WalkRecord.decode(value);
      }
      case Keys.META_SCOPES_TAG -> {
        Keys.checkLength(key, 1);
        ScopeState _ = ScopeState.decode(value);
      }
      case Keys.META_NONCE_TAG -> nonce(key, value);
      case Keys.META_ACCESS_TAG, Keys.META_TOKEN_TAG, Keys.META_KEY_TAG -> {} // see AccessCheck
      default -> throw new CorruptStateException("unknown kind of record " + key[0]);
    }
  }

  private void nonce(byte[] key, byte[] value) {
    Keys.checkLength(key, 1 + 2 * Long.BYTES);
    UUID nonce = new UUID(Keys.numberAt(key, 1), Keys.numberAt(key, 1 + Long.BYTES));
    SessionId session = new SessionId(NumberCodec.decode(value));
    if (records.session(session) == null) {
      inspection.problem("nonce " + nonce + " leads to session " + session + ", which is gone");
    }
  }

  private void checkRepackGrant(RepackGrant grant) {
    if (grant.next() > grant.end() || grant.end() > inspection.counters().nextBlock) {
      inspection.problem(grant + " was never granted");
    } else if (grant.next() < grant.end()) {
      inspection.each(
          Table.BLOCK,
          Keys.of(grant.next()),
          Keys.of(grant.end()),
          (key, _) ->
              inspection.problem(
                  "block "
                      + new BlockId(Keys.numberAt(key, 0))
                      + " is in the table, but compaction may reuse its ID"));
    }
  }
}
