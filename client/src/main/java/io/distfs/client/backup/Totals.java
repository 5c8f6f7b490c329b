package io.distfs.client.backup;

import io.distfs.shared.fs.FileType;

/** Counts files and bytes as a {@link Head} does. Immutable. */
public record Totals(long files, long bytes) {
  static final Totals NONE = new Totals(0, 0);

  /** Saturates, since two sparse files can exceed a long. */
  Totals plusFile(long size) {
    return new Totals(files + 1, bytes + Math.min(size, Long.MAX_VALUE - bytes));
  }

  Totals plus(Item.Node node) {
    return node.type() == FileType.DIRECTORY
        ? this
        : plusFile(node.type() == FileType.REGULAR ? node.stat().size() : 0);
  }
}
