package io.distfs.mount.pagecache;

import io.distfs.client.vfs.Vfs;
import io.distfs.mount.pagecache.ShortReads.Origin;
import io.distfs.shared.fs.Attributes;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.message.Mutation;
import java.util.function.BooleanSupplier;
import java.util.function.LongPredicate;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * The requests other than writes after which the kernel changes its cached size. Each response
 * returns whether the kernel has taken it. Thread-safe.
 */
final class FileResizes {
  private final Vfs vfs;
  private final CachedFiles files;
  private final FileWrites writes;

  FileResizes(Vfs vfs, CachedFiles files, FileWrites writes) {
    this.vfs = vfs;
    this.files = files;
    this.writes = writes;
  }

  void truncate(
      InodeId inode, int thread, Supplier<Attributes> call, Predicate<Attributes> response) {
    CachedFile file = files.find(inode);
    if (file == null) {
      Attributes after = call.get();
      files.truncated(inode, after.size());
      responded(inode, response.test(after));
      return;
    }
    Origin origin = new Origin(thread, CachedFile.now());
    try (var _ = file.beginChange(origin)) {
      Attributes after = call.get();
      file.truncated(origin, after.size());
      responded(inode, response.test(after));
    }
    // Only now: the kernel writes no dirty page back while it truncates. If its size has changed,
    // it invalidates all pages itself.
    writes.dropExposed(inode, file);
  }

  /** An open with O_TRUNC. The kernel's size is 0 only when the opener has got the response. */
  boolean respondEmptied(InodeId inode, BooleanSupplier response) {
    CachedFile file = files.get(inode);
    Origin origin = new Origin(0, CachedFile.now());
    try (var _ = file.beginChange(origin)) {
      file.truncated(origin, 0);
      boolean isTaken = response.getAsBoolean();
      responded(inode, isTaken);
      return isTaken;
    }
  }

  void allocate(
      Vfs.OpenFile handle, int thread, KernelFiles.Allocation range, BooleanSupplier response) {
    InodeId inode = handle.inode();
    CachedFile file = files.get(inode);
    long begun = CachedFile.now();
    boolean extendsFile = (range.mode() & Mutation.Allocate.KEEP_SIZE) == 0;
    try (var _ = file.beginChange(new Origin(thread, begun))) {
      boolean knewSize =
          extendsFile
              && vfs.mayKeepContent(inode, begun)
              && !file.pages.mayExceedSize(vfs.getAttributes(inode).size());
      vfs.allocate(handle, range.mode(), range.offset(), range.length());
      writes.dropExposed(inode, file);
      long end = range.offset() + range.length();
      writes.refreshSize(handle, file, extendsFile ? end : 0, 0);
      // The kernel zeroes beyond its size after the response. Unless those bytes are new, a read
      // until then has to raise the size itself, so the lower bound stays.
      if (knewSize && vfs.mayKeepContent(inode, begun)) {
        file.extended(end);
      } else if (extendsFile) {
        file.mayGrow(end);
      }
      responded(inode, response.getAsBoolean());
    }
  }

  void copy(Vfs.OpenFile handle, int thread, LongSupplier call, LongPredicate response) {
    InodeId target = handle.inode();
    CachedFile file = files.get(target);
    try (var _ = file.beginChange(new Origin(thread, CachedFile.now()))) {
      long end = call.getAsLong();
      writes.dropExposed(target, file);
      writes.refreshSize(handle, file, end, 0);
      file.extended(end);
      responded(target, response.test(end));
    }
  }

  private void responded(InodeId inode, boolean isTaken) {
    if (!isTaken) {
      files.ignored(inode);
    }
  }
}
