package io.distfs.integration.simulation;

import io.distfs.client.vfs.ClientSettings;
import io.distfs.client.vfs.Vfs;
import io.distfs.integration.simulation.Violation.Invariant;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.fs.AttributeChange;
import io.distfs.shared.message.Command;
import io.distfs.shared.message.Mutation;
import io.distfs.shared.message.Outcome;
import io.distfs.shared.message.Result;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Checks that no change of names or attributes is applied that failed with ETIMEDOUT on one mount.
 * Equal changes cannot be told apart in the log, so it counts them: no more may be committed than
 * have calls that succeeded, are running, or ended with an unknown outcome.
 */
final class TimedOutChanges {
  private final Cluster cluster;
  private final String client;
  private final Map<List<?>, Tally> tallies = new HashMap<>();
  private final Set<List<?>> seen = new HashSet<>();

  private static final class Tally {
    int permitted;
    int committed;
    boolean hasTimedOut;
  }

  private TimedOutChanges(Cluster cluster, String client) {
    this.cluster = cluster;
    this.client = client;
  }

  /** The same filesystem, with the calls of the client of this name checked. */
  static Vfs watch(Cluster cluster, String client, Vfs vfs) {
    TimedOutChanges changes = new TimedOutChanges(cluster, client);
    cluster.witness.onEntry(
        (commands, outcomes) ->
            IntStream.range(0, commands.size())
                .forEach(i -> changes.applied(commands.get(i), outcomes.get(i))));
    return (Vfs)
        Proxy.newProxyInstance(
            Vfs.class.getClassLoader(),
            new Class<?>[] {Vfs.class},
            (_, method, arguments) -> changes.call(vfs, method, arguments));
  }

  private @Nullable Object call(Vfs vfs, Method method, Object[] arguments) throws Throwable {
    List<?> change = changeOf(method.getName(), arguments);
    long begun = cluster.simulator.now();
    if (change != null) {
      tally(change).permitted++;
    }
    try {
      Object result = method.invoke(vfs, arguments);
      if (change != null
          && cluster.simulator.now() - begun
              > ClientSettings.OPERATION_DEADLINE_DEFAULT.toNanos()) {
        cluster.coverage.add("changes applied after their deadline");
      }
      return result;
    } catch (InvocationTargetException e) {
      if (change != null && e.getCause() instanceof FsException error) {
        failed(change, error.errno());
      }
      throw e.getCause();
    }
  }

  private void failed(List<?> change, Errno errno) {
    Tally tally = tally(change);
    if (errno == Errno.ETIMEDOUT) {
      cluster.coverage.add("changes that timed out");
      tally.hasTimedOut = true;
    }
    if (errno == Errno.ETIMEDOUT || errno == Errno.ENOENT || errno == Errno.EEXIST) {
      tally.permitted--;
      check(change);
    }
  }

  private void applied(Command command, Outcome outcome) {
    // A command that was sent again is in the log again, with its first outcome.
    if (cluster.witness.clientOf(command.session()).equals(client)
        && !(outcome.result() instanceof Result.OutOfOrder)
        && seen.add(List.of(command.session(), command.sequence()))) {
      applied(command.mutation(), outcome);
    }
  }

  private void applied(Mutation mutation, Outcome outcome) {
    if (mutation instanceof Mutation.Together together
        && outcome.result() instanceof Result.Parts(List<Outcome> outcomes)) {
      for (int i = 0; i < outcomes.size(); i++) {
        applied(together.parts().get(i).mutation(), outcomes.get(i));
      }
      return;
    }
    List<?> change = changeOf(mutation);
    if (change != null && outcome.errno() == Errno.OK) {
      tally(change).committed++;
      check(change);
    }
  }

  private void check(List<?> change) {
    Tally tally = tally(change);
    if (tally.hasTimedOut && tally.committed > tally.permitted) {
      cluster.simulator.fail(
          new Violation(
              Invariant.TIMEOUTS,
              "a change timed out and is applied: " + change + " of " + client));
    }
  }

  private Tally tally(List<?> change) {
    return tallies.computeIfAbsent(change, _ -> new Tally());
  }

  private static @Nullable List<?> changeOf(String method, Object[] arguments) {
    return switch (method) {
      case "create", "makeNode", "makeSymlink" -> List.of("create", arguments[0], arguments[1]);
      case "unlink", "removeDirectory" -> List.of("remove", arguments[0], arguments[1]);
      case "rename" -> List.of("rename", arguments[0], arguments[1], arguments[2], arguments[3]);
      case "link" -> List.of("link", arguments[1], arguments[2]);
      case "setXattr", "removeXattr" -> List.of(method, arguments[0], arguments[1]);
      case "setAttributes" ->
          setting(arguments[0], (AttributeChange) arguments[arguments.length - 2]);
      case "open" ->
          ((int) arguments[1] & SimulatedKernel.TRUNCATE) == 0
              ? null
              : setting(arguments[0], AttributeChange.ofSize(0));
      default -> null;
    };
  }

  private static @Nullable List<?> changeOf(Mutation mutation) {
    return switch (mutation) {
      case Mutation.MakeNode make -> List.of("create", make.parent(), make.name());
      case Mutation.Unlink unlink -> List.of("remove", unlink.parent(), unlink.name());
      case Mutation.RemoveDirectory remove -> List.of("remove", remove.parent(), remove.name());
      case Mutation.Rename move ->
          List.of("rename", move.parent(), move.name(), move.newParent(), move.newName());
      case Mutation.RenameWithWhiteout move ->
          List.of("rename", move.parent(), move.name(), move.newParent(), move.newName());
      case Mutation.Link link -> List.of("link", link.newParent(), link.newName());
      case Mutation.SetXattr set -> List.of("setXattr", set.inode(), set.name());
      case Mutation.RemoveXattr remove -> List.of("removeXattr", remove.inode(), remove.name());
      case Mutation.SetAttributes set -> setting(set.inode(), set.change());
      default -> null;
    };
  }

  private static List<?> setting(Object inode, AttributeChange change) {
    return Arrays.asList("setattr", inode, change.mode(), change.size());
  }
}
