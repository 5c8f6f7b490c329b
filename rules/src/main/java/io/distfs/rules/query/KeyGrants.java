package io.distfs.rules.query;

import io.distfs.rules.row.MetaReader;
import io.distfs.rules.row.Records;
import io.distfs.shared.id.BlockId;
import io.distfs.shared.key.ScopedKey;

/** The block IDs that a scoped key may upload under, in one view of the state. Not thread-safe. */
public final class KeyGrants {
  private final Records records;
  private final Holdings holdings;

  /** Over a view of the state. */
  public KeyGrants(MetaReader reader, ScopedKey key) {
    this.records = new Records(reader);
    this.holdings = Holdings.of(records, key);
  }

  /** Whether it lies in an open grant of the key, and no command has named it. */
  public boolean hasUnused(BlockId block) {
    return holdings.hasUnused(block);
  }

  /** Whether nobody was granted it yet, so that a later state may give it to the key. */
  public boolean isAhead(BlockId block) {
    return block.value() >= records.counters().nextBlock;
  }
}
