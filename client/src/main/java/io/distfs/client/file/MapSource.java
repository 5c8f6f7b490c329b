package io.distfs.client.file;

import io.distfs.shared.fs.FileMap;
import io.distfs.shared.id.InodeId;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Internal: file maps that need no request of their own. Thread-safe. */
public interface MapSource {
  /** The whole map of a regular file, valid at some moment during the call, or null. May block. */
  @Nullable FileMap takeMap(InodeId inode);

  /** As {@link #takeMap}, but starts no prefetch and does not block. */
  @Nullable FileMap takeCachedMap(InodeId inode);

  /**
   * A file of this size was read whole. Returns those that are likely to follow. Does not block.
   */
  List<FileMap> mapsAfter(InodeId inode, long bytes);
}
