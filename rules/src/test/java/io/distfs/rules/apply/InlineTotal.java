package io.distfs.rules.apply;

import io.distfs.rules.row.Counters;
import io.distfs.rules.row.Keys;
import io.distfs.rules.row.MetaStore;
import io.distfs.rules.row.Records;
import io.distfs.rules.row.Table;
import java.util.List;

/** Pretends that a state has much inline data. */
public final class InlineTotal {
  private InlineTotal() {}

  public static void plant(MetaStore store, long bytes) {
    Counters counters = new Records(store).counters();
    counters.inlineBytes = bytes;
    store.write(List.of(new MetaStore.Change(Table.META, Keys.META_COUNTERS, counters.encode())));
  }
}
