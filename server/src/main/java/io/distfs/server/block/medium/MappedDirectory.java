package io.distfs.server.block.medium;

import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.error.Reasons;
import io.distfs.shared.file.DurableFile;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.OverlappingFileLockException;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.DirectoryStream;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Block files of one directory, held by one process at a time. Thread-safe.
 *
 * <pre>
 * LOCK            locked by the process that has the store open
 * 00000007.blk    a block file
 * 00000007.draft  one that was not finished: removed at open
 * 00000007.list   its block list, if that is too long for its header
 * 00000007.sealed why that block file must not be written any more
 * </pre>
 *
 * Elsewhere lies the record of the files there must be: a disk that is not mounted leaves an empty
 * directory, and blocks must not be written to whatever is under it.
 */
public final class MappedDirectory implements BlockFileDirectory {
  private static final Logger LOG = LoggerFactory.getLogger(MappedDirectory.class);
  private static final Pattern FILE = Pattern.compile("(\\d{8})\\.(blk|draft|list|sealed)");

  private final Path directory;
  private final FileRecord record;
  private final FileChannel lockChannel;
  private final FileLock lock;
  private final @Nullable Object identity;

  /** Kept, because finding it reads the table of mounts. */
  private final FileStore filesystem;

  private final Set<Integer> sealed = ConcurrentHashMap.newKeySet();
  private volatile boolean fillsHoles = true;

  private MappedDirectory(
      Path directory,
      FileRecord record,
      FileChannel lockChannel,
      FileLock lock,
      FileStore filesystem)
      throws IOException {
    this.directory = directory;
    this.record = record;
    this.lockChannel = lockChannel;
    this.lock = lock;
    this.filesystem = filesystem;
    this.identity = identityOf(directory);
  }

  /** Device and inode of the lock file, which no other file can get while it is open. */
  private static @Nullable Object identityOf(Path directory) throws IOException {
    return Files.readAttributes(directory.resolve("LOCK"), BasicFileAttributes.class).fileKey();
  }

  /**
   * Takes a directory, making it when absent, and removes drafts left by a crash.
   *
   * @param record the text file that names the block files there must be
   * @throws FsException EBUSY when another process has it; ENOENT when a block file is missing;
   *     EROFS, EACCES or EIO when it cannot be written
   */
  public static MappedDirectory take(Path directory, Path record) {
    MappedDirectory taken = locked(directory, read(record));
    try {
      taken.checkRecord();
      for (Path draft : taken.list("draft")) {
        LOG.info("{}: incomplete file removed", draft);
        Files.delete(draft);
      }
      for (Path list : taken.list("list")) {
        if (Files.notExists(taken.path(number(list)))) { // removed by an older version, or lost
          taken.removeList(number(list));
        }
      }
      for (Path marker : taken.list("sealed")) {
        taken.sealed.add(number(marker));
      }
      return taken;
    } catch (IOException e) {
      taken.close();
      throw failure(directory, "cannot be used for blocks", e);
    } catch (FsException e) {
      taken.close();
      throw e;
    }
  }

  /**
   * Takes the missing files off the record of a directory that is not in use, and returns their
   * names.
   *
   * @param mayBeAll whether the directory may have no block file left, like the mount point of an
   *     unmounted disk
   */
  public static List<String> forgetMissing(Path directory, Path record, boolean mayBeAll) {
    try (MappedDirectory taken = locked(directory, read(record))) {
      List<Integer> present = taken.numbers();
      if (present.isEmpty() && !taken.record.isEmpty() && !mayBeAll) {
        throw new FsException(
            Errno.ENOENT,
            directory
                + " has no block file at all: mount its disk, or add --all if they are all lost");
      }
      return taken.record.retain(present);
    } catch (IOException e) {
      throw failure(record, "cannot be written", e);
    }
  }

  /** Opens sparse files as they are, at the risk of SIGBUS on a full disk. For benchmarks only. */
  public MappedDirectory leavingHoles() {
    fillsHoles = false;
    return this;
  }

  private static FileRecord read(Path record) {
    try {
      return FileRecord.read(record);
    } catch (IOException e) {
      throw failure(record, "cannot be read", e);
    }
  }

  private void checkRecord() {
    List<Integer> present = numbers();
    record.requireAll(directory, present);
    try {
      record.add(present); // all of them where an earlier version kept no record
    } catch (IOException e) {
      LOG.warn("{}: block files cannot be recorded; a missing one may go unnoticed", directory, e);
    }
  }

  private static MappedDirectory locked(Path directory, FileRecord record) {
    FileChannel channel = null;
    try {
      Files.createDirectories(directory);
      FileStore filesystem = Files.getFileStore(directory);
      channel =
          FileChannel.open(
              directory.resolve("LOCK"), StandardOpenOption.CREATE, StandardOpenOption.WRITE);
      FileLock lock = channel.tryLock();
      if (lock != null) {
        return new MappedDirectory(directory, record, channel, lock, filesystem);
      }
      throw inUse(directory, channel);
    } catch (OverlappingFileLockException e) {
      throw inUse(directory, channel);
    } catch (IOException e) {
      throw failure(directory, "cannot be used for blocks", e);
    }
  }

  private static FsException inUse(Path directory, @Nullable FileChannel channel) {
    FsException failure =
        new FsException(
            Errno.EBUSY,
            directory + ": block directory is in use by another process; stop it first");
    try {
      if (channel != null) {
        channel.close();
      }
    } catch (IOException e) {
      failure.addSuppressed(e);
    }
    return failure;
  }

