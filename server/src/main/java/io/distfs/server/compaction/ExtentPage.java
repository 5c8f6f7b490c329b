package io.distfs.server.compaction;

import io.distfs.rules.query.StoredExtents;
import io.distfs.rules.row.ExtentTable;
import io.distfs.rules.row.FileRange;
import io.distfs.rules.row.MetaReader;
import io.distfs.shared.fs.Extent;
import io.distfs.shared.id.BlockId;
import io.distfs.shared.id.InodeId;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BiConsumer;

/**
 * The first live extents that begin in a range, in whole windows unless one is longer than a page.
 * Valid while its view of the state is open.
 *
 * @param rest what is left of the range
 */
record ExtentPage(ExtentTable table, List<OwnedExtent> extents, FileRange rest)
    implements ExtentTable {
  static final int ROWS = 8192;

  static ExtentPage read(MetaReader reader, FileRange range) {
    List<OwnedExtent> extents = new ArrayList<>();
    AtomicReference<FileRange.Position> next = new AtomicReference<>(range.to());
    StoredExtents table = new StoredExtents(reader);
    table.visit(
        range,
        (inode, extent) -> {
          OwnedExtent owned = new OwnedExtent(inode, extent);
          if (endsBefore(extents, owned)) {
            next.set(FileRange.of(inode, extent).from());
            return false;
          }
          return extents.add(owned);
        });
    return new ExtentPage(table, extents, range.startingAt(Objects.requireNonNull(next.get())));
  }

  private static boolean endsBefore(List<OwnedExtent> page, OwnedExtent next) {
    return page.size() >= 2 * ROWS
        || (page.size() >= ROWS
            && !FragmentPlanner.window(page.getLast()).equals(FragmentPlanner.window(next)));
  }

  @Override
  public void forEach(Inodes inodes, BiConsumer<InodeId, Extent> visitor) {
    for (OwnedExtent owned : extents) {
      if (owned.inode().value() >= inodes.from()
          && Long.compareUnsigned(owned.inode().value(), inodes.to()) < 0) {
        visitor.accept(owned.inode(), owned.extent());
      }
    }
  }

  @Override
  public Referenced referenced(BlockId block) {
    return table.referenced(block);
  }
}
