package io.distfs.rules.apply;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.distfs.rules.check.Verifier;
import io.distfs.rules.row.ClusterMapCodec;
import io.distfs.rules.row.InMemoryMetaStore;
import io.distfs.rules.row.Keys;
import io.distfs.rules.row.Level;
import io.distfs.rules.row.Table;
import io.distfs.shared.error.Errno;
import io.distfs.shared.fs.Timestamp;
import io.distfs.shared.message.Command;
import io.distfs.shared.message.Mutation;
import io.distfs.shared.message.Outcome;
import java.util.List;
import org.junit.jupiter.api.Test;

class LevelTest {
  private final InMemoryMetaStore store = new InMemoryMetaStore();
  private long index;

  private Errno raise(Namespace namespace, int level) {
    index++;
    Timestamp time = new Timestamp(Clusters.CREATED.seconds() + index, 0);
    Command command = Command.system(new Mutation.RaiseLevel(level));
    List<Outcome> outcomes = namespace.apply(index, time, List.of(command));
    return outcomes.getFirst().errno();
  }

  /** What is stored otherwise from that level on is written anew. */
  @Test
  void raisedStateIsThatOfAClusterBornAtTheLevel() {
    Genesis.format(store, Clusters.ofThree(), Level.FIRST);
    Namespace namespace = new Namespace(store);
    assertThat(raise(namespace, Level.HIGHEST)).isEqualTo(Errno.OK);
    assertThat(namespace.level()).isEqualTo(Level.HIGHEST);
    InMemoryMetaStore born = new InMemoryMetaStore();
    Genesis.format(born, Clusters.ofThree(), Level.HIGHEST);
    for (byte[] key : List.of(Keys.META_FORMAT, Keys.META_CLUSTER)) {
      assertThat(store.get(Table.META, key)).isEqualTo(born.get(Table.META, key));
    }
    assertThat(new Namespace(store).clusterMap()).isEqualTo(Clusters.ofThree());
    assertThat(Verifier.problems(store)).isEmpty();
  }

  @Test
  void levelNeverGoesBackAndIsNotRaisedTwice() {
    Genesis.format(store, Clusters.ofThree(), Level.HIGHEST);
    Namespace namespace = new Namespace(store);
    assertThat(raise(namespace, Level.FIRST)).isEqualTo(Errno.EINVAL);
    assertThat(raise(namespace, Level.HIGHEST)).isEqualTo(Errno.EINVAL);
    assertThat(namespace.level()).isEqualTo(Level.HIGHEST);
  }

  @Test
  void programThatDoesNotKnowTheNextLevelStopsBeforeIt() {
    Genesis.format(store, Clusters.ofThree(), Level.HIGHEST);
    Namespace namespace = new Namespace(store);
    assertThatThrownBy(() -> raise(namespace, Level.HIGHEST + 1))
        .isInstanceOf(IllegalStateException.class)
        .hasMessageContaining("install the version of the other servers");
    assertThat(namespace.appliedIndex()).isZero();
  }

  @Test
  void fieldsOfTheClusterMapThatAreNewToThisProgramAreSkipped() {
    byte[] known = ClusterMapCodec.encode(Clusters.ofThree(), Level.HIGHEST);
    byte[] field = {1, 77, 0, 0, 0, 2, 5, 6}; // one field: its tag, its length, its bytes
    byte[] later = new byte[known.length - 1 + field.length];
    System.arraycopy(known, 0, later, 0, known.length - 1);
    System.arraycopy(field, 0, later, known.length - 1, field.length);
    assertThat(ClusterMapCodec.decode(later)).isEqualTo(Clusters.ofThree());
  }
}
