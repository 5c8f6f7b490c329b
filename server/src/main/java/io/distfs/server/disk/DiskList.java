package io.distfs.server.disk;

import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.error.Reasons;
import io.distfs.shared.json.JsonFile;
import io.distfs.shared.runtime.Scheduler;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The disks that a server has taken into use, as {@code disks.json} keeps them. It lies in the data
 * directory, so that it is there when a disk is not. Thread-safe; readers never wait.
 */
final class DiskList {
  private static final int FORMAT_VERSION = 1;

  private final ReentrantLock lock = Scheduler.current().newLock();
  private final Path file;
  private volatile Map<Path, Entry> entries = Map.of();
  private volatile boolean exists;

  enum Use {
    ACTIVE,
    DRAINING,
    /** Kept while the path is configured, or the same disk would be added again at once. */
    FORGOTTEN
  }

  /**
   * One disk.
   *
   * @param disk the UUID in its identity file and block files
   * @param mountPoint of its filesystem when it was added; a replacement must not lie further up
   */
  record Entry(String path, UUID disk, Use use, String mountPoint) {}

  record Contents(int formatVersion, List<Entry> disks) {}

  /** Reads the file, if there is one. EINVAL or EPROTO if it is unusable. */
  DiskList(Path file) {
    this.file = file;
    if (Files.notExists(file)) {
      return;
    }
    Contents stored = JsonFile.read(file, Contents.class);
    if (stored.formatVersion() != FORMAT_VERSION) {
      throw new FsException(
          Errno.EPROTO,
          "%s has format %d, this program reads %d"
              .formatted(file, stored.formatVersion(), FORMAT_VERSION));
    }
    Map<Path, Entry> read = new LinkedHashMap<>();
    stored.disks().forEach(entry -> read.put(Path.of(entry.path()), entry));
    entries = read;
    exists = true;
  }

  /** False for a server that has only ever used its data directory. */
  boolean exists() {
    return exists;
  }

  Set<Path> paths() {
    return entries.keySet();
  }

  @Nullable Entry get(Path path) {
    return entries.get(path);
  }

  boolean is(Path path, Use use) {
    Entry entry = get(path);
    return entry != null && entry.use() == use;
  }

  /** Whether a known disk belongs at that path, so that it must never be formatted. */
  boolean expects(Path path) {
    Entry entry = get(path);
    return entry != null && entry.use() != Use.FORGOTTEN;
  }

  /** Where a disk belongs. */
  Optional<Path> pathOf(UUID disk) {
    return entries.values().stream()
        .filter(entry -> entry.disk().equals(disk) && entry.use() != Use.FORGOTTEN)
        .map(entry -> Path.of(entry.path()))
        .findFirst();
  }

  void put(Entry entry) {
    change(next -> next.put(Path.of(entry.path()), entry));
  }

  void set(Path path, Use use) {
    change(
        next ->
            next.computeIfPresent(
                path, (_, old) -> new Entry(old.path(), old.disk(), use, old.mountPoint())));
  }

  void dropForgottenExcept(List<Path> kept) {
    change(next -> next.keySet().removeIf(path -> is(path, Use.FORGOTTEN) && !kept.contains(path)));
  }

  private void change(Consumer<Map<Path, Entry>> edit) {
    lock.lock();
    try {
      Map<Path, Entry> next = new LinkedHashMap<>(entries);
      edit.accept(next);
      if (next.equals(entries)) {
        return;
      }
      try {
        JsonFile.write(file, new Contents(FORMAT_VERSION, List.copyOf(next.values())));
      } catch (IOException e) {
        throw new FsException(Errno.EIO, "cannot write " + file + ": " + Reasons.of(e), e);
      }
      entries = next;
      exists = true;
    } finally {
      lock.unlock();
    }
  }
}
