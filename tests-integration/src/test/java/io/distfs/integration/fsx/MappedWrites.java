package io.distfs.integration.fsx;

import static io.distfs.integration.fsx.Range.PAGE_BYTES;
import static io.distfs.integration.syscall.Flags.MAP_SHARED;
import static io.distfs.integration.syscall.Flags.MS_SYNC;
import static io.distfs.integration.syscall.Flags.PROT_READ;
import static io.distfs.integration.syscall.Flags.PROT_WRITE;

import io.distfs.integration.syscall.Attributes;
import io.distfs.integration.syscall.Data;
import io.distfs.integration.syscall.FailedCall;
import io.distfs.integration.syscall.LinuxError;
import io.distfs.integration.syscall.Mapping;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.random.RandomGenerator;

/**
 * Several mounts map the same pages and change disjoint bytes of them before any calls msync, so
 * that each has dirty pages without the others' bytes.
 */
record MappedWrites(SharedFile file, List<FileView> views, RandomGenerator random) {
  private static final int PAGES_MAX = 3;
  private static final int STORES_MAX = 8;

  private record Mapper(FileView view, int fd, Mapping mapping) {}

  /** False if the file is empty, or the mounts cannot share a mapping. */
  boolean perform() {
    long start = Math.min(file.ranges().toChange().offset(), file.size() - 1);
    if (start < 0) {
      return false;
    }
    start -= start % PAGE_BYTES;
    int length = PAGE_BYTES * random.nextInt(1, PAGES_MAX + 1);
    Range pages = new Range(start, (int) Math.min(length, file.size() - start));
    List<Mapper> mappers = new ArrayList<>();
    try {
      views.forEach(view -> map(view, pages, mappers));
      if (mappers.isEmpty()) {
        return false;
      }
      storeAll(mappers, pages);
      Collections.shuffle(mappers, random);
      for (Mapper mapper : mappers) {
        file.log(mapper.view(), "msync");
        mapper.mapping().msync(MS_SYNC);
      }
    } finally {
      mappers.forEach(mapper -> mapper.mapping().close());
    }
    file.ranges().changed(pages);
    views.forEach(view -> new Reads(file, view).readBuffered(pages));
    return true;
  }

  private void map(FileView view, Range pages, List<Mapper> mappers) {
    int fd = view.descriptor(OpenMode.O_RDWR).fd();
    file.log(view, "fstat, and map " + pages);
    Mismatch.requireEqual("the size", file.size(), Attributes.fstat(fd).size());
    try {
      Mapping mapping =
          Mapping.mmap(fd, pages.length(), PROT_READ | PROT_WRITE, MAP_SHARED, pages.offset());
      mappers.add(new Mapper(view, fd, mapping));
    } catch (FailedCall e) {
      if (e.errno() != LinuxError.ENODEV.number()) { // see FileView#map
        throw e;
      }
    }
  }

  private void storeAll(List<Mapper> mappers, Range pages) {
    int stores = random.nextInt(2, STORES_MAX + 1);
    for (int at = 0; at < pages.length(); ) {
      int length =
          Math.min(1 + random.nextInt(2 * pages.length() / stores + 1), pages.length() - at);
      if (random.nextInt(4) > 0) {
        store(mappers.get(random.nextInt(mappers.size())), pages, at, length);
      }
      at += length;
    }
  }

  /** Now and then by write(2), which must not be undone either. */
  private void store(Mapper mapper, Range pages, int at, int length) {
    Range range = new Range(pages.offset() + at, length);
    byte[] bytes = new byte[length];
    random.nextBytes(bytes);
    boolean isCall = random.nextInt(6) == 0;
    file.log(mapper.view(), (isCall ? "pwrite " : "store ") + range);
    if (isCall) {
      Mismatch.requireEqual("the count", length, Data.pwrite(mapper.fd(), bytes, range.offset()));
    } else {
      // Not Mapping.put, which pins the pages: an invalidation would not wait for its copy.
      mapper.mapping().memory().asSlice(at, length).asByteBuffer().put(bytes);
    }
    file.changed(mapper.view(), oracle -> oracle.write(range.offset(), bytes));
  }
}
