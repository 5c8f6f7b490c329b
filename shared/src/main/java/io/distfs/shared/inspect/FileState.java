package io.distfs.shared.inspect;

import io.distfs.shared.id.SessionId;
import java.util.List;

/**
 * What can make one file slow. Immutable.
 *
 * @param leases the sessions that hold one
 * @param changesHands whether mounts keep taking its write lease from each other
 * @param layout of its first {@link FileMap#SEGMENTS_MAX} extents
 */
public record FileState(
    FileLocks locks, List<SessionId> leases, boolean changesHands, Layout layout) {
  public FileState {
    leases = List.copyOf(leases);
  }

  public record Layout(long extents, long bytes, long underReplicatedBlocks) {
    public static final Layout EMPTY = new Layout(0, 0, 0);
  }
}
