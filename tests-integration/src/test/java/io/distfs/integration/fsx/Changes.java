package io.distfs.integration.fsx;

import static io.distfs.integration.fsx.OpenMode.O_APPEND;
import static io.distfs.integration.fsx.OpenMode.O_DIRECT;
import static io.distfs.integration.fsx.OpenMode.O_RDONLY;
import static io.distfs.integration.fsx.OpenMode.O_RDWR;
import static io.distfs.integration.syscall.Flags.SEEK_CUR;

import io.distfs.integration.fsx.FileView.Descriptor;
import io.distfs.integration.syscall.Data;
import io.distfs.integration.syscall.FailedCall;
import io.distfs.integration.syscall.LinuxError;
import java.util.Arrays;
import java.util.random.RandomGenerator;

/** The ways in which one mount changes one file, each repeated on the oracle. */
record Changes(SharedFile file, FileView view, RandomGenerator random) {
  void write() {
    Descriptor descriptor = view.descriptor(O_RDWR, O_DIRECT);
    Range range = descriptor.fit(file.ranges().toChange());
    Mismatch.requireEqual("the count", range.length(), write(descriptor, range));
  }

  /** False if the file is full, or this view does not append. */
  boolean append() {
    if (!canAppend()) {
      return false;
    }
    Range range = rangeAtEnd();
    Mismatch.requireEqual("the count", range.length(), write(view.descriptor(O_APPEND), range));
    return true;
  }

  /** Whether the write was refused; one that only overwrites is not. */
  boolean writeUnderFullQuota(Ballast ballast) {
    Descriptor descriptor =
        canAppend()
            ? view.descriptor(O_RDWR, O_DIRECT, O_APPEND)
            : view.descriptor(O_RDWR, O_DIRECT);
    Range range =
        descriptor.mode() == O_APPEND ? rangeAtEnd() : descriptor.fit(file.ranges().toChange());
    file.log(view, "the quota is full for the next write");
    ballast.fill();
    int count = 0;
    try {
      count = write(descriptor, range);
    } catch (FailedCall e) {
      if (e.errno() != LinuxError.EDQUOT.number()) {
        throw e;
      }
    }
    ballast.empty();
    file.log(view, "it wrote %d of %d bytes".formatted(count, range.length()));
    view.descriptors().forEach(this::checkNoErrorIsLeft);
    return count < range.length();
  }

  private void checkNoErrorIsLeft(Descriptor descriptor) {
    file.log(view, "fsync " + descriptor.mode());
    Data.fsync(descriptor.fd());
  }

  private boolean canAppend() {
    return view.has(O_APPEND) && file.size() < file.kind().sizeMax();
  }

  private Range rangeAtEnd() {
    long size = file.size();
    return new Range(size, (int) Math.min(file.ranges().length(), file.kind().sizeMax() - size));
  }

  private int write(Descriptor descriptor, Range range) {
    boolean appends = descriptor.mode() == O_APPEND;
    byte[] bytes = bytesWithoutZeros(range.length());
    file.log(view, "write " + range + " " + descriptor.mode());
    file.ranges().changed(range);
    int count =
        Math.toIntExact(
            appends
                ? Data.write(descriptor.fd(), bytes)
                : Data.pwriteAligned(descriptor.fd(), bytes, range.offset(), 0));
    file.changed(view, oracle -> oracle.write(range.offset(), Arrays.copyOf(bytes, count)));
    if (appends) {
      checkOffsetIsAtEnd(descriptor);
    }
    return count;
  }

  private void checkOffsetIsAtEnd(Descriptor descriptor) {
    long offset = Data.lseek(descriptor.fd(), 0, SEEK_CUR);
    boolean isExempt =
        offset < file.size()
            ? view.isExemptAfterGrowth(Exemption.APPEND_OFFSET_AFTER_GROWTH)
            : view.isExemptAfterTruncation(Exemption.APPEND_OFFSET_AFTER_TRUNCATION);
    if (!isExempt) {
      Mismatch.requireEqual("the offset after the append", file.size(), offset);
    }
  }

  /** So that a byte that was wrongly zeroed always shows. */
  private byte[] bytesWithoutZeros(int length) {
    byte[] bytes = new byte[length];
    random.nextBytes(bytes);
    for (int i = 0; i < length; i++) {
      bytes[i] |= 1;
    }
    return bytes;
  }

  void truncate() {
    long size = file.ranges().newSize();
    file.log(view, "ftruncate " + size);
    Data.ftruncate(view.descriptor(O_RDWR, O_DIRECT, O_APPEND).fd(), size);
    file.changed(view, oracle -> oracle.truncate(size));
    view.truncated();
  }

  void allocate(int mode) {
    Range range = file.ranges().toChange();
    file.log(view, "fallocate %s mode %#x".formatted(range, mode));
    file.ranges().changed(range);
    Data.fallocate(view.descriptor(O_RDWR, O_DIRECT).fd(), mode, range.offset(), range.length());
    file.changed(view, oracle -> oracle.allocate(mode, range));
  }

  /**
   * Copies from this file to any. False for a copy within the file that overlaps, or that reaches
   * beyond the end, which it may itself move.
   */
  boolean copyTo(SharedFile target) {
    Range wanted = file.ranges().toRead();
    long offset = target.ranges().toChange().offset();
    Range to = new Range(offset, (int) Math.min(wanted.length(), target.kind().sizeMax() - offset));
    Range from = new Range(wanted.offset(), to.length());
    if (target.kind() == file.kind() && (from.overlaps(to) || from.end() > file.size())) {
      return false;
    }
    FileView targetView = target.openOn(view.mount());
    String call = "copy_file_range %s %s to %s %s".formatted(file.kind(), from, target.kind(), to);
    file.log(view, call);
    if (target.kind() != file.kind()) {
      target.log(targetView, call);
    }
    byte[] bytes = file.expected(from);
    int targetFd = targetView.descriptor(O_RDWR).fd();
    int copied = copy(from, targetFd, offset);
    if (copied < bytes.length && view.isExemptAfterGrowth(Exemption.SHORT_COPY)) {
      // Completing it keeps the rest of the round independent of the kernel's timing.
      byte[] rest = Arrays.copyOfRange(bytes, copied, bytes.length);
      copied += Math.toIntExact(Data.pwrite(targetFd, rest, offset + copied));
    }
    Mismatch.requireEqual("the count", bytes.length, copied);
    target.ranges().changed(to);
    target.changed(targetView, oracle -> oracle.write(offset, bytes));
    return true;
  }

  private int copy(Range from, int targetFd, long targetOffset) {
    int sourceFd = view.descriptor(O_RDWR, O_RDONLY).fd();
    long copied = 0;
    long count;
    do {
      count =
          Data.copyFileRange(
              sourceFd,
              from.offset() + copied,
              targetFd,
              targetOffset + copied,
              from.length() - copied);
      copied += count;
    } while (count > 0 && copied < from.length());
    return Math.toIntExact(copied);
  }

  void fsync() {
    file.log(view, "fsync");
    Data.fsync(view.descriptor(O_RDWR).fd());
  }

  /** The view's next operation opens them again, which may be after other mounts' turns. */
  void closeSome() {
    file.log(view, "close " + view.closeSome());
  }
}
