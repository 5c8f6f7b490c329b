package io.distfs.server.namespace;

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
