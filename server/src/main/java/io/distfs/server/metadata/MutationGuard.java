package io.distfs.server.metadata;

import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.id.SessionId;
import io.distfs.shared.message.Command;
import io.distfs.shared.message.Footprint;
import io.distfs.shared.message.Mutation;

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
    int wanted = Footprint.of(mutation).kind().level();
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
    switch (Footprint.of(command.mutation()).kind().sender()) {
      case LEADER, LEADER_FOR_SESSION ->
          throw new FsException(
              Errno.EPERM,
              command.mutation().getClass().getSimpleName() + " may be sent only by the leader");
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
}
