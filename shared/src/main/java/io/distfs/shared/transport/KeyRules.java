package io.distfs.shared.transport;

import io.distfs.shared.key.KeyHolder;
import java.util.EnumSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Who may send what from another machine, by the key he has proved to hold. Stateless. */
final class KeyRules {
  /** Nobody is one before the cluster knows his key. */
  private static final Set<MessageKind> STRANGER =
      EnumSet.of(MessageKind.HELLO, MessageKind.ENROLL, MessageKind.PRESENT_KEY);

  /** Blocks, Raft, what it says of itself, and questions: it holds all metadata anyway. */
  private static final Set<MessageKind> SERVER =
      EnumSet.of(
          MessageKind.HELLO,
          MessageKind.ENROLL,
          MessageKind.ADMIN,
          MessageKind.UPGRADE,
          MessageKind.INSPECT,
          MessageKind.EVICT,
          MessageKind.SERVER_LOAD,
          MessageKind.MAINTAIN,
          MessageKind.ACTIVITIES,
          MessageKind.BLOCK_SALVAGE,
          MessageKind.BLOCK_BUILD,
          MessageKind.BLOCK_MOVE,
          MessageKind.SHARD_WRITE,
          MessageKind.BLOCK_ROW,
          MessageKind.STORE_ADMIN,
          MessageKind.BACKUP_STATE,
          MessageKind.SCRUB,
          MessageKind.OFFER_SNAPSHOT,
          MessageKind.ENDORSE,
          MessageKind.PRESENT_KEY,
          MessageKind.DISK_ADMIN,
          MessageKind.CLUSTER,
          MessageKind.QUERY,
          MessageKind.VERIFY,
          MessageKind.BLOCK_PIECE,
          MessageKind.BLOCK_BATCH,
          MessageKind.BLOCK_READ,
          MessageKind.BLOCK_ABANDON,
          MessageKind.BLOCK_COPY,
          MessageKind.COPIES_LOST,
          MessageKind.STRAY_REPLICAS,
          MessageKind.SERVER_ADMIN,
          MessageKind.SERVER_REPORT,
          MessageKind.HEALTH,
          MessageKind.EVENTS,
          MessageKind.VITALS,
          MessageKind.HISTORY,
          MessageKind.RAFT);

  private static final Set<MessageKind> MOUNT =
      EnumSet.of(
          MessageKind.HELLO,
          MessageKind.ENROLL,
          MessageKind.MUTATE,
          MessageKind.QUERY,
          MessageKind.KEEP_ALIVE,
          MessageKind.CLUSTER,
          MessageKind.BLOCK_PIECE,
          MessageKind.BLOCK_BATCH,
          MessageKind.BLOCK_READ,
          MessageKind.BLOCK_ABANDON,
          MessageKind.BLOCK_LOCATE,
          MessageKind.BLOCK_READV,
          MessageKind.VITALS,
          MessageKind.HEALTH,
          MessageKind.EVENTS,
          MessageKind.ACTIVITIES,
          MessageKind.VERIFY,
          MessageKind.MOUNT_REPORT,
          MessageKind.INSPECT,
          MessageKind.SERVER_LOAD,
          MessageKind.AWAIT_LOCK,
          MessageKind.WITHDRAW_LOCK,
          MessageKind.LEASED_KEEP_ALIVE,
          MessageKind.LEASED_QUERY,
          MessageKind.LEASED_MUTATE,
          MessageKind.AWAIT_RECALL,
          MessageKind.RECALLED,
          MessageKind.FLUSH_MOUNTS,
          MessageKind.AWAIT_LEASE);

  private KeyRules() {}

  /**
   * Why a frame is refused; null if it is not. A kind that this version does not know is nobody's
   * right, but its sender is told so later, by name.
   */
  static @Nullable String refusal(@Nullable KeyHolder holder, FrameHeader head) {
    MessageKind kind = MessageKind.of(head.kind());
    return switch (holder) {
      case null ->
          kind != null && STRANGER.contains(kind) && isShort(head)
              ? null
              : "the cluster does not know this machine's key; a new token is needed";
      case KeyHolder.Server server ->
          kind == null || SERVER.contains(kind)
              ? null
              : "not permitted with the key of " + whose(holder);
      case KeyHolder.Mount _ ->
          kind == null || MOUNT.contains(kind)
              ? null
              : "not permitted with the key of " + whose(holder);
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
