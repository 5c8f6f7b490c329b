package io.distfs.server.repair;

import io.distfs.rules.query.StateFacts;
import io.distfs.rules.row.BlockRow;
import io.distfs.rules.row.MetaStore;
import io.distfs.rules.row.ServerStates;
import io.distfs.rules.row.WalkRecord;
import io.distfs.shared.cluster.ClusterMap;
import io.distfs.shared.id.BlockId;
import io.distfs.shared.id.ServerId;
import io.distfs.shared.message.Walk;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** What repair reads of the replicated state, all as of one log entry. See {@link StateFacts}. */
interface RepairSnapshot extends AutoCloseable {
  long appliedIndex();

  ClusterMap map();

  ServerStates states();

  @Nullable BlockRow row(BlockId block);

  List<BlockRow> rowsAfter(BlockId after, int countMax);

  long newestReclaim(ServerId server);

  WalkRecord storedWalk();

  @Override
  void close();

  /** Takes over a snapshot of the metadata store. */
  static RepairSnapshot of(MetaStore.Snapshot snapshot) {
    StateFacts facts = new StateFacts(snapshot);
    return new RepairSnapshot() {
      @Override
      public long appliedIndex() {
        return facts.appliedIndex();
      }

      @Override
      public ClusterMap map() {
        return facts.clusterMap();
      }

      @Override
      public ServerStates states() {
        return facts.serverStates();
      }

      @Override
      public @Nullable BlockRow row(BlockId block) {
        return facts.row(block);
      }

      @Override
      public List<BlockRow> rowsAfter(BlockId after, int countMax) {
        return facts.rowsAfter(after, countMax);
      }

      @Override
      public long newestReclaim(ServerId server) {
        return facts.newestReclaim(server);
      }

      @Override
      public WalkRecord storedWalk() {
        return WalkRecord.read(snapshot, Walk.REPAIR);
      }

      @Override
      public void close() {
        snapshot.close();
      }
    };
  }
}
