package io.distfs.rules.query;

import io.distfs.rules.row.BlockRecord;
import io.distfs.rules.row.BlockRow;
import io.distfs.rules.row.DeferredCut;
import io.distfs.rules.row.Dentry;
import io.distfs.rules.row.Grants;
import io.distfs.rules.row.Keys;
import io.distfs.rules.row.Limits;
import io.distfs.rules.row.LockCounts;
import io.distfs.rules.row.LogEnds;
import io.distfs.rules.row.Members;
import io.distfs.rules.row.MetaReader;
import io.distfs.rules.row.OrphanRecord;
import io.distfs.rules.row.Reclaim;
import io.distfs.rules.row.ReclaimCodec;
import io.distfs.rules.row.ReclaimTable;
import io.distfs.rules.row.Records;
import io.distfs.rules.row.RemovedLinks;
import io.distfs.rules.row.RepackGrant;
import io.distfs.rules.row.ServerStates;
import io.distfs.rules.row.SessionIdentity;
import io.distfs.rules.row.SessionState;
import io.distfs.rules.row.SessionTerm;
import io.distfs.rules.row.Table;
import io.distfs.rules.row.Tombstone;
import io.distfs.rules.row.Written;
import io.distfs.shared.cluster.ClusterMap;
import io.distfs.shared.fs.BlockInfo;
import io.distfs.shared.fs.FileName;
import io.distfs.shared.fs.InlineSegment;
import io.distfs.shared.fs.Location;
import io.distfs.shared.fs.Stripe;
import io.distfs.shared.fs.Timestamp;
import io.distfs.shared.id.BlockId;
import io.distfs.shared.id.ClusterId;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.id.ServerId;
import io.distfs.shared.id.SessionId;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * What the servers themselves need to know of the state: sessions, counters, blocks to delete.
 * Thread-safe if its reader is.
 */
public final class StateFacts {
  private final Records records;

  /** Over a view of the state. */
  public StateFacts(MetaReader reader) {
    this.records = new Records(reader);
  }

  /** Index of the last entry in this view. */
  public long appliedIndex() {
    return records.applied().index();
  }

  /** Time of that entry. */
  public Timestamp lastTime() {
    return records.applied().time();
  }

  /** The cluster map. */
  public ClusterMap clusterMap() {
    return records.clusterMap();
  }

  /** Servers beside those in the map. */
  public Members members() {
    return records.members();
  }

  /** Which servers are out, draining or leaving. */
  public ServerStates serverStates() {
    return ServerStates.read(records.reader());
  }

  /** How long silent sessions are kept, or null if the servers have not agreed on it yet. */
  public @Nullable SessionTerm sessionTerm() {
    return SessionTerm.read(records.reader());
  }

  /** How far the logs of servers went at the least. */
  public LogEnds logEnds() {
    return LogEnds.read(records.reader());
  }

  /** A server that was replaced, and has rows in its queue of deletions all the same, or null. */
  public @Nullable ServerId departedWithReclaims() {
    // By point reads: a scan of the table would step over every deleted row that is not compacted.
    ClusterMap map = clusterMap();
    return IntStream.rangeClosed(1, members().newest())
        .mapToObj(ServerId::new)
        .filter(server -> map.server(server) == null)
        .filter(server -> ReclaimTable.oldest(records.reader(), server) <= newestReclaim(server))
        .findFirst()
        .orElse(null);
  }

  /** The clusters that this state was of before it was recovered, oldest first. */
  public List<ClusterId> formerClusters() {
    return records.formerClusters();
  }

  /** Number of the newest orphan. */
  public long orphanSequence() {
    return records.counters().orphanSequence;
  }

  /**
   * Every session that is not stale has said which of the orphans up to this number it holds open.
   */
  public long orphansReportedByAll() {
    return SessionState.orphansReportedByAll(records.reader(), orphanSequence());
  }

  /** Whether rows that were cut out of files remain to be deleted. */
  public boolean hasDeferredCuts() {
    return DeferredCut.count(records.reader()) > 0;
  }

  /** The orphans with greater sequences, in order. */
  public List<OrphanRecord> orphansAfter(long sequence, int countMax) {
    List<OrphanRecord> orphans = new ArrayList<>();
    try (MetaReader.Cursor cursor =
        records.reader().scan(Table.ORPHAN, Keys.of(sequence + 1), Keys.END)) {
      while (orphans.size() < countMax && cursor.next()) {
        orphans.add(OrphanRecord.decode(Keys.numberAt(cursor.key(), 0), cursor.value()));
      }
    }
    return orphans;
  }

  /** The row of a live session, or null. */
  public @Nullable SessionState sessionState(SessionId session) {
    return records.session(session);
  }

  /** Whether a session has {@link RemovedLinks} that none of its reports covers. */
  public boolean hasUnreportedLinks(SessionId session) {
    SessionState state = sessionState(session);
    return state != null && RemovedLinks.firstUnreported(records.reader(), state) > 0;
  }

  /** Whether a server has yet to delete a block that is no longer referenced. */
  public boolean hasReclaims() {
    try (MetaReader.Cursor cursor = records.reader().scan(Table.RECLAIM, Keys.FIRST, Keys.END)) {
      return cursor.next();
    }
  }

