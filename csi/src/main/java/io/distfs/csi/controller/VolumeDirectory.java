package io.distfs.csi.controller;

import io.distfs.client.tree.TreePurge;
import io.distfs.csi.rpc.Calls;
import io.distfs.csi.rpc.Names;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.fs.FileName;
import io.grpc.Status;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * The directory {@code ROOT/ID}, which holds all that the driver knows of a volume. Thread-safe.
 *
 * <pre>
 * ID/            the quota, the snapshots, and the creation request in an xattr
 *   data/        what pods see; the volume exists exactly while this does
 *   .new-UUID/   one attempt to build data
 *   .old-UUID/   to be removed
 * </pre>
 *
 * <p>A tree is renamed before it is removed. A controller that is still building it, unknown to
 * this one, then cannot rename it to {@code data}.
 */
record VolumeDirectory(String id, Directory directory, String request) {
  /** Only a directory with this xattr is the driver's to change. */
  static final String REQUEST = "user.csi.distfs.io.request";

  /** NAMESPACE/NAME of the claim for which it was created, for people. */
  static final String CLAIM = "user.csi.distfs.io.claim";

  private static final String NEW = ".new-";
  private static final String OLD = ".old-";

  /** Null unless the driver has made a directory of this name. */
  static @Nullable VolumeDirectory find(Directory root, String id) {
    Directory directory = root.child(id);
    String request = directory == null ? null : directory.xattr(REQUEST);
    return directory == null || request == null
        ? null
        : new VolumeDirectory(id, directory, request);
  }

  /** Null unless the volume is complete and not deleted. */
  static @Nullable VolumeDirectory existing(Directory root, String id) {
    VolumeDirectory volume = find(root, id);
    return volume != null && volume.hasData() ? volume : null;
  }

  /** An existing volume; NOT_FOUND. */
  static VolumeDirectory require(Directory root, String id) {
    VolumeDirectory volume = existing(root, id);
    if (volume == null) {
      throw Calls.error(
          Status.NOT_FOUND, "volume %s does not exist, or was not created by this driver", id);
    }
    return volume;
  }

  static String draftName() {
    return NEW + UUID.randomUUID();
  }

  /**
   * By the listing: a lookup would recall the pods' leases, and end the session of a paused mount.
   */
  boolean hasData() {
    return named(Names.DATA).contains(Names.DATA);
  }

  List<String> drafts() {
    return named(NEW);
  }

  /** Marks an entry for removal, unless it is gone. */
  void discard(String name) {
    try {
      directory.rename(name, OLD + UUID.randomUUID());
    } catch (FsException e) {
      if (e.errno() != Errno.ENOENT && e.errno() != Errno.ESTALE) {
        throw e;
      }
    }
  }

  void removeDiscarded() {
    named(OLD)
        .forEach(
            name -> TreePurge.remove(directory.access(), directory.inode(), FileName.of(name)));
  }

  private List<String> named(String prefix) {
    return directory
        .children(0)
        .map(entry -> entry.name().toString())
        .filter(name -> name.startsWith(prefix))
        .toList();
  }
}
