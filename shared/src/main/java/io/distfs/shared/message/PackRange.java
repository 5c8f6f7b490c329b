package io.distfs.shared.message;

import io.distfs.shared.fs.Extent;
import io.distfs.shared.id.InodeId;

/** A range of a file whose bytes have been copied into a pack. Internal. Immutable. */
public sealed interface PackRange {
  /** The file; for a row of the history, its inode in a snapshot that shows the row. */
  InodeId inode();

  /** Bytes. */
  int length();

  /** Where the copy begins in the pack. */
  int target();

  /** The same, so many bytes further into the pack. */
  PackRange shifted(int bytes);

  /** Copied from a block. */
  record Stored(InodeId inode, Extent source, int target) implements PackRange {
    @Override
    public int length() {
      return source.length();
    }

    @Override
    public Stored shifted(int bytes) {
      return new Stored(inode, source, target + bytes);
    }
  }

  /** Copied from one whole inline segment, as of that content version. */
  record Inline(InodeId inode, long contentVersion, long offset, int length, int target)
      implements PackRange {
    @Override
    public Inline shifted(int bytes) {
      return new Inline(inode, contentVersion, offset, length, target + bytes);
    }
  }
}
