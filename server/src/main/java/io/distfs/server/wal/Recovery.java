package io.distfs.server.wal;

import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.libc.RawFile;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/**
 * Reads a log as it was left, by a crash too, and checks all of it. An end that was being written
 * is cut off: nobody was told that it is there. Whatever else is missing or damaged is refused:
 * this server would have forgotten what it acknowledged. Used once, by one thread.
 */
final class Recovery {
  private final WalFolder folder;
  private final List<WalFile> files = new ArrayList<>();
  private final List<Long> marked = new ArrayList<>();
  private final List<Path> obsolete = new ArrayList<>();

  /** The last file without a head; null if there is none that counts. */
  private @Nullable Path lastUnused;

  /** Where the entries of the last file end. */
  private int end;

  private Recovery(WalFolder folder) {
    this.folder = folder;
  }

  /**
   * What was found.
   *
   * @param files those with entries, or with the number of the first one to come
   * @param marked indices of the marked entries
   * @param nextNumber of the next file
   */
  record Found(List<WalFile> files, List<Long> marked, long nextNumber) {}

  /**
   * Opens a log, or an empty folder.
   *
   * @throws FsException EIO where entries are damaged or missing, EOPNOTSUPP for another version
   */
  static Found run(WalFolder folder) throws IOException {
    Recovery recovery = new Recovery(folder);
    boolean done = false;
    try {
      Found found = recovery.all();
      done = true;
      return found;
    } finally {
      if (!done) {
        recovery.files.forEach(WalFile::close);
      }
    }
  }

  private Found all() throws IOException {
    SortedMap<Long, Path> paths = folder.list();
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment memory = arena.allocate(WalFolder.FILE_BYTES, Long.BYTES);
      for (Path path : paths.values()) {
        one(path, memory);
      }
      if (!files.isEmpty()) {
        settleEnd(files.getLast(), memory);
      }
    }
    for (Path path : obsolete) { // from the first on: what is left is a whole log at any time
      Files.delete(path);
    }
    folder.forceNames();
    return new Found(
        List.copyOf(files), List.copyOf(marked), paths.isEmpty() ? 1 : paths.lastKey() + 1);
  }

  private void one(Path path, MemorySegment memory) throws IOException {
    RawFile file = RawFile.open(path, 0);
    boolean kept = false;
    try {
      ByteBuffer bytes = bytes(path, file, memory);
      FileHead head = FileHead.of(bytes, path.toString());
      if (head == null) {
        unused(path, bytes);
        return;
      }
      if (head.begins()) {
        lastUnused = null;
        files.forEach(WalFile::close);
        files.forEach(before -> obsolete.add(before.path()));
        files.clear();
        marked.clear();
      } else {
        requireNext(head, path);
      }
      FileScan scan = FileScan.of(bytes, head);
      WalFile found = new WalFile(path, file, head, scan.records());
      files.add(found);
      kept = true;
      marked.addAll(scan.marked());
      end = scan.end();
      requireEnd(found, bytes);
    } finally {
      if (!kept) {
        file.close();
      }
    }
  }

  /**
   * A file made in advance. A crash may have left something of the first write to it; but of a
   * log's very first file the head is written alone.
   */
  private void unused(Path path, ByteBuffer bytes) {
    if (!files.isEmpty()) {
      WalFile last = files.getLast();
      FileScan.requireNoneBehind(bytes, 0, last.head().log(), last.last(), path.toString());
    } else if (!FileHead.isZero(bytes)) {
      throw new FsException(Errno.EIO, path + " has entries, but no head");
    }
    obsolete.add(path);
    lastUnused = path;
  }

  /** A file that was ended in order is as long as what is in it. */
  private void requireEnd(WalFile file, ByteBuffer bytes) {
    String name = file.path().toString();
    FileScan.requireNoneBehind(bytes, end, file.head().log(), file.last(), name);
    if (bytes.limit() < WalFolder.FILE_BYTES && bytes.limit() != end) {
      throw new FsException(
          Errno.EIO,
          "%s: entry %d at byte %d of %d is damaged"
              .formatted(name, file.last() + 1, end, bytes.limit()));
    }
  }

  /**
   * Makes sure of the newest entries, and cuts off what is behind them. They may be in memory only:
   * after a force that failed the kernel takes them for written, and the next one finds nothing to
   * do. It may also have dropped them since they were looked at.
   */
  private void settleEnd(WalFile last, MemorySegment memory) throws IOException {
    ByteBuffer bytes = bytes(last.path(), last.file(), memory);
    if (FileScan.of(bytes, last.head()).end() != end) {
      throw new FsException(
          Errno.EIO,
          "%s: the data before byte %d changed between reads".formatted(last.path(), end));
    }
    last.file().write(0, memory.asSlice(0, end));
    last.file().force();
    folder.cut(last.path(), end);
  }

  private static ByteBuffer bytes(Path path, RawFile file, MemorySegment memory)
      throws IOException {
    long size = Files.size(path);
    if (size > memory.byteSize()) {
      throw new FsException(
          Errno.EIO, "%s has %d bytes, want at most %d".formatted(path, size, memory.byteSize()));
    }
    MemorySegment part = memory.asSlice(0, size);
    file.readFully(0, part);
    return WalFile.littleEndian(part);
  }

  private void requireNext(FileHead head, Path path) {
    if (lastUnused != null) {
      throw new FsException(
          Errno.EIO, "%s has no head, but %s follows it".formatted(lastUnused, path));
    }
    if (files.isEmpty()) {
      return;
    }
    WalFile before = files.getLast();
    if (head.log() != before.head().log() || head.first() != before.last() + 1) {
      throw new FsException(
          Errno.EIO,
          "%s ends with entry %d, and %s, which follows, begins with entry %d%s"
              .formatted(
                  before.path(),
                  before.last(),
                  path,
                  head.first(),
                  head.log() == before.head().log() ? "" : " of another log"));
    }
  }
}
