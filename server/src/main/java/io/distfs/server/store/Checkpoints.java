package io.distfs.server.store;

import io.distfs.shared.sizing.DiskKind;
import java.io.IOException;
import java.nio.file.Path;
import java.util.function.BooleanSupplier;

/** Checkpoints of the state, handled without an open store. Stateless. */
public final class Checkpoints {
  private Checkpoints() {}

  /** As {@link RocksDbMetaStore#verify}, of a checkpoint, which stays unchanged. */
  public static void verify(Path checkpoint, BooleanSupplier isCancelled) {
    try (RocksTuning tuning =
        new RocksTuning(StoreSettings.DEFAULT, Long.MAX_VALUE, DiskKind.UNKNOWN)) {
      Generation generation = Generation.openCheckpoint(checkpoint, tuning);
      try {
        ChecksumScan.run(generation, isCancelled);
      } finally {
        generation.release();
      }
    }
  }

  /** Makes a checkpoint the state of a closed store, durably, without reading the old state. */
  public static void install(Path checkpoint, Path store) throws IOException {
    StateFolders folders = new StateFolders(store);
    Path folder = folders.next();
    StateFolders.adopt(checkpoint, folder);
    folders.commit(folder); // the next open deletes the old state
  }
}
