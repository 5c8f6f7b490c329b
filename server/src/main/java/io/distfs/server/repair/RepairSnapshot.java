package io.distfs.server.repair;

import io.distfs.server.namespace.BlockRow;
import io.distfs.server.namespace.Level;
import io.distfs.server.namespace.MetaStore;
import io.distfs.server.namespace.ServerStates;
import io.distfs.server.namespace.StateFacts;
import io.distfs.shared.cluster.ClusterMap;
import io.distfs.shared.id.BlockId;
import io.distfs.shared.id.ServerId;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** What repair reads of the replicated state, all as of one log entry. See {@link StateFacts}. */
interface RepairSnapshot extends AutoCloseable {
  long appliedIndex();

  long level();

  ClusterMap map();

  ServerStates states();

  @Nullable BlockRow row(BlockId block);

  List<BlockRow> rowsAfter(BlockId after, int countMax);

  long newestReclaim(ServerId server);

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
      public long level() {
        return Level.of(snapshot);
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
      public void close() {
        snapshot.close();
      }
    };
  }
}
