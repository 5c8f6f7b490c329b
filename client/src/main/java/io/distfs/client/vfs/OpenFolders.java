package io.distfs.client.vfs;

import io.distfs.client.loss.MountLosses;
import io.distfs.client.meta.HeldInodes;
import io.distfs.shared.id.InodeId;
import java.util.concurrent.ConcurrentHashMap;

/**
 * How often each folder is open here. One that is removed meanwhile keeps its attributes until its
 * last close, as a file does. As many as the front end holds open; thread-safe.
 */
final class OpenFolders implements HeldInodes {
  private final MountLosses losses;
  private final ConcurrentHashMap<InodeId, Open> opens = new ConcurrentHashMap<>();

  private record Open(int count, MountLosses.Watch watch) {
    Open plus(int more) {
      return new Open(count + more, watch);
    }
  }

  OpenFolders(MountLosses losses) {
    this.losses = losses;
  }

  @Override
  public boolean holds(InodeId inode) {
    return opens.containsKey(inode);
  }

  void open(InodeId inode) {
    Open _ =
        opens.compute(
            inode, (_, open) -> open == null ? new Open(1, losses.watch()) : open.plus(1));
  }

  /** What those who have it open were told of losses; as of a new open if nobody has. */
  MountLosses.Watch watch(InodeId inode) {
    Open open = opens.get(inode);
    return open == null ? losses.watch() : open.watch;
  }

  /** Ends an open; true if it was the last. */
  boolean close(InodeId inode) {
    return opens.computeIfPresent(inode, (_, open) -> open.count == 1 ? null : open.plus(-1))
        == null;
  }
}
