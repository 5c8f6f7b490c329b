package io.distfs.server.store;

import io.distfs.rules.row.InMemoryMetaStore;
import io.distfs.rules.row.MetaStore;

/** The store of the core's tests keeps the contract of the real one. */
class InMemoryMetaStoreTest extends MetaStoreContract {
  private final InMemoryMetaStore store = new InMemoryMetaStore();

  @Override
  MetaStore store() {
    return store;
  }
}
