package io.distfs.integration.fsx;

import static io.distfs.integration.fsx.OpenMode.O_DIRECT;
import static io.distfs.integration.fsx.OpenMode.O_RDONLY;
import static io.distfs.integration.fsx.OpenMode.O_RDWR;
import static io.distfs.integration.fsx.Range.PAGE_BYTES;

import io.distfs.integration.fsx.FileView.Descriptor;
import io.distfs.integration.syscall.Attributes;
import io.distfs.integration.syscall.Data;
import io.distfs.integration.syscall.FailedCall;
import io.distfs.integration.syscall.LinuxError;
import io.distfs.integration.syscall.Mapping;
import java.util.Arrays;
import java.util.Optional;

/** The ways in which one mount reads one file, each compared with the oracle. */
record Reads(SharedFile file, FileView view) {
  void read() {
    Descriptor descriptor = view.descriptor(O_RDWR, O_RDONLY, O_DIRECT);
    read(descriptor, descriptor.fit(file.ranges().toRead()));
  }

  /** Reads through a descriptor that may use the page cache. */
  void readBuffered(Range range) {
    read(view.descriptor(O_RDWR, O_RDONLY), range);
  }

  private void read(Descriptor descriptor, Range range) {
    file.log(view, "pread " + range + " " + descriptor.mode());
    byte[] found = Data.preadAligned(descriptor.fd(), range.length(), range.offset());
    Mismatch.requireBytes(range.offset(), file.expected(range), found, false);
  }

  void sendfile(LocalFile target) {
    Descriptor descriptor = view.descriptor(O_RDWR, O_RDONLY, O_DIRECT);
    Range range = descriptor.fit(file.ranges().toRead());
    file.log(view, "sendfile " + range + " " + descriptor.mode());
    Mismatch.requireBytes(
        range.offset(),
        file.expected(range),
        target.receive(descriptor.fd(), range),
        view.isExemptAfterGrowth(Exemption.SHORT_SENDFILE));
  }

  /** False if this view keeps no mapping. */
  boolean readKeptMapping() {
    Range range = file.ranges().toRead().alignedTo(PAGE_BYTES);
    Optional<Mapping> whole = view.keptMapping(file.kind().sizeMax());
    if (whole.isPresent()) {
      file.log(view, "read kept mapping " + range);
      compare(new Mapping(whole.get().memory().asSlice(range.offset(), range.length())), range);
    }
    return whole.isPresent();
  }

  void readNewMapping() {
    Descriptor descriptor = view.descriptor(O_RDWR, O_RDONLY, O_DIRECT);
    Range range = file.ranges().toRead().alignedTo(PAGE_BYTES);
    file.log(view, "read new mapping " + range + " " + descriptor.mode());
    try (Mapping mapping = FileView.map(descriptor, range)) {
      compare(mapping, range);
    }
  }

  /** A mapping shows zeros from the end of the file to the end of that page, and then faults. */
  private void compare(Mapping mapping, Range range) {
    byte[] content = file.expected(range);
    Mismatch.requireBytes(
        range.offset(),
        Arrays.copyOf(content, Math.ceilDiv(content.length, PAGE_BYTES) * PAGE_BYTES),
        readUpToFault(mapping),
        view.isExemptAfterGrowth(Exemption.SHORT_MAPPING));
  }

  private static byte[] readUpToFault(Mapping mapping) {
    try {
      return mapping.bytes();
    } catch (FailedCall e) {
      if (e.errno() != LinuxError.EFAULT.number()) {
        throw e;
      }
      return new byte[0];
    }
  }

  /** The last check of a round, and its only {@code fstat}. */
  void readAllThenStat() {
    Descriptor descriptor = view.descriptor(O_RDWR);
    read(descriptor, new Range(0, file.kind().sizeMax()));
    file.log(view, "fstat");
    Mismatch.requireEqual("the size", file.size(), Attributes.fstat(descriptor.fd()).size());
  }
}
