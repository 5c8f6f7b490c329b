package io.distfs.server.raft;

import io.distfs.server.damage.MetadataDamage;
import io.distfs.shared.cluster.HostPort;
import io.distfs.shared.id.ServerId;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/** What the log is applied to. All calls but {@link #appliedIndex} come from one thread. */
public interface ReplicatedState {
  /**
   * Applies one committed entry; the result goes to the proposer on this server. Deterministic. An
   * exception here stops the node: the state would differ between servers.
   */
  Object apply(long index, ByteBuffer entry);

  /** Index of the last entry whose effect is in the state; entries up to it are not applied. */
  long appliedIndex();

  /** Does ahead of {@link #saveSnapshot} what need not hold up entries. Thread-safe; may block. */
  default void prepareSnapshot() {}

  /** Writes the whole state into an empty folder. */
  void saveSnapshot(Path folder) throws IOException;

  /** Replaces the whole state by that of the folder; readers are kept out meanwhile. */
  void loadSnapshot(Path folder) throws IOException;

  /**
   * Checks the contents of a folder that {@link #saveSnapshot} wrote on any server. Thread-safe.
   *
   * @throws FsException caused by a {@link MetadataDamage} if they are damaged
   */
  default void verifySnapshot(Path folder, BooleanSupplier isCancelled) {}

  /** This server leads from now on, in this term. */
  void leadershipBegan(long term);

  /** This server leads no more. */
  void leadershipEnded();

  /** Where a server listens as far as the state tells, or null. Thread-safe. */
  default @Nullable HostPort address(ServerId server) {
    return null;
  }
}
