package io.distfs.server.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.distfs.rules.row.Level;
import io.distfs.server.cluster.Formatter;
import io.distfs.server.metadata.MetadataState;
import io.distfs.server.store.RocksDbMetaStore;
import io.distfs.server.store.StoreSettings;
import io.distfs.shared.cluster.ClusterMap;
import io.distfs.shared.cluster.HostPort;
import io.distfs.shared.fs.ByteString;
import io.distfs.shared.id.ClusterId;
import io.distfs.shared.id.ServerId;
import io.distfs.shared.key.Endorsement;
import io.distfs.shared.key.KeyHolder;
import io.distfs.shared.key.KeyId;
import io.distfs.shared.key.NodeKey;
import io.distfs.shared.message.KeyedServer;
import io.distfs.shared.transport.FreePort;
import io.distfs.shared.wire.EndorsementCodec;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A server that knows only server 1, and meets the key of server 4. */
class EndorsementServiceTest {
  private static final ServerId KNOWN = new ServerId(1);
  private static final ServerId NEWCOMER = new ServerId(4);
  private static final HostPort ADDRESS = HostPort.parse("10.0.0.4:7400");
  private static final KeyId KEY = new KeyId(ByteString.wrap(new byte[KeyId.BYTES]));

  @TempDir private Path folder;

  @Test
  void keyIsTrustedOnlyWithAKnownServersSignatureOfExactlyThatClaim() {
    ClusterMap map = Formatter.newCluster(List.of(FreePort.next()), 1, Instant.EPOCH);
    NodeKey issuer = NodeKey.loadOrMake(folder.resolve("issuer.p12"));
    NodeKey unknown = NodeKey.loadOrMake(folder.resolve("unknown.p12"));
    Endorsement.Claim claim = new Endorsement.Claim(map.cluster(), NEWCOMER, KEY);
    AtomicBoolean hasLeader = new AtomicBoolean();
    try (RocksDbMetaStore store =
        RocksDbMetaStore.open(folder.resolve("meta"), StoreSettings.DEFAULT)) {
      KnownKeys keys =
          new KnownKeys(
              MetadataState.open(store, map, Level.HIGHEST),
              Neighbours.load(folder.resolve("neighbours.json")));
      keys.heard(List.of(new KeyedServer(KNOWN, ADDRESS, issuer.id())));
      EndorsementService service =
          new EndorsementService(keys, map.cluster(), unknown, hasLeader::get);
      Endorsement valid = Endorsement.of(claim, issuer);

      for (Endorsement wrong :
          List.of(
              Endorsement.of(claim, unknown),
              new Endorsement(valid.issuer(), Endorsement.of(claim, unknown).signature()),
              new Endorsement(valid.issuer(), ByteString.of("garbage")),
              Endorsement.of(new Endorsement.Claim(map.cluster(), new ServerId(5), KEY), issuer),
              Endorsement.of(new Endorsement.Claim(map.cluster(), NEWCOMER, unknown.id()), issuer),
              Endorsement.of(
                  new Endorsement.Claim(new ClusterId(new UUID(1, 2)), NEWCOMER, KEY), issuer))) {
        assertThatThrownBy(() -> service.accept(KEY, presenting(wrong)))
            .hasMessageContaining("EACCES");
      }
      hasLeader.set(true);
      assertThatThrownBy(() -> service.accept(KEY, presenting(valid)))
          .hasMessageContaining("EACCES");
      assertThat(keys.holder(KEY)).isNull();

      hasLeader.set(false);
      service.accept(KEY, presenting(valid));

      assertThat(keys.holder(KEY)).isEqualTo(new KeyHolder.Server(NEWCOMER));
      assertThat(keys.holder(issuer.id())).isEqualTo(new KeyHolder.Server(KNOWN));
    }
  }

  private static EndorsementCodec.Presentation presenting(Endorsement endorsement) {
    return new EndorsementCodec.Presentation(NEWCOMER, ADDRESS, List.of(endorsement));
  }
}
