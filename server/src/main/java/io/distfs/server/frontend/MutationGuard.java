package io.distfs.server.frontend;

import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.id.SessionId;
import io.distfs.shared.message.Command;
import io.distfs.shared.message.FeatureLevel;
import io.distfs.shared.message.Footprint;
import io.distfs.shared.message.Mutation;

/**
 * What the leader refuses before it reaches the log: commands no client may send. Everything else
 * is the state machine's to decide. Stateless.
 */
final class MutationGuard {
  private MutationGuard() {}

  /**
   * Refuses a command that 0.4.0 cannot decode, while a server may still run that version.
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
    } else if (command.mutation() instanceof Mutation.Redo redo) {
      redo.steps().forEach(step -> requireFromClient(command, step.mutation()));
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
    int ofKind = Footprint.of(mutation).kind().level();
    return switch (mutation) {
      case Mutation.WriteData write when write.replaces() != null -> FeatureLevel.SAFE_DEFAULTS;
      case Mutation.Together all ->
          all.parts().stream().mapToInt(part -> levelOf(part.mutation())).reduce(ofKind, Math::max);
      default -> ofKind;
    };
  }
}
