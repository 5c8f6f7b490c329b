package io.distfs.shared.logging;

import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.encoder.Encoder;
import ch.qos.logback.core.rolling.FixedWindowRollingPolicy;
import ch.qos.logback.core.rolling.RollingFileAppender;
import ch.qos.logback.core.rolling.SizeBasedTriggeringPolicy;
import ch.qos.logback.core.util.FileSize;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * A log file that is rotated by size, and by logrotate as it likes: when the file was renamed or
 * removed, the next line goes to a new one of its name; when it was truncated, to its new end.
 * Thread-safe.
 */
public final class LogFile extends RollingFileAppender<ILoggingEvent> {
  /** Who may read a log file. */
  public enum Readers {
    /** Its owner alone: it names what lies in private folders. */
    OWNER,
    /** Whom the process's umask lets. */
    UMASK
  }

  /** The log and its predecessors take at most this many times {@link #FILE_BYTES_MAX}. */
  private static final int FILES_BEFORE_MAX = 5;

  private static final long FILE_BYTES_MAX = 16L << 20;
  private static final Set<PosixFilePermission> OWNER_ONLY =
      PosixFilePermissions.fromString("rw-------");

  private final Path file;
  private final Readers readers;

  /** Which file of that name is open, as the system tells them apart. */
  private volatile @Nullable Object opened;

  private LogFile(Path file, Readers readers) {
    this.file = file;
    this.readers = readers;
  }

  /**
   * Opens one, and makes it and its folder if they are not there.
   *
   * @throws FsException EACCES if it cannot be written
   */
  static LogFile open(Path file, Encoder<ILoggingEvent> encoder, Readers readers) {
    LogFile log = new LogFile(file, readers);
    log.refuseUnwritable();
    log.setContext(ProgramLog.context());
    encoder.setContext(ProgramLog.context());
    encoder.start();
    log.setFile(file.toString());
    log.setEncoder(encoder);
    FixedWindowRollingPolicy window = new FixedWindowRollingPolicy();
    window.setContext(ProgramLog.context());
    window.setParent(log);
    window.setMinIndex(1);
    window.setMaxIndex(FILES_BEFORE_MAX);
    window.setFileNamePattern(file.toString().replace("%", "\\%") + ".%i");
    window.start();
    SizeBasedTriggeringPolicy<ILoggingEvent> size = new SizeBasedTriggeringPolicy<>();
    size.setContext(ProgramLog.context());
    size.setMaxFileSize(new FileSize(FILE_BYTES_MAX));
    size.start();
    log.setRollingPolicy(window);
    log.setTriggeringPolicy(size);
    log.start();
    return log;
  }

  /** Opens the file of its name anew; where that fails, the one that is open goes on. */
  void reopen() {
    try {
      openFile(file.toString());
    } catch (IOException e) {
      addError("cannot reopen " + file, e); // and the next line tries again
    }
  }

  @Override
  public void openFile(String name) throws IOException {
    create();
    super.openFile(name);
    opened = identity();
  }

  @Override
  protected void subAppend(ILoggingEvent event) {
    if (opened == null || !opened.equals(identity())) {
      reopen();
    }
    super.subAppend(event);
  }

  private @Nullable Object identity() {
    try {
      return Files.readAttributes(file, BasicFileAttributes.class).fileKey();
    } catch (IOException e) {
      return null; // renamed or removed
    }
  }

  /** One that is there keeps its mode, which may be an administrator's. */
  private void create() throws IOException {
    if (Files.exists(file)) {
      return;
    }
    if (readers == Readers.OWNER) {
      Files.createFile(file, PosixFilePermissions.asFileAttribute(OWNER_ONLY));
    } else {
      Files.createFile(file);
    }
  }

  /** Logback itself would only report a file it cannot open to its own status list. */
  private void refuseUnwritable() {
    try {
      Path folder = file.toAbsolutePath().getParent();
      if (folder != null) {
        Files.createDirectories(folder);
      }
      create();
    } catch (IOException e) {
      throw new FsException(
          Errno.EACCES, "log file " + file + " cannot be written: " + e + "; name another", e);
    }
    if (!Files.isWritable(file) || Files.isDirectory(file)) {
      throw new FsException(Errno.EACCES, "log file " + file + " cannot be written; name another");
    }
  }
}
