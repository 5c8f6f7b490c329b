package io.distfs.client.nio;

import io.distfs.client.call.CompoundCall;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/** Turns an errno into the exception that the JDK's own provider throws for it. Stateless. */
final class Failures {
  private Failures() {}

  static FileSystemException of(FsException thrown, String file, @Nullable String other) {
    FsException failure = CompoundCall.reported(thrown);
    String reason = failure.errno().words() + " (" + failure.detail() + ")";
    return causedBy(
        failure,
        switch (failure.errno()) {
          case ENOENT -> new NoSuchFileException(file, other, null);
          case EEXIST -> new FileAlreadyExistsException(file, other, null);
          case EACCES -> new AccessDeniedException(file, other, failure.detail());
          default -> new FileSystemException(file, other, reason);
        });
  }

  /** For I/O on an open channel, whose path may lead elsewhere by now. */
  static IOException ofChannel(FsException thrown, Path opened) {
    FsException failure = CompoundCall.reported(thrown);
    return new IOException(
        opened + ": " + failure.errno().words() + " (" + failure.detail() + ")", failure);
  }

  static boolean has(FileSystemException failure, Errno errno) {
    return failure.getCause() instanceof FsException cause && cause.errno() == errno;
  }

  static <X extends IOException> X causedBy(Exception failure, X exception) {
    exception.initCause(failure);
    return exception;
  }
}