  /** Inodes that exist, orphans included. */
  public long inodes() {
    return records.counters().inodes;
  }

  /** Bytes that are reserved and have no data. */
  public long reservedBytes() {
    return records.counters().reservedBytes;
  }

  /** Bytes of file data that are stored with the metadata. */
  public long inlineBytes() {
    return records.counters().inlineBytes;
  }

  /** Whether the content of one more small file fits into the metadata. */
  public boolean hasInlineRoom() {
    return records.counters().inlineBytes + InlineSegment.BYTES_MAX
        <= Limits.INLINE_TOTAL_BYTES_MAX;
  }

  /** The first block ID that has not been granted. */
  public long nextBlock() {
    return records.counters().nextBlock;
  }

  /** Blocks in the table. */
  public long blocks() {
    return records.counters().blocks;
  }

  /** Locks that all sessions hold. */
  public long lockCount() {
    return sessions().stream()
        .mapToLong(each -> LockCounts.total(records.reader(), each.session()))
        .sum();
  }

  /** Sessions that are open. */
  public long sessionCount() {
    return records.counters().sessions;
  }

  /** Whether the session lives. */
  public boolean hasSession(SessionId session) {
    return records.session(session) != null;
  }

  /** Whether an expired session has left a {@link Tombstone}, whatever its age. */
  public boolean hasTombstone(SessionId session) {
    return Tombstone.read(records.reader(), session) != null;
  }

  /** Whether the session may have read leases: it takes leases, and they have not expired. */
  public boolean takesLeases(SessionId session) {
    SessionState state = records.session(session);
    byte[] key = Keys.session(Keys.SESSION_LEASES_TAG, session);
    return state != null
        && state.staleSince() == null
        && records.reader().get(Table.SESSION, key) != null
        && !hasExpiredLeases(session);
  }

  /** Whether a leader has missed the session for half its timeout, with no lease granted since. */
  public boolean hasExpiredLeases(SessionId session) {
    return records.reader().get(Table.SESSION, Keys.session(Keys.SESSION_EXPIRED_TAG, session))
        != null;
  }

  /** The stale sessions, each with its open grants. */
  public Map<SessionId, Grants> staleGrants() {
    Map<SessionId, Grants> grants = new LinkedHashMap<>();
    staleSessions().keySet().forEach(session -> grants.put(session, records.grants(session)));
    return grants;
  }

  /** Whether this ID has been given to a session, which may have ended since. */
  public boolean wasOpened(SessionId session) {
    return session.value() < records.counters().nextSession;
  }

  /** The stale sessions, each with the time at which it was marked. */
  public Map<SessionId, Timestamp> staleSessions() {
    Map<SessionId, Timestamp> stale = new LinkedHashMap<>();
    for (SessionState state : SessionState.all(records.reader())) {
      if (state.staleSince() != null) {
        stale.put(state.session(), state.staleSince());
      }
    }
    return stale;
  }

  /** All sessions that {@linkplain #takesLeases may have read leases}. */
  public List<SessionId> leaseTakers() {
    return SessionState.all(records.reader()).stream()
        .map(SessionState::session)
        .filter(this::takesLeases)
        .toList();
  }

  /** What sessions may be changing before the servers hear of it. */
  public List<Written> written() {
    return Written.all(records.reader());
  }

  /** What a command of a session touched, as {@link #written()}; null if that is over. */
  public @Nullable Written written(SessionId session, long sequence) {
    return Written.read(records.reader(), session, sequence);
  }

  /** What a name leads to, or null. */
  public @Nullable InodeId named(InodeId directory, FileName name) {
    Dentry dentry = new Records(new SnapshotReader(records.reader())).dentry(directory, name);
    return dentry == null ? null : dentry.inode();
  }

  /** Whether the session has as many grants of inodes as it may. */
  public boolean hasAllInodeGrants(SessionId session) {
    return records.grants(session).inodes().size() >= Limits.GRANTS_MAX;
  }

  /** One live session, or null. */
  public @Nullable SessionIdentity session(SessionId session) {
    return records.identity(session);
  }

  /** All live sessions, in order; at most {@link Limits#SESSIONS_MAX}. */
  public List<SessionIdentity> sessions() {
    List<SessionIdentity> sessions = new ArrayList<>();
    byte[] from = Keys.tagged(Keys.SESSION_IDENTITY_TAG, 0);
    byte[] to = Keys.tagged(Keys.SESSION_GRANTS_TAG, 0);
    try (MetaReader.Cursor cursor = records.reader().scan(Table.SESSION, from, to)) {
      while (cursor.next()) {
        SessionId session = new SessionId(Keys.numberAt(cursor.key(), 1));
        sessions.add(SessionIdentity.decode(session, cursor.value()));
      }
    }
    return sessions;
  }

  /** How many extents and aliases reference a block; 0 if it is not in the table. */
  public long references(BlockId block) {
    BlockRecord record = records.block(block);
    return record == null ? 0 : record.references();
  }