  private static FsException failure(Path path, String what, IOException cause) {
    String words = String.valueOf(cause.getMessage()).toLowerCase(Locale.ROOT);
    Errno errno = Errno.EIO;
    if (words.contains("no space left")) {
      errno = Errno.ENOSPC;
    } else if (words.contains("read-only file system")) {
      errno = Errno.EROFS;
    } else if (words.contains("too many open files")) {
      errno = Errno.EMFILE;
    } else if (cause instanceof AccessDeniedException) {
      errno = Errno.EACCES;
    }
    return new FsException(errno, path + ": " + what + ": " + cause, cause);
  }

  @Override
  public List<Integer> numbers() {
    try {
      List<Integer> numbers = new ArrayList<>();
      for (Path file : list("blk")) {
        numbers.add(number(file));
      }
      Collections.sort(numbers);
      return numbers;
    } catch (IOException e) {
      throw failure(directory, "cannot be listed", e);
    }
  }

  @Override
  public BlockFileMedium create(int number, long bytes) {
    Path draft = path(number, "draft");
    try {
      // Of a lost file that had the number before.
      boolean _ = Files.deleteIfExists(path(number, "sealed"));
      boolean _ = sealed.remove(number);
      boolean _ = Files.deleteIfExists(draft); // of an attempt that failed halfway
      Files.createFile(draft);
    } catch (IOException e) {
      throw failure(draft, "cannot be made", e);
    }
    try {
      Preallocation.allocate(draft, bytes);
      return MappedMedium.map(draft, path(number, "blk"));
    } catch (FsException e) {
      discard(number);
      throw e;
    }
  }

  @Override
  public void publish(int number) {
    Path draft = path(number, "draft");
    try {
      Files.move(draft, path(number, "blk"), StandardCopyOption.ATOMIC_MOVE);
      DurableFile.force(directory); // the commit: from here on the file is part of the store
      record.add(List.of(number)); // before there is a block in it to be missed
    } catch (IOException e) {
      throw failure(draft, "cannot be published", e);
    }
  }

  @Override
  public void discard(int number) {
    Path draft = path(number, "draft");
    try {
      Files.deleteIfExists(draft);
    } catch (IOException e) {
      LOG.warn("{}: cannot be removed; the next start tries again", draft, e);
    }
  }

  @Override
  public void remove(int number) {
    Path file = path(number, "blk");
    try {
      record.remove(number); // first: a crash after it leaves a file more than there must be
      Files.delete(file);
      removeList(number);
      boolean _ = Files.deleteIfExists(path(number, "sealed"));
    } catch (IOException e) {
      throw failure(file, "cannot be removed", e);
    }
  }

  @Override
  public BlockFileMedium open(int number) {
    Path file = path(number, "blk");
    try {
      if (fillsHoles) {
        Preallocation.complete(file);
      }
    } catch (FsException e) {
      // Not for good: there may be more room, or permission, at the next start.
      LOG.error("{}: read-only, it is not fully allocated: {}", file, e.getMessage());
      sealed.add(number);
    } catch (IOException e) {
      throw failure(file, "cannot be opened", e);
    }
    return MappedMedium.map(file);
  }

  @Override
  public Path path(int number) {
    return path(number, "blk").toAbsolutePath();
  }

  @Override
  public byte[] readList(int number, int bytesMax) {
    Path file = path(number, "list");
    try (InputStream in = Files.newInputStream(file)) {
      return in.readNBytes(bytesMax);
    } catch (NoSuchFileException _) {
      return new byte[0];
    } catch (IOException e) {
      throw failure(file, "cannot be read", e);
    }
  }

  @Override
  public void writeList(int number, byte[] list) {
    Path file = path(number, "list");
    try {
      if (!Objects.equals(identity, identityOf(directory))) {
        throw new FsException(Errno.ENXIO, directory + ": replaced while it was open");
      }
      Files.write(file, list);
      DurableFile.force(file);
      DurableFile.force(directory);
    } catch (IOException e) {
      throw failure(file, "cannot be written", e);
    }
  }

  @Override
  public void removeList(int number) {
    Path file = path(number, "list");
    try {
      boolean _ = Files.deleteIfExists(file);
    } catch (IOException e) {
      LOG.warn("{}: unused, but cannot be removed: {}", file, Reasons.of(e));
    }
  }

  @Override
  public boolean isSealed(int number) {
    return sealed.contains(number);
  }

  @Override
  public void seal(int number, String reason) {
    if (!sealed.add(number)) {
      return;
    }
    Path marker = path(number, "sealed");
    try (FileChannel channel =
        FileChannel.open(marker, StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
      channel.write(ByteBuffer.wrap(reason.getBytes(StandardCharsets.UTF_8)));
      channel.force(true);
      DurableFile.force(directory);
    } catch (IOException e) {
      LOG.error("{}: cannot be written; the seal lasts until this process ends", marker, e);
    }
  }

  @Override
  public long usableBytes() {
    try {
      return filesystem.getUsableSpace();
    } catch (IOException e) {
      throw failure(directory, "free space cannot be read", e);
    }
  }

  @Override
  public void close() {
    try (lockChannel) {
      lock.release();
    } catch (IOException e) {
      LOG.warn("{}: lock not released cleanly", directory, e);
    }
  }

  private List<Path> list(String kind) throws IOException {
    List<Path> found = new ArrayList<>();
    try (DirectoryStream<Path> entries = Files.newDirectoryStream(directory)) {
      for (Path entry : entries) {
        Matcher name = FILE.matcher(entry.getFileName().toString());
        if (name.matches() && name.group(2).equals(kind)) {
          found.add(entry);
        }
      }
    }
    return found;
  }

  private static int number(Path file) {
    return Integer.parseInt(file.getFileName().toString(), 0, 8, 10);
  }

  private Path path(int number, String kind) {
    return directory.resolve(String.format(Locale.ROOT, "%08d.%s", number, kind));
  }
}
