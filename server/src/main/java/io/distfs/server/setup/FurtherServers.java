package io.distfs.server.setup;

import io.distfs.server.cluster.FolderLayout;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.key.Token;
import io.distfs.shared.message.AdminAnswer;
import io.distfs.shared.message.AdminRequest;
import io.distfs.shared.message.IssuedToken;
import io.distfs.shared.runtime.RetryPolicy;
import io.distfs.shared.transport.AdminCall;
import io.distfs.shared.transport.AdminRpcs;
import io.distfs.shared.transport.NotLeaderException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Set;

/** Makes the token by which further servers join a new one. Stateless. */
public final class FurtherServers {
  private static final Duration VALID = Duration.ofHours(1);
  private static final Duration ASK_LIMIT = Duration.ofSeconds(10);
  private static final Duration BEGINNING_MAX = Duration.ofSeconds(20);
  private static final Duration PAUSE = Duration.ofMillis(300);

  private FurtherServers() {}

  /**
   * Good for an hour. Waits for a server that has just begun, whose key nobody knows yet.
   *
   * @param data folder of a server that runs
   * @throws FsException with why there is none
   */
  public static Token token(Path data) throws InterruptedException {
    AdminRequest wish =
        new AdminRequest.MakeToken(Token.Role.SERVER, VALID.toSeconds(), IssuedToken.ANY_NUMBER);
    try {
      return new RetryPolicy(Set.of(Errno.EHOSTDOWN, Errno.EAGAIN), PAUSE, BEGINNING_MAX)
          .call(
              () ->
                  made(
                      AdminCall.ask(
                          new FolderLayout(data).adminSocket(), AdminRpcs.ADMIN, wish, ASK_LIMIT)));
    } catch (NotLeaderException e) {
      throw new FsException(Errno.EAGAIN, "server " + e.leader() + " leads", e);
    }
  }

  private static Token made(AdminAnswer answer) {
    if (answer instanceof AdminAnswer.NewToken(Token token)) {
      return token;
    }
    throw new IllegalStateException("answer of the wrong kind: " + answer);
  }
}
