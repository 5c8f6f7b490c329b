package io.distfs.server.metadata;

import io.distfs.rules.row.MetaStore;
import io.distfs.shared.transport.Responder;

/** A read of the state: it responds, or throws FsException. */
@FunctionalInterface
public interface Read {
  /** Any access to the snapshot may throw, to stop the read or to run it again later. */
  void run(MetaStore.Snapshot snapshot, Responder responder);
}
