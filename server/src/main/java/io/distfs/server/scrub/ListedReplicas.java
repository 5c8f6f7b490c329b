package io.distfs.server.scrub;

import io.distfs.rules.query.StateFacts;
import io.distfs.rules.row.BlockRow;
import io.distfs.rules.row.MetaStore;
import io.distfs.server.metadata.MetadataState;
import io.distfs.shared.fs.BlockInfo;
import io.distfs.shared.id.BlockId;
import io.distfs.shared.id.ServerId;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The rows of the block table that list this server, as applied here. Thread-safe. */
public interface ListedReplicas {
  /** How far the log is applied. */
  long appliedIndex();

  /** The block's row; null if there is none, or it does not list this server. */
  @Nullable BlockInfo row(BlockId block);

  /** Visits those among the next rows of the table; returns where to go on, or null at its end. */
  @Nullable BlockId visitAfter(BlockId after, Consumer<BlockId> visitor);

  /** Of that server in that state. */
  static ListedReplicas of(MetadataState state, ServerId self) {
    return new ListedReplicas() {
      private static final int PAGE = 1024;

      @Override
      public long appliedIndex() {
        return state.appliedIndex();
      }

      @Override
      public @Nullable BlockInfo row(BlockId block) {
        try (MetaStore.Snapshot snapshot = state.snapshot()) {
          BlockInfo row = new StateFacts(snapshot).block(block);
          return row != null && row.servers().contains(self) ? row : null;
        }
      }

      @Override
      public @Nullable BlockId visitAfter(BlockId after, Consumer<BlockId> visitor) {
        List<BlockInfo> rows;
        try (MetaStore.Snapshot snapshot = state.snapshot()) {
          rows =
              new StateFacts(snapshot).rowsAfter(after, PAGE).stream().map(BlockRow::info).toList();
        }
        rows.stream()
            .filter(row -> row.servers().contains(self))
            .map(BlockInfo::block)
            .forEach(visitor);
        return rows.size() < PAGE ? null : rows.getLast().block();
      }
    };
  }
}
