package io.distfs.server.metadata;

import static org.assertj.core.api.Assertions.assertThat;

import io.distfs.rules.apply.Clusters;
import io.distfs.rules.row.Level;
import io.distfs.server.security.KnownKeys;
import io.distfs.server.security.Neighbours;
import io.distfs.server.store.RocksDbMetaStore;
import io.distfs.server.store.StoreSettings;
import io.distfs.shared.cluster.HostPort;
import io.distfs.shared.fs.ByteString;
import io.distfs.shared.id.ServerId;
import io.distfs.shared.key.KeyHolder;
import io.distfs.shared.key.KeyId;
import io.distfs.shared.key.Token;
import io.distfs.shared.message.AccessChange;
import io.distfs.shared.message.Command;
import io.distfs.shared.message.IssuedToken;
import io.distfs.shared.message.KeyedServer;
import io.distfs.shared.message.Mutation;
import io.distfs.shared.wire.CommandCodec;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The keys in memory are those in the state, after each entry. */
class KnownKeysTest {
  private static final ByteString SECRET = Token.sha256(ByteString.of("a secret"));
  private static final ServerId TWO = new ServerId(2);
  private static final HostPort PLACE = new HostPort("10.0.0.12", 7400);

  @TempDir private Path folder;
  private long index;

  private static KeyId key(int number) {
    return new KeyId(Token.sha256(ByteString.of("key " + number)));
  }

  private Neighbours nobody() {
    return Neighbours.load(folder.resolve("neighbours.json"));
  }

  private RocksDbMetaStore store(String name) {
    return RocksDbMetaStore.open(folder.resolve(name), StoreSettings.DEFAULT);
  }

  private static MetadataState state(RocksDbMetaStore store) {
    return MetadataState.open(store, Clusters.ofThree(), Level.KEYS);
  }

  private void apply(MetadataState state, AccessChange change) {
    index++;
    Command command = Command.system(new Mutation.Access(change));
    Batch batch =
        new Batch(Clusters.CREATED.plusSeconds(index), List.of(CommandCodec.encode(command)));
    assertThat(state.apply(index, BatchCodec.encode(batch))).isInstanceOf(Outcomes.class);
  }

  @Test
  void followEveryEntryAndEverySnapshot() throws IOException {
    try (RocksDbMetaStore store = store("one");
        RocksDbMetaStore late = store("late")) {
      MetadataState state = state(store);
      KnownKeys keys = new KnownKeys(state, nobody());
      apply(
          state, new AccessChange.MakeToken(SECRET, Token.Role.MOUNT, 60, IssuedToken.ANY_NUMBER));
      apply(state, new AccessChange.Enroll(1, SECRET, key(1), "x"));
      apply(state, new AccessChange.Enroll(2, SECRET, key(2), "no such token"));
      apply(state, new AccessChange.AddServer(key(3), TWO, PLACE, "b"));
      assertThat(keys.holder(key(1))).isEqualTo(new KeyHolder.Mount());
      assertThat(keys.holder(key(2))).isNull();
      assertThat(keys.holder(key(3))).isEqualTo(new KeyHolder.Server(TWO));
      assertThat(keys.servers()).containsExactly(new KeyedServer(TWO, PLACE, key(3)));
      apply(state, new AccessChange.RemoveKey(key(3)));
      assertThat(keys.holder(key(3))).isNull();
      assertThat(keys.servers()).isEmpty();

      assertThat(new KnownKeys(state, nobody()).holder(key(1))).as("after a start").isNotNull();
      MetadataState follower = state(late);
      KnownKeys followed = new KnownKeys(follower, nobody());
      assertThat(followed.holder(key(1))).isNull();
      Path snapshot = Files.createDirectory(folder.resolve("snapshot"));
      state.saveSnapshot(snapshot);
      follower.loadSnapshot(snapshot);
      assertThat(followed.holder(key(1))).isEqualTo(new KeyHolder.Mount());
      apply(state, new AccessChange.RemoveKey(key(1)));
      assertThat(keys.holder(key(1))).isNull();
    }
  }

  @Test
  void aKeyThatItsServerHasReplacedStaysOutThoughItWasHeardOf() {
    try (RocksDbMetaStore store = store("one")) {
      MetadataState state = state(store);
      KnownKeys keys = new KnownKeys(state, nobody());
      keys.heard(List.of(new KeyedServer(TWO, PLACE, key(1))));
      assertThat(keys.holder(key(1))).isEqualTo(new KeyHolder.Server(TWO));
      apply(state, new AccessChange.AddServer(key(2), TWO, PLACE, "b"));
      assertThat(keys.holder(key(1))).isNull();
      assertThat(new KnownKeys(state, nobody()).holder(key(1))).as("after a start").isNull();
    }
  }

  /** After a crash the state begins with what was on disk, and goes on only when somebody leads. */
  @Test
  void serversAreKnownThoughTheStateHasFallenBehind() {
    try (RocksDbMetaStore store = store("one");
        RocksDbMetaStore old = store("old")) {
      MetadataState state = state(store);
      KnownKeys keys = new KnownKeys(state, nobody());
      apply(state, new AccessChange.AddServer(key(1), TWO, PLACE, "b"));
      apply(state, new AccessChange.AddServer(key(2), new ServerId(3), PLACE, "c"));
      apply(state, new AccessChange.RemoveKey(key(2)));
      assertThat(keys.servers()).containsExactly(new KeyedServer(TWO, PLACE, key(1)));
      KnownKeys after = new KnownKeys(state(old), nobody());
      assertThat(after.servers()).isEqualTo(keys.servers());
      assertThat(after.holder(key(1))).isEqualTo(new KeyHolder.Server(TWO));
    }
  }
}
