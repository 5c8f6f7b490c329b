package io.distfs.shared.transport;

import io.distfs.shared.key.KeyHolder;
import org.jspecify.annotations.Nullable;

/** Who may send what from another machine, by the key he has proved to hold. Stateless. */
final class KeyRules {
  private KeyRules() {}

  /**
   * Why a frame is refused; null if it is not. A kind that this version does not know is nobody's
   * right, but its sender is told so later, by name.
   */
  static @Nullable String refusal(@Nullable KeyHolder holder, FrameHeader head) {
    MessageKind kind = MessageKind.of(head.kind());
    if (holder == null) {
      return kind != null && maySend(null, kind) && isShort(head)
          ? null
          : "the cluster does not know this machine's key; a new token is needed";
    }
    return kind == null || maySend(holder, kind)
        ? null
        : "not permitted with the key of " + whose(holder);
  }

  private static boolean maySend(@Nullable KeyHolder holder, MessageKind kind) {
    boolean isServer = holder instanceof KeyHolder.Server;
    boolean isMount = holder instanceof KeyHolder.Mount;
    return switch (kind.senders()) {
      case ANY_KEY -> true;
      case KNOWN_KEYS -> isServer || isMount;
      case SERVERS_AND_UNKNOWN -> isServer || holder == null;
      case SERVERS -> isServer;
      case MOUNTS -> isMount;
      case LOCAL -> false;
    };
  }

  private static boolean isShort(FrameHeader head) {
    return head.headerBytes() <= FrameLayout.FIRST_HEADER_BYTES_MAX && head.payloadBytes() == 0;
  }

  /** In words. */
  static String whose(KeyHolder holder) {
    return switch (holder) {
      case KeyHolder.Server server -> "server " + server.id();
      case KeyHolder.Mount _ -> "a mount";
    };
  }

  /** Whether a HELLO claims nothing that the key does not give. */
  static boolean agrees(KeyHolder holder, Identity said) {
    return switch (holder) {
      case KeyHolder.Server server ->
          said.role() != Identity.Role.CLIENT
              && (said.server() == null || said.server().equals(server.id()));
      case KeyHolder.Mount _ -> said.role() != Identity.Role.SERVER && said.server() == null;
    };
  }
}
