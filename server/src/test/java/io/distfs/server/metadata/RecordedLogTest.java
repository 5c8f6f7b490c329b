package io.distfs.server.metadata;

import static org.assertj.core.api.Assertions.assertThat;

import io.distfs.rules.query.StateHash;
import io.distfs.rules.row.Level;
import io.distfs.rules.row.MetaStore;
import io.distfs.server.store.RocksDbMetaStore;
import io.distfs.server.store.StoreSettings;
import io.distfs.shared.cluster.ClusterMap;
import io.distfs.shared.cluster.HostPort;
import io.distfs.shared.cluster.ServerInfo;
import io.distfs.shared.fs.Timestamp;
import io.distfs.shared.id.ClusterId;
import io.distfs.shared.id.ServerId;
import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.zip.GZIPInputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Logs that released versions have written, applied again: each entry gives the outcomes and the
 * state it gave then. Where this fails, servers of two versions would come apart, and a rule has
 * changed without a {@link Level}.
 *
 * <p>Such a file is written by the version it is named after, and never again. It holds logs that
 * each begin with an empty filesystem, and in which every kind of command succeeds; as gzip of
 * big-endian fields:
 *
 * <pre>
 *   i32 logs; for each: [UTF name, i32 level, i32 length, the cluster map,] i32 entries; for each:
 *   [i64 index,] i32 length, the entry, i32 CRC32C over the outcomes as on the wire, i64 state hash;
 *   [after the entries: i64 state hash]
 * </pre>
 *
 * <p>The file of the first level lacks the fields in brackets. {@code scripts/record-log} writes
 * the others.
 */
class RecordedLogTest {
  private static final int SERVERS = 3;

  @TempDir private Path folder;

  @Test
  void logOfTheFirstLevelGivesTheStateItGave() throws IOException {
    assertThat(replayed("log-of-level-0.gz", Level.FIRST)).isGreaterThan(400);
  }

  @ParameterizedTest
  @CsvSource({"0a000d2a, 51", "8b5a74b5, 82", "ea7bda5f, 99", "40d6a3be, 110"})
  void logOfAReleaseGivesTheStateItGave(String commit, int kindsOfCommand) throws IOException {
    Set<String> kinds = new TreeSet<>();
    try (DataInputStream in = open("log-of-" + commit + ".gz")) {
      for (int logs = in.readInt(); logs > 0; logs--) {
        kinds.addAll(replayInMemory(in));
      }
      assertThat(in.read()).as("end of the file").isEqualTo(-1);
    }
    assertThat(kinds).hasSize(kindsOfCommand);
  }

  private static Set<String> replayInMemory(DataInputStream in) throws IOException {
    String name = in.readUTF();
    LogReplay replay = new LogReplay(in.readInt(), LogReplay.readSized(in));
    for (int entries = in.readInt(); entries > 0; entries--) {
      long index = in.readLong();
      assertThat(replay.apply(index, LogReplay.readSized(in)))
          .as("entry %d of the log that %s made", index, name)
          .isEqualTo(new LogReplay.Digest(in.readInt(), in.readLong()));
    }
    assertThat(replay.stateHash()).as("state after the log of %s", name).isEqualTo(in.readLong());
    return replay.kinds();
  }

  private static DataInputStream open(String name) throws IOException {
    InputStream file =
        Objects.requireNonNull(RecordedLogTest.class.getResourceAsStream(name), name);
    return new DataInputStream(new BufferedInputStream(new GZIPInputStream(file)));
  }

  /** How many entries there were. */
  private int replayed(String name, int level) throws IOException {
    int count = 0;
    try (DataInputStream in = open(name)) {
      int logs = in.readInt();
      for (int log = 1; log <= logs; log++) {
        try (RocksDbMetaStore store =
            RocksDbMetaStore.open(folder.resolve(name + log), StoreSettings.DEFAULT)) {
          MetadataState state = MetadataState.open(store, map(), level);
          int entries = in.readInt();
          for (int index = 1; index <= entries; index++) {
            replay(in, state, index, name + ", log " + log + ", entry " + index);
          }
          count += entries;
        }
      }
      assertThat(in.read()).as("end of %s", name).isEqualTo(-1);
    }
    return count;
  }

  private static void replay(DataInputStream in, MetadataState state, long index, String what)
      throws IOException {
    Outcomes outcomes = (Outcomes) state.apply(index, LogReplay.readSized(in));
    assertThat(LogReplay.checksum(outcomes.list()))
        .as("outcomes of %s", what)
        .isEqualTo(in.readInt());
    try (MetaStore.Snapshot snapshot = state.snapshot()) {
      assertThat(StateHash.of(snapshot)).as("state after %s", what).isEqualTo(in.readLong());
    }
  }

  /** Of the cluster that all recorded logs are of. */
  private static ClusterMap map() {
    Timestamp created = new Timestamp(1_700_000_000, 123);
    List<ServerInfo> servers = new ArrayList<>();
    for (int id = 1; id <= SERVERS; id++) {
      HostPort address = new HostPort("127.0.0.1", 7400 + id);
      servers.add(new ServerInfo(new ServerId(id), new UUID(7, id), address, 100, ""));
    }
    return new ClusterMap(new ClusterId(new UUID(1, 2)), 1, created, SERVERS, servers);
  }
}
