package io.distfs.server.raft;

import io.distfs.server.damage.MetadataDamage;
import io.distfs.shared.id.ServerId;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/** The newest snapshot of a {@link RaftMember}. Thread-safe. */
public interface MemberSnapshots {
  /** A snapshot that failed its verification, by the index of its last entry. */
  record Damaged(long index, MetadataDamage damage) {}

  /** The last entry of the newest snapshot; 0 if there is none. */
  long index();

  /** The newest snapshot, if it is known to be damaged. */
  @Nullable Damaged damaged();

  /**
   * Reads the newest snapshot, if there is one; {@link #damaged} then has the result. May take
   * minutes.
   *
   * @throws FsException if that failed for another reason than damage; EINTR if cancelled
   */
  void verify(BooleanSupplier isCancelled);

  /**
   * Keeps the newest snapshot for a server, in place of an earlier one, until downloads are idle.
   *
   * @return see {@link RemoteSnapshot#reader}
   */
  long offer(ServerId to);

  /** Lets old snapshots be deleted once their downloads have ended; every few seconds. */
  void expireOffers();
}
