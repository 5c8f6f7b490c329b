package io.distfs.rules.apply;

import static org.assertj.core.api.Assertions.assertThat;

import io.distfs.rules.query.StateFacts;
import io.distfs.rules.reference.RandomCommands;
import io.distfs.rules.reference.ReferenceModel;
import io.distfs.rules.row.InMemoryMetaStore;
import io.distfs.rules.row.Inode;
import io.distfs.rules.row.InodeCodec;
import io.distfs.rules.row.Keys;
import io.distfs.rules.row.MetaReader;
import io.distfs.rules.row.Table;
import io.distfs.shared.fs.FileType;
import io.distfs.shared.fs.Timestamp;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.message.Command;
import io.distfs.shared.message.Footprint;
import io.distfs.shared.message.Mutation;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.random.RandomGenerator;
import java.util.random.RandomGeneratorFactory;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/**
 * No command changes an inode that {@link Footprint} does not name: else somebody would go on
 * believing what was so before. But for times of access, and for what has no name any more.
 */
class TouchedInodesTest {
  private static final int COMMANDS = 3000;

  private final InMemoryMetaStore store = new InMemoryMetaStore();

  @Test
  void nothingIsChangedThatTheChangeDoesNotName() {
    long seed = Long.getLong("distfs.fuzz.seed", 1);
    RandomGenerator random = RandomGeneratorFactory.of("L64X128MixRandom").create(seed);
    Genesis.format(store, Clusters.ofThree());
    Namespace namespace = new Namespace(store);
    ReferenceModel model = new ReferenceModel(Clusters.CREATED, 3);
    RandomCommands commands = new RandomCommands(model, random);
    Map<InodeId, Inode> before = inodes();
    int changes = 0;
    for (long index = 1; index <= COMMANDS; index++) {
      Timestamp now = new Timestamp(Clusters.CREATED.seconds() + index, 0);
      Command command = commands.next();
      model.apply(now, command);
      Set<InodeId> touched = touched(command.mutation());
      namespace.apply(index, now, List.of(command));
      Map<InodeId, Inode> after = inodes();
      for (Map.Entry<InodeId, Inode> one : before.entrySet()) {
        boolean named = one.getValue().nlink > 0;
        if (named && isChanged(one.getValue(), after.get(one.getKey()))) {
          changes++;
          assertThat(touched).as("seed %d, %s", seed, command).contains(one.getKey());
        }
        if (isContentChanged(one.getValue(), after.get(one.getKey()))) {
          assertThat(Footprint.of(command.mutation()).contents())
              .as("seed %d, %s", seed, command)
              .contains(one.getKey());
        }
      }
      before = after;
    }
    assertThat(changes).isPositive();
  }

  /** Each change but that of the time of access counts a version. */
  private static boolean isChanged(Inode before, @Nullable Inode after) {
    return after == null || before.version != after.version;
  }

  /** Content leases outlast every command that does not name the content. */
  private static boolean isContentChanged(Inode before, @Nullable Inode after) {
    return after != null
        && before.type() == FileType.REGULAR
        && (before.contentVersion != after.contentVersion || before.size != after.size);
  }

  private Map<InodeId, Inode> inodes() {
    Map<InodeId, Inode> inodes = new TreeMap<>(Comparator.comparingLong(InodeId::value));
    try (MetaReader.Cursor cursor = store.scan(Table.INODE, Keys.FIRST, Keys.END)) {
      while (cursor.next()) {
        InodeId id = new InodeId(Keys.numberAt(cursor.key(), 0));
        inodes.put(id, InodeCodec.decode(id, cursor.value()));
      }
    }
    return inodes;
  }

  private Set<InodeId> touched(Mutation mutation) {
    Footprint change = Footprint.of(mutation);
    Set<InodeId> touched = new HashSet<>(change.inodes());
    for (Footprint.Entry name : change.removed()) {
      InodeId inode = new StateFacts(store).named(name.directory(), name.name());
      if (inode != null) {
        touched.add(inode);
      }
    }
    return touched;
  }
}
