package io.distfs.client.content;

import io.distfs.shared.fs.BlockInfo;
import io.distfs.shared.fs.Segment;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The content from which the kernel's pages of a file were read, where another client has changed
 * the file since. A recall usually has dirty pages written back before such a change. They come
 * later if the daemon was paused, and if an older kernel had them queued already. Confined to the
 * lock of {@link FileContent}.
 */
final class PageOrigins {
  /**
   * After so many separate reads no page from before the change can be left, and all count as read
   * again.
   */
  private static final int REREAD_RANGES_MAX = 16_384;

  /** Stands for a version that no chain of own changes begins with. */
  static final long FOREIGN = -1;

  private final CommittedContent.OwnChanges own;

  /** As each page was read, with this client's later writes; null while all pages are current. */
  private @Nullable SegmentMap former;

  /** What was read since the last change that may be foreign. */
  private Ranges reread = new Ranges();

  /** That change can still turn out to be an own one, whose outcome a query has overtaken. */
  private long versionBefore = FOREIGN;

  private @Nullable Ranges rereadBefore;

  PageOrigins(CommittedContent.OwnChanges own) {
    this.own = own;
  }

  /**
   * The content has changed in a way that is not known here.
   *
   * @param outgoing the map from before; null if it is not known
   * @param version its version, or {@link #FOREIGN} if the change is certainly not an own one
   */
  void superseded(@Nullable SegmentMap outgoing, long version) {
    settle(version);
    rereadBefore = former == null ? null : reread;
    versionBefore = version;
    if (former == null) {
      former = outgoing == null ? new SegmentMap(0) : outgoing;
    } else {
      for (Ranges.Range range : reread.all()) {
        former.assign(range.from(), range.to(), outgoing);
      }
    }
    reread = new Ranges();
    if (former.tooLarge()) {
      forgetMap();
    }
  }

  /** Takes back the last {@link #superseded}, if all changes up to this version are own. */
  void settle(long version) {
    if (versionBefore == FOREIGN || !own.madeAll(versionBefore, version)) {
      return;
    }
    if (rereadBefore == null) {
      clear();
    } else {
      rereadBefore.all().forEach(range -> reread.add(range.from(), range.to()));
      versionBefore = FOREIGN;
      rereadBefore = null;
    }
  }

  /** The kernel reads only pages that it does not have, and that await no write-back. */
  void read(long from, long to) {
    if (former != null) {
      reread.add(from, to);
      if (reread.count() > REREAD_RANGES_MAX) {
        clear();
      }
    }
  }

  /** This client's writes pass through the kernel's pages. */
  void written(List<Segment> segments, List<BlockInfo> blocks) {
    if (former != null) {
      former.overwrite(segments, blocks);
      if (former.tooLarge()) {
        forgetMap();
      }
    }
  }

  void cleared(long from, long to) {
    if (former != null) {
      former.assign(from, to, SegmentMap.ofEmpty(0));
    }
  }

  /** The parts of a range that were not read since the last foreign change. */
  List<Ranges.Range> outdated(long from, long to) {
    return former == null ? List.of() : reread.gaps(from, to);
  }

  /** For the {@link #outdated} parts. */
  @Nullable SegmentMap former() {
    return former;
  }

  long heapBytes() {
    return former == null ? 0 : former.heapBytes();
  }

  /** Outdated pages can then no longer be merged. */
  void forgetMap() {
    former = former == null ? null : new SegmentMap(0);
  }

  private void clear() {
    former = null;
    reread = new Ranges();
    versionBefore = FOREIGN;
    rereadBefore = null;
  }
}
