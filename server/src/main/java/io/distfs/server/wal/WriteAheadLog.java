package io.distfs.server.wal;

import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import java.io.IOException;
import java.nio.channels.ClosedChannelException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Numbered entries on disk, appended at the end and removed at either. One thread changes it, any
 * reads.
 *
 * <p>A file is made in advance, full of zeros, and written once from front to back; an append is
 * one write and one force, and the force waits for these bytes alone. Nothing is ever written over:
 * where the end is cut off, and after each start, the next entry begins a new file.
 */
public final class WriteAheadLog implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(WriteAheadLog.class);

  private final WalFolder folder;
  private final FileKeeper keeper;
  private final long log;
  private final List<Long> marked;

  /** In the last file, or in none: then the next entry begins a new one. */
  private final RecordWriter writer = new RecordWriter();

  /** In the order of their entries. */
  private volatile List<WalFile> files;

  private volatile long first;
  private volatile long last;

  /** A force that failed leaves open what is on the disk, and the next one would not tell. */
  private boolean failed;

  private boolean closed;

  private WriteAheadLog(WalFolder folder, Recovery.Found found) {
    this.folder = folder;
    this.files = found.files();
    this.marked = found.marked();
    this.log =
        files.isEmpty()
            ? UUID.randomUUID().getLeastSignificantBits()
            : files.getFirst().head().log();
    this.first = files.isEmpty() ? 1 : files.getFirst().first();
    this.last = files.isEmpty() ? 0 : files.getLast().last();
    this.keeper = new FileKeeper(folder, found.nextNumber());
  }

  /** Whether there is a log that was ever written to in a folder, which may be missing. */
  public static boolean exists(Path folder) throws IOException {
    return Files.isDirectory(folder) && new WalFolder(folder, true).isUsed();
  }

  /**
   * Opens the log in a folder, which is made if it is missing, and checks every entry.
   *
   * @param force whether entries have to survive a power cut
   * @throws FsException EIO where entries are damaged or missing, EOPNOTSUPP if a later version
   *     wrote them
   */
  public static WriteAheadLog open(Path folder, boolean force) throws IOException {
    WalFolder files = new WalFolder(Files.createDirectories(folder), force);
    WriteAheadLog log = new WriteAheadLog(files, Recovery.run(files));
    if (log.files.isEmpty()) {
      log.restart(1); // from now on there is a log, and its absence is a loss
    }
    return log;
  }

  /** Index of the first entry; of the next one if there is none. */
  public long first() {
    return first;
  }

  /** Index of the last entry; one less than {@link #first} if there is none. */
  public long last() {
    return last;
  }

  /**
   * The first entry of the newest files that fit into so many bytes, besides the one being written;
   * {@link Long#MAX_VALUE} if none fits.
   */
  public long firstWithin(long bytes) {
    List<WalFile> now = files;
    long count = bytes / WalFolder.FILE_BYTES;
    return count == 0 ? Long.MAX_VALUE : now.get((int) Math.max(0, now.size() - 1 - count)).first();
  }

  /** Indices of the marked entries that were there at the start. */
  public List<Long> marked() {
    return marked;
  }

  /**
   * The content of an entry; null if there is no such entry.
   *
   * @throws FsException EIO if it is damaged
   */
  public byte @Nullable [] read(long index) throws IOException {
    if (index < first || index > last) {
      return null;
    }
    List<WalFile> now = files;
    int at = now.size() - 1;
    while (at >= 0 && now.get(at).first() > index) {
      at--;
    }
    if (at < 0 || index > now.get(at).last()) { // removed meanwhile
      return null;
    }
    try {
      return now.get(at).read(index);
    } catch (ClosedChannelException e) {
      if (index < first) { // removed meanwhile
        return null;
      }
      throw e;
    }
  }

  /**
   * Appends entries, which are durable when this returns. After a failure it takes no more: some of
   * them may be there at the next start.
   *
   * @throws FsException ENOSPC, E2BIG
   */
  public void append(List<WalEntry> entries) throws IOException {
    for (WalEntry entry : entries) {
      if (Records.bytes(entry.content().length) > WalFolder.FILE_BYTES - FileHead.BYTES) {
        throw new FsException(Errno.E2BIG, "log entry of " + entry.content().length + " bytes");
      }
    }
    change(
        () -> {
          long durable = last;
          long index = durable;
          for (WalEntry entry : entries) {
            if (entry.index() != ++index) {
              throw new IllegalArgumentException(
                  "entry %d after entry %d".formatted(entry.index(), index - 1));
            }
            if (!writer.hasRoom(Records.bytes(entry.content().length))) {
              writer.write(folder.force());
              begin(new FileHead(log, entry.index(), false), files);
            }
            files.getLast().records().add(writer.position());
            writer.put(entry, durable);
          }
          writer.write(folder.force());
          last = index;
        });
  }

  /** Goes on in a new file, behind these. */
  private void begin(FileHead head, List<WalFile> before) throws IOException {
    WalFolder.Made made = keeper.take();
    List<WalFile> all = new ArrayList<>(before);
    all.add(new WalFile(made.path(), made.file(), head, new Offsets()));
    files = List.copyOf(all);
    writer.begin(made.file(), head);
  }

  /**
   * Removes all entries before this one. Where it is none of them, nor the next, the log is empty,
   * and the next entry has this index. Some may be there again after a start.
   */
  public void removeBefore(long index) throws IOException {
    if (index > last + 1) {
      restart(index);
      return;
    }
    change(
        () -> {
          first = Math.max(first, index);
          List<WalFile> now = files;
          int gone = 0;
          while (gone < now.size() - 1 && now.get(gone).last() < index) {
            gone++;
          }
          if (gone > 0) {
            files = now.subList(gone, now.size());
            keeper.remove(now.subList(0, gone));
          }
        });
  }

  /** Removes all entries after this one, durably. */
  public void removeAfter(long index) throws IOException {
    if (index >= last) {
      return;
    }
    if (index < first) {
      restart(index + 1);
      return;
    }
    change(
        () -> {
          last = index;
          writer.end();
          List<WalFile> left = new ArrayList<>(files);
          while (left.getLast().first() > index) { // from the end: what is left is a whole log
            WalFile gone = left.removeLast();
            files = List.copyOf(left);
            gone.close();
            Files.delete(gone.path());
            folder.forceNames();
          }
          WalFile end = left.removeLast();
          if (end.last() > index) {
            int count = (int) (index + 1 - end.first());
            folder.cut(end.path(), end.records().get(count));
            left.add(new WalFile(end.path(), end.file(), end.head(), end.records().first(count)));
            files = List.copyOf(left);
          }
        });
  }

  /** Removes all entries, durably; the next one has this index. */
  public void restart(long index) throws IOException {
    change(
        () -> {
          List<WalFile> before = files;
          begin(new FileHead(log, index, true), List.of());
          writer.write(folder.force()); // the commit: from here on nothing before counts
          last = index - 1;
          first = index;
          keeper.remove(before);
        });
  }

  @FunctionalInterface
  private interface Change {
    void make() throws IOException;
  }

  private void change(Change change) throws IOException {
    if (failed) {
      throw new IOException(folder.path() + ": unusable after a failed write");
    }
    failed = true;
    change.make();
    failed = false;
  }

  /** Harmless when it is closed already. The last file ends there, so that its end is certain. */
  @Override
  public void close() {
    if (closed) {
      return;
    }
    closed = true;
    keeper.close();
    try {
      if (!failed && writer.isOpen()) {
        folder.cut(files.getLast().path(), writer.position());
      }
    } catch (IOException e) {
      LOG.warn(
          "{} was not truncated; the next start treats it as after a crash",
          files.getLast().path(),
          e);
    }
    files.forEach(WalFile::close);
  }
}
