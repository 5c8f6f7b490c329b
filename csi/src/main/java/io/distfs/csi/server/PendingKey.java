package io.distfs.csi.server;

import io.distfs.client.admin.AccessClient;
import io.distfs.client.vfs.ClientSettings;
import io.distfs.shared.key.NodeKey;
import io.distfs.shared.key.Scope;
import io.distfs.shared.key.Token;
import io.distfs.shared.message.AdminRequest;
import io.distfs.shared.message.EnrolRequest;
import io.distfs.shared.transport.ServerTrust;
import io.distfs.shared.transport.TokenCall;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * A client's key on its way into a Secret. It is kept between rounds, so that failed writes do not
 * use up the cluster's tokens. Confined to one thread.
 */
final class PendingKey {
  private static final long TOKEN_SECONDS = 60;

  private final AccessClient access;
  private final String machine;
  private final Path file;
  private boolean isEnrolled;

  /** For the name that {@code distfs keys} shows. */
  PendingKey(AccessClient access, String machine) throws IOException {
    this.access = access;
    this.machine = machine;
    this.file = Files.createTempDirectory("distfs-csi").resolve(ClusterSecret.CLIENT_KEY);
  }

  Path file() {
    return file;
  }

  /**
   * Registered by a token: a key that the local server admits would be revoked when that server is
   * replaced.
   */
  byte[] enrolled(@Nullable Scope scope) throws IOException {
    if (!isEnrolled) {
      Token token =
          access.newToken(new AdminRequest.MakeToken(Token.Role.MOUNT, TOKEN_SECONDS, 1, scope));
      var _ =
          TokenCall.show(
              NodeKey.loadOrMake(file),
              ServerTrust.user(ClientSettings.SERVER_USER_DEFAULT),
              token,
              EnrolRequest.of(token, machine));
      isEnrolled = true;
    }
    return Files.readAllBytes(file);
  }

  /** The Secret has the only copy now, so that removing it there brings a new key. */
  void published() throws IOException {
    Files.deleteIfExists(file);
    isEnrolled = false;
  }
}
