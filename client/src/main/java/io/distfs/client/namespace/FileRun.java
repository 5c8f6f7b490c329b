package io.distfs.client.namespace;

import io.distfs.client.namespace.ListingIndex.Kind;
import io.distfs.shared.fs.FileMap;
import io.distfs.shared.id.InodeId;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Readahead across files: notices that whole files are read in listing order, and chooses those
 * whose blocks to fetch next. Not thread-safe; no I/O.
 */
final class FileRun {
  /** Half of it is fetched at a time, as two spans. */
  private static final int WINDOW_BYTES_MAX = 5 << 20;

  /** A reader may skip some files, or have several threads. */
  private static final int EXPECTED_MAX = 4;

  /** Bounds the time that one read spends here. */
  private static final int STEPS_MAX = 128;

  private final ListingIndex index;
  private final Function<InodeId, @Nullable FileMap> maps;
  private List<InodeId> expected = List.of();
  private long windowBytes;

  FileRun(ListingIndex index, Function<InodeId, @Nullable FileMap> maps) {
    this.index = index;
    this.maps = maps;
  }

  /**
   * See {@link io.distfs.client.file.MapSource#mapsAfter}. The window is twice what the run has
   * read.
   */
  List<FileMap> after(InodeId file, long bytes) {
    windowBytes = expected.contains(file) ? Math.min(WINDOW_BYTES_MAX, windowBytes + 2 * bytes) : 0;
    List<InodeId> following = following(file);
    expected = following.stream().limit(EXPECTED_MAX).toList();
    List<FileMap> chosen = new ArrayList<>();
    long left = windowBytes;
    for (InodeId next : following) {
      FileMap map = maps.apply(next);
      if (map != null) {
        left -= map.attributes().size();
        if (left < 0) {
          break;
        }
        chosen.add(map);
      }
    }
    return chosen;
  }

  private List<InodeId> following(InodeId file) {
    List<ListingIndex.Entry> walk = new ArrayList<>();
    index.walk(file, false, entry -> walk.add(entry) && walk.size() < STEPS_MAX);
    return walk.stream()
        .skip(1)
        .filter(entry -> entry.kind() == Kind.MAP && entry.inlineBytes() == 0)
        .map(ListingIndex.Entry::inode)
        .toList();
  }
}
