package io.distfs.rules.apply;

import io.distfs.rules.row.Applied;
import io.distfs.rules.row.ClusterMapCodec;
import io.distfs.rules.row.Counters;
import io.distfs.rules.row.FormerClustersCodec;
import io.distfs.rules.row.Keys;
import io.distfs.rules.row.Level;
import io.distfs.rules.row.LinkIndex;
import io.distfs.rules.row.Members;
import io.distfs.rules.row.MembersCodec;
import io.distfs.rules.row.MetaStore;
import io.distfs.rules.row.MetaTransaction;
import io.distfs.rules.row.NumberCodec;
import io.distfs.rules.row.Records;
import io.distfs.rules.row.ReferenceBackfill;
import io.distfs.rules.row.Table;
import io.distfs.shared.cluster.ClusterMap;
import io.distfs.shared.cluster.ServerInfo;
import io.distfs.shared.id.ClusterId;
import io.distfs.shared.id.ServerId;
import io.distfs.shared.id.SessionId;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Makes of a state the first one of another cluster: the same files, and one server. The others may
 * come back to their places, with what blocks they have, or be replaced. Stateless.
 *
 * <p>The cluster it was of may have gone further, and may do so still. So no number that either of
 * them gives from now on stands for two things: a server that comes over may have blocks of later
 * entries than this state has seen.
 */
public final class Renewal {
  /** More than a cluster gives away before anybody misses its other servers. */
  static final long NUMBERS_SKIPPED = 1L << 32;

  private Renewal() {}

  /**
   * Writes the state anew, at the highest level: there is no server of an older version in the new
   * cluster.
   *
   * @param cluster the new one
   * @param left the only server it begins with
   */
  public static void renew(MetaStore store, ClusterId cluster, ServerInfo left) {
    renew(store, cluster, left, 0);
  }

  /**
   * The same for a state that may have been renewed before, and has been put back since.
   *
   * @param nextBlock block IDs below this are known to have been granted
   */
  public static void renew(MetaStore store, ClusterId cluster, ServerInfo left, long nextBlock) {
    Records records = new Records(store);
    ClusterMap old = records.clusterMap();
    ClusterMap map =
        new ClusterMap(cluster, old.epoch() + 1, old.created(), old.replicas(), List.of(left));
    List<ClusterId> former = new ArrayList<>(records.formerClusters());
    former.add(old.cluster());
    Counters counters = records.counters();
    counters.nextInode += NUMBERS_SKIPPED;
    counters.nextBlock = Math.max(counters.nextBlock, nextBlock) + NUMBERS_SKIPPED;
    counters.nextSession += NUMBERS_SKIPPED;
    counters.orphanSequence += NUMBERS_SKIPPED;
    // Without an entry the others would begin with an empty state, and not get this one.
    Applied applied = records.applied();
    Applied next = new Applied(Math.max(1, applied.index()), applied.time());
    byte[] linkIndex =
        records.level() < Level.DATA_SERVICES
            ? LinkIndex.start()
            : store.get(Table.META, Keys.META_LINK_INDEX);
    MetaTransaction backfill = new MetaTransaction(store);
    ReferenceBackfill.beginIfNeeded(backfill, records.level(), Level.HIGHEST, counters.blocks);
    List<MetaStore.Change> changes = new ArrayList<>(backfill.changes());
    changes.addAll(
        List.of(
            meta(Keys.META_APPLIED, next.encode()),
            meta(Keys.META_FORMAT, NumberCodec.encode(Level.format(Level.HIGHEST))),
            meta(Keys.META_COUNTERS, counters.encode()),
            meta(Keys.META_CLUSTER, ClusterMapCodec.encode(map, Level.HIGHEST)),
            meta(Keys.META_MEMBERS, MembersCodec.encode(members(records.members(), old, left))),
            new MetaStore.Change(Table.META, Keys.META_LINK_INDEX, linkIndex),
            meta(Keys.META_FORMER, FormerClustersCodec.encode(former)),
            new MetaStore.Change(Table.META, Keys.META_SERVER_STATES, null),
            new MetaStore.Change(Table.META, Keys.META_LOG_ENDS, null))); // logs begin anew
    store.write(changes);
  }

  /**
   * Whether a session was opened before the last renewal. The state may then lack commands that it
   * saw committed. Each renewal moves the IDs of sessions on by {@link #NUMBERS_SKIPPED}.
   */
  static boolean isOfFormerCluster(Records records, SessionId session) {
    return session.value() / NUMBERS_SKIPPED < records.formerClusters().size();
  }

  /** Whose place the one that is left has, or was about to take, does not come back. */
  private static Members members(Members known, ClusterMap old, ServerInfo left) {
    List<Members.Waiting> waiting = new ArrayList<>(known.waiting());
    Set<ServerId> taken = new HashSet<>();
    for (Members.Waiting each : waiting) {
      if (each.replaces() != null) {
        taken.add(each.replaces());
      }
    }
    for (ServerInfo server : old.servers()) {
      if (!taken.contains(server.id())) {
        waiting.add(new Members.Waiting(server, server.id()));
      }
    }
    waiting.removeIf(each -> each.isFor(left.id()));
    waiting.sort(Comparator.comparing(each -> each.server().id()));
    return new Members(known.newest(), waiting, known.pair(), known.copies());
  }

  private static MetaStore.Change meta(byte[] key, byte[] value) {
    return new MetaStore.Change(Table.META, key, value);
  }
}
