package io.distfs.server;

import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.key.Token;
import io.distfs.shared.message.AdminAnswer;
import io.distfs.shared.message.AdminRequest;
import io.distfs.shared.transport.AdminCall;
import io.distfs.shared.transport.MessageKind;
import io.distfs.shared.transport.NotLeaderException;
import io.distfs.shared.wire.AdminCodec;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import org.awaitility.Awaitility;

/** Asks the leader over its admin socket, as commands do. */
record Administrator(List<Path> folders) {
  private static final Duration SOON = Duration.ofSeconds(30);

  /** As soon as there is a leader. */
  AdminAnswer ask(AdminRequest request) {
    return Awaitility.await()
        .atMost(SOON)
        .until(
            () -> {
              for (Path folder : folders) {
                try {
                  return AdminCodec.ANSWER.decode(
                      AdminCall.ask(
                          folder.resolve("admin"),
                          MessageKind.ADMIN,
                          AdminCodec.REQUEST.encode(request),
                          SOON));
                } catch (NotLeaderException _) { // the next one is
                } catch (FsException e) {
                  if (e.errno() != Errno.EAGAIN && e.errno() != Errno.EHOSTDOWN) {
                    throw e; // else it has no leader yet, or has not begun
                  }
                }
              }
              return null;
            },
            Objects::nonNull);
  }

  /** As soon as a server's key is known. */
  Token token(Token.Role role, long seconds, int uses) {
    Awaitility.await()
        .atMost(SOON)
        .until(() -> !((AdminAnswer.Keys) ask(new AdminRequest.ListKeys(0))).keys().isEmpty());
    return ((AdminAnswer.NewToken) ask(new AdminRequest.MakeToken(role, seconds, uses))).token();
  }
}