  /** The replicas of a block, or null if it is not in the table. */
  public @Nullable BlockRow row(BlockId block) {
    BlockRecord record = records.block(block);
    return record == null ? null : record.row();
  }

  /** For a shard, the block that extents reference; any other block itself. */
  public BlockId parentOf(BlockId block) {
    BlockInfo row = block(block);
    return row != null && row.location() instanceof Location.Shard(Stripe stripe)
        ? stripe.parent()
        : block;
  }

  /** What the block table says of a block, or null. */
  public @Nullable BlockInfo block(BlockId block) {
    return records.blockInfo(block);
  }

  /**
   * Whether no file names this block and none ever can: it is not in the table, was granted, and
   * its grant is closed. Then a server may delete it.
   */
  public boolean isGarbage(BlockId block) {
    return garbageTest().test(block);
  }

  /**
   * {@link #isGarbage} for many blocks. It reads the sessions once, so the view must not change.
   */
  public Predicate<BlockId> garbageTest() {
    long nextBlock = nextBlock();
    NavigableMap<Long, Long> grants = sessionGrants();
    return block ->
        block.value() < nextBlock && records.block(block) == null && !isInOpenGrant(block, grants);
  }

  private boolean isInOpenGrant(BlockId block, NavigableMap<Long, Long> sessionGrants) {
    Map.Entry<Long, Long> grant = sessionGrants.floorEntry(block.value());
    return (grant != null && block.value() < grant.getValue())
        || RepackGrant.read(records.reader()).contains(block)
        || RepackGrant.ofMoves(records.reader()).contains(block);
  }

  /**
   * The block IDs that a session, compaction or a move may still commit: disjoint ranges, from the
   * first ID to the exclusive end. The map is the caller's.
   */
  public NavigableMap<Long, Long> openGrants() {
    NavigableMap<Long, Long> grants = sessionGrants();
    for (RepackGrant grant :
        List.of(RepackGrant.read(records.reader()), RepackGrant.ofMoves(records.reader()))) {
      if (grant.next() < grant.end()) {
        grants.put(grant.next(), grant.end());
      }
    }
    return grants;
  }

  private NavigableMap<Long, Long> sessionGrants() {
    NavigableMap<Long, Long> grants = new TreeMap<>();
    byte[] from = Keys.tagged(Keys.SESSION_GRANTS_TAG, 0);
    byte[] to = Keys.tagged(Keys.SESSION_HELD_TAG, 0);
    try (MetaReader.Cursor cursor = records.reader().scan(Table.SESSION, from, to)) {
      while (cursor.next()) {
        for (Grants.Range range : Grants.decode(cursor.value()).blocks()) {
          grants.merge(range.first(), range.end(), Math::max);
        }
      }
    }
    return grants;
  }

  /** The end of the IDs for moves, which grows with each grant; 0 before the first. */
  public long moveGrantEnd() {
    return RepackGrant.ofMoves(records.reader()).end();
  }

  /** As {@link #moveGrantEnd}, for compaction and packing. */
  public long repackGrantEnd() {
    return RepackGrant.read(records.reader()).end();
  }

  /** The live session whose open grant contains the block, or null. */
  public @Nullable SessionIdentity grantee(BlockId block) {
    return sessions().stream()
        .filter(each -> records.grants(each.session()).blockRange(block.value()) != null)
        .findFirst()
        .orElse(null);
  }

  /** Blocks a server is to delete, oldest first, with sequences above {@code after}. */
  public List<Reclaim> reclaims(ServerId server, long after, int countMax) {
    List<Reclaim> reclaims = new ArrayList<>();
    long oldest = ReclaimTable.oldest(records.reader(), server);
    byte[] from = Keys.reclaim(server, Math.max(oldest, after + 1));
    byte[] to = Keys.reclaim(server, Long.MAX_VALUE);
    try (MetaReader.Cursor cursor = records.reader().scan(Table.RECLAIM, from, to)) {
      while (reclaims.size() < countMax && cursor.next()) {
        long sequence = Keys.numberAt(cursor.key(), Long.BYTES);
        reclaims.add(ReclaimCodec.decode(sequence, cursor.value()));
      }
    }
    return reclaims;
  }

  /** Number of the newest row in a server's queue of deletions, done ones included. */
  public long newestReclaim(ServerId server) {
    return ReclaimTable.newest(records.reader(), server);
  }

  /** Rows of the block table with greater numbers, in order. */
  public List<BlockRow> rowsAfter(BlockId after, int countMax) {
    return recordsAfter(after, countMax).stream().map(BlockRecord::row).toList();
  }

  /** As {@link #rowsAfter}, with their references. */
  public List<BlockRecord> recordsAfter(BlockId after, int countMax) {
    List<BlockRecord> blocks = new ArrayList<>();
    try (MetaReader.Cursor cursor =
        records.reader().scan(Table.BLOCK, Keys.of(after.value() + 1), Keys.END)) {
      while (blocks.size() < countMax && cursor.next()) {
        BlockId block = new BlockId(Keys.numberAt(cursor.key(), 0));
        blocks.add(BlockRecord.decode(block, cursor.value()));
      }
    }
    return blocks;
  }
}
