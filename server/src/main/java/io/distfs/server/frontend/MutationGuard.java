package io.distfs.server.frontend;

import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.fs.BlockInfo;
import io.distfs.shared.id.SessionId;
import io.distfs.shared.message.Command;
import io.distfs.shared.message.FeatureLevel;
import io.distfs.shared.message.Footprint;
import io.distfs.shared.message.Mutation;
import io.distfs.shared.setting.Setting;
import java.util.List;

/**
 * What the leader refuses before it reaches the log: commands no client may send. Everything else
 * is the state machine's to decide. Stateless.
 */
final class MutationGuard {
  private MutationGuard() {}

  /**
   * Refuses a command that is newer than the rules the log is applied by: some server may not know
   * it yet.
   *
   * @throws FsException EOPNOTSUPP
   */
  static void requireLevel(Mutation mutation, int level) {
    int wanted = levelOf(mutation);
    if (wanted > level) {
      throw new FsException(
          Errno.EOPNOTSUPP,
          "%s needs level %d, the cluster is at %d: 'distfs upgrade' enables it"
              .formatted(mutation.getClass().getSimpleName(), wanted, level));
    }
  }

  /**
   * Refuses a command that only servers make, or that belongs to no session.
   *
   * @throws FsException EPERM, EINVAL
   */
  static void requireFromClient(Command command) {
    requireFromClient(command, command.mutation());
    if (command.mutation() instanceof Mutation.Together all) {
      all.parts().forEach(part -> requireFromClient(command, part.mutation()));
    }
  }

  private static void requireFromClient(Command command, Mutation mutation) {
    switch (Footprint.of(mutation).kind().sender()) {
      case LEADER, LEADER_FOR_SESSION ->
          throw new FsException(
              Errno.EPERM, mutation.getClass().getSimpleName() + " may be sent only by the leader");
      case ANYONE -> {}
      case SESSION, SESSION_OR_LEADER -> {
        if (command.session().equals(SessionId.SYSTEM) || command.sequence() < 1) {
          throw new FsException(
              Errno.EINVAL,
              "command of session " + command.session() + " with sequence " + command.sequence());
        }
      }
    }
  }

  private static int levelOf(Mutation mutation) {
    return Math.max(Footprint.of(mutation).kind().level(), levelOfFields(mutation));
  }

  /** Older servers cannot decode these fields of mutations that they know. */
  private static int levelOfFields(Mutation mutation) {
    return switch (mutation) {
      case Mutation.WriteData write when write.replaces() != null -> FeatureLevel.SAFE_DEFAULTS;
      case Mutation.WriteData write -> levelOf(write.blocks());
      case Mutation.AppendData append -> levelOf(append.blocks());
      case Mutation.RelocateData move -> levelOf(move.blocks());
      case Mutation.Unlink unlink when unlink.run() != 0 -> FeatureLevel.RESILIENCE;
      case Mutation.RemoveDirectory remove when remove.run() != 0 -> FeatureLevel.RESILIENCE;
      case Mutation.TakeSnapshot take when !take.unflushed().isEmpty() -> FeatureLevel.SCALE;
      case Mutation.ChangeSettings change
          when change.values().keySet().stream().anyMatch(Setting::isOfBackups) ->
          FeatureLevel.SCALE;
      case Mutation.ChangeSettings change
          when change.values().keySet().stream().anyMatch(Setting::isSoft) ->
          FeatureLevel.RESILIENCE;
      case Mutation.Together all ->
          all.parts().stream()
              .mapToInt(part -> levelOf(part.mutation()))
              .max()
              .orElse(FeatureLevel.FIRST);
      default -> FeatureLevel.FIRST;
    };
  }

  private static int levelOf(List<BlockInfo> blocks) {
    return blocks.isEmpty() || blocks.stream().allMatch(block -> block.encoding().isPlain())
        ? FeatureLevel.FIRST
        : FeatureLevel.DATA_SERVICES;
  }
}
