package io.distfs.shared.error;

import java.net.UnknownHostException;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.UnresolvedAddressException;
import java.nio.file.AccessDeniedException;
import java.nio.file.NoSuchFileException;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/**
 * The reason for a failure, for a message to the user. Many exceptions of the JDK and of Netty have
 * no message, or only a name as their message. Stateless.
 */
public final class Reasons {
  private Reasons() {}

  /** Never empty and never "null". */
  public static String of(@Nullable Throwable failure) {
    return switch (failure) {
      case null -> "no reason given";
      case FsException error -> error.detail();
      case NoSuchFileException missing -> missing.getFile() + ": no such file or directory";
      case AccessDeniedException denied -> denied.getFile() + ": permission denied";
      default -> {
        String message = failure.getMessage();
        yield message == null || message.isBlank() ? withoutMessage(failure) : message;
      }
    };
  }

  private static String withoutMessage(Throwable failure) {
    return switch (failure) {
      case ClosedChannelException _ -> "the connection or file was closed";
      case UnresolvedAddressException _, UnknownHostException _ -> "the host name does not resolve";
      case TimeoutException _ -> "timed out";
      default -> failure.getCause() == null ? failure.getClass().getName() : of(failure.getCause());
    };
  }
}
