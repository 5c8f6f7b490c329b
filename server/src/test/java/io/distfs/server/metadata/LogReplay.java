package io.distfs.server.metadata;

import io.distfs.rules.apply.Genesis;
import io.distfs.rules.apply.Namespace;
import io.distfs.rules.query.StateHash;
import io.distfs.rules.row.InMemoryMetaStore;
import io.distfs.shared.error.Errno;
import io.distfs.shared.message.Command;
import io.distfs.shared.message.Mutation;
import io.distfs.shared.message.Outcome;
import io.distfs.shared.wire.ClusterMapCodec;
import io.distfs.shared.wire.CommandCodec;
import io.distfs.shared.wire.OutcomeCodec;
import io.distfs.shared.wire.WireReader;
import java.io.DataInputStream;
import java.io.IOException;
import java.lang.reflect.RecordComponent;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import java.util.zip.CRC32C;

/**
 * Applies one log to an empty filesystem in memory. {@code scripts/record-log} builds it into a
 * released version, so it may use only what every release has. Not thread-safe.
 */
final class LogReplay {
  /** The leader puts these in place of a command that it refuses. */
  private static final Set<String> REFUSALS = Set.of("Denied", "NoRoom", "NotYet", "ReadOnly");

  private static final int HASHED_FIRST = 32;
  private static final int HASHED_EVERY = 128;

  private final InMemoryMetaStore store = new InMemoryMetaStore();
  private final Namespace namespace;
  private final Set<String> kinds = new TreeSet<>();

  /**
   * What every server must have after an entry.
   *
   * @param state 0 after most entries of a long log: a hash reads the whole state
   */
  record Digest(int outcomes, long state) {}

  LogReplay(int level, ByteBuffer map) {
    Genesis.format(
        store, ClusterMapCodec.MAP.read(new WireReader("cluster map", map.duplicate())), level);
    namespace = new Namespace(store);
  }

  Digest apply(long index, ByteBuffer entry) {
    Batch batch = BatchCodec.decode(entry.duplicate().order(ByteOrder.LITTLE_ENDIAN));
    List<Command> commands = batch.commands().stream().map(CommandCodec::decode).toList();
    List<Outcome> outcomes = namespace.apply(index, batch.time(), commands);
    for (int i = 0; i < commands.size(); i++) {
      Mutation mutation = commands.get(i).mutation();
      if (outcomes.get(i).errno() == Errno.OK || REFUSALS.contains(kindOf(mutation))) {
        kinds.add(kindOf(mutation));
        if (mutation instanceof Mutation.Together together) {
          together.parts().forEach(part -> kinds.add(kindOf(part.mutation())));
        }
      }
    }
    boolean isHashed = index <= HASHED_FIRST || index % HASHED_EVERY == 0;
    return new Digest(checksum(outcomes), isHashed ? stateHash() : 0);
  }

  long stateHash() {
    return StateHash.of(store);
  }

  /**
   * The kinds of command that have had their effect, such as {@code Link} or {@code Trash.Move}.
   */
  Set<String> kinds() {
    return kinds;
  }

  /** All kinds of command of this version. */
  static Set<String> allKinds() {
    Set<String> all = new TreeSet<>();
    for (Class<?> type : Mutation.class.getPermittedSubclasses()) {
      if (!wrapsChange(type)) {
        all.add(type.getSimpleName());
        continue;
      }
      recordsOf(type.getRecordComponents()[0].getType())
          .forEach(change -> all.add(type.getSimpleName() + "." + change.getSimpleName()));
    }
    return all;
  }

  private static Stream<Class<?>> recordsOf(Class<?> type) {
    return type.isSealed()
        ? Stream.of(type.getPermittedSubclasses()).flatMap(LogReplay::recordsOf)
        : Stream.of(type);
  }

  static int checksum(List<Outcome> outcomes) {
    CRC32C sum = new CRC32C();
    outcomes.forEach(outcome -> sum.update(OutcomeCodec.encode(outcome)));
    return (int) sum.getValue();
  }

  static ByteBuffer readSized(DataInputStream in) throws IOException {
    return ByteBuffer.wrap(in.readNBytes(in.readInt())).order(ByteOrder.LITTLE_ENDIAN);
  }

  private static String kindOf(Mutation mutation) {
    Class<?> type = mutation.getClass();
    if (!wrapsChange(type)) {
      return type.getSimpleName();
    }
    try {
      Object change = type.getRecordComponents()[0].getAccessor().invoke(mutation);
      return type.getSimpleName() + "." + change.getClass().getSimpleName();
    } catch (ReflectiveOperationException e) {
      throw new LinkageError("cannot read " + type, e);
    }
  }

  private static boolean wrapsChange(Class<?> type) {
    RecordComponent[] fields = type.getRecordComponents();
    return fields.length == 1 && fields[0].getType().isSealed();
  }
}
