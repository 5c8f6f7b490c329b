package io.distfs.client.fake;

import io.distfs.client.clock.ClientClock;
import io.distfs.rules.apply.Genesis;
import io.distfs.rules.apply.Namespace;
import io.distfs.rules.query.LockReader;
import io.distfs.rules.query.NamespaceReader;
import io.distfs.rules.query.Space;
import io.distfs.rules.query.SpaceNeed;
import io.distfs.rules.query.StateFacts;
import io.distfs.rules.row.InMemoryMetaStore;
import io.distfs.rules.row.Level;
import io.distfs.shared.cluster.ClusterMap;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.fs.Attributes;
import io.distfs.shared.fs.ByteString;
import io.distfs.shared.fs.Credentials;
import io.distfs.shared.fs.FileName;
import io.distfs.shared.fs.Segment;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.id.SessionId;
import io.distfs.shared.message.Answer;
import io.distfs.shared.message.Command;
import io.distfs.shared.message.Footprint;
import io.distfs.shared.message.HeldLock;
import io.distfs.shared.message.Mutation;
import io.distfs.shared.message.Outcome;
import io.distfs.shared.message.Query;
import io.distfs.shared.message.Result;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.function.Function;

/**
 * The replicated state of a fake cluster: the servers' own {@link Namespace} at its highest level,
 * over a store in memory. Each command is a log entry. Nothing happens by itself: no session
 * expires, no orphan is collected. Guarded by its cluster's lock.
 */
final class MemoryState {
  private static final Space SPACE = new Space(1 << 30, 1 << 30);

  private final InMemoryMetaStore store = new InMemoryMetaStore();
  private final Namespace namespace;

  MemoryState(ClusterMap map) {
    Genesis.format(store, map, Level.HIGHEST);
    namespace = new Namespace(store);
  }

  Outcome apply(Command command) {
    long index = namespace.appliedIndex() + 1;
    return namespace.apply(index, ClientClock.system().now(), List.of(command)).getFirst();
  }

  Answer answer(Query query) {
    return new NamespaceReader(store).answer(query, SPACE);
  }

  /** The same, where {@code rooms} judges {@link Query.RoomFor}. */
  Answer answer(Query query, Function<SpaceNeed, Answer> rooms) {
    return new NamespaceReader(store).answer(query, SPACE, rooms);
  }

  StateFacts facts() {
    return new StateFacts(store);
  }

  List<HeldLock> locks(InodeId inode) {
    return LockReader.held(store, inode);
  }

  Attributes attributes(InodeId inode) {
    if (answer(new Query.GetAttributes(inode)) instanceof Answer.Node node) {
      return node.attributes();
    }
    throw new FsException(Errno.ESTALE, "inode " + inode);
  }

  /** Those of a range, as far as one answer tells them; none if there is no such file. */
  List<Segment> segments(InodeId inode, long offset, long length) {
    return answer(new Query.GetFileMap(inode, offset, length)) instanceof Answer.Map found
        ? found.map().segments()
        : List.of();
  }

  /** The existing inodes that a mutation would change. */
  Set<InodeId> changedBy(Mutation mutation) {
    Set<InodeId> changed = new HashSet<>();
    if (mutation instanceof Mutation.Together together) {
      together.parts().forEach(part -> changed.addAll(changedBy(part.mutation())));
      return changed;
    }
    Footprint footprint = Footprint.of(mutation);
    changed.addAll(footprint.inodes());
    for (Footprint.Entry entry : footprint.removed()) {
      if (answer(new Query.Lookup(entry.directory(), List.of(entry.name()), 0))
          instanceof Answer.Chain found) {
        found.steps().forEach(step -> changed.add(step.inode()));
      }
    }
    return changed;
  }

  /** Makes an empty file in the root, in a session of its own. */
  InodeId plant(FileName name) {
    Mutation open = new Mutation.OpenSession(UUID.randomUUID(), ByteString.of("another client"));
    SessionId session = ((Result.SessionOpened) carryOut(Command.system(open))).session();
    Result granted = carryOut(new Command(session, 1, 1, new Mutation.GrantInodes(1)));
    InodeId inode = new InodeId(((Result.Granted) granted).first());
    Mutation make =
        new Mutation.MakeNode(
            InodeId.ROOT, name, inode, 0100644, 0, ByteString.EMPTY, Credentials.ROOT, true);
    Result _ = carryOut(new Command(session, 2, 2, make));
    Result _ = carryOut(new Command(session, 3, 3, new Mutation.CloseSession()));
    return inode;
  }

  private Result carryOut(Command command) {
    Outcome outcome = apply(command);
    if (outcome.errno() != Errno.OK) {
      throw new FsException(outcome.errno(), command.toString());
    }
    return outcome.result();
  }
}
