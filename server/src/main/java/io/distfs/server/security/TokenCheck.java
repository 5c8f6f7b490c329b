package io.distfs.server.security;

import io.distfs.rules.query.AccessReader;
import io.distfs.rules.row.MetaStore;
import io.distfs.rules.row.TokenRow;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.fs.Timestamp;
import io.distfs.shared.key.Token;
import io.distfs.shared.message.EnrolRequest;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/** Whether a token lets somebody in now, and what he is told if it does not. Thread-safe. */
final class TokenCheck {
  private final AccessParts parts;

  TokenCheck(AccessParts parts) {
    this.parts = parts;
  }

  /**
   * Refuses before anything is written into the log: strangers are not to fill it.
   *
   * @throws FsException EACCES
   */
  void require(EnrolRequest wish) {
    TokenRow token = token(wish.token());
    Errno errno =
        token == null
            ? Errno.ENOENT
            : token.refusal(Token.sha256(wish.secret()), parts.clock().get());
    if (errno == Errno.OK && token != null && token.token().role().shown() != wish.role()) {
      errno = Errno.EOPNOTSUPP;
    }
    if (errno != Errno.OK) {
      throw refusal(wish.token(), wish.role(), errno);
    }
  }

  /** What the state has against a token, or against who has shown it, in words. */
  FsException refusal(int token, Token.Role role, Errno errno) {
    String why =
        switch (errno) {
          case ENOENT, EACCES -> "this token is unknown or revoked";
          case ETIMEDOUT -> "this token expired " + ago(token) + " by the cluster's clock";
          case EPERM -> "this token has no uses left";
          case EOPNOTSUPP ->
              role == Token.Role.MOUNT ? "this token is for servers" : "this token is for mounts";
          default -> null;
        };
    if (why != null) {
      return new FsException(
          Errno.EACCES, why + ": 'distfs token " + role.word() + "' creates a new one");
    }
    return new FsException(
        errno,
        errno == Errno.ENOSPC
            ? "too many keys: remove some with 'distfs keys remove'"
            : "the key was rejected: " + errno.words());
  }

  private @Nullable TokenRow token(int number) {
    try (MetaStore.Snapshot snapshot = parts.state().snapshot()) {
      return new AccessReader(snapshot).token(number);
    }
  }

  private String ago(int number) {
    TokenRow token = token(number);
    Timestamp now = parts.clock().get();
    long seconds = token == null ? 0 : now.seconds() - token.token().end().seconds();
    Duration span = Duration.ofSeconds(Math.max(0, seconds));
    if (span.toDays() > 1) {
      return span.toDays() + " days ago";
    }
    if (span.toHours() > 0) {
      return span.toHours() + " h ago";
    }
    return span.toMinutes() > 0 ? span.toMinutes() + " min ago" : "just now";
  }
}
