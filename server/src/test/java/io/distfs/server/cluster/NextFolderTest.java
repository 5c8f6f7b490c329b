package io.distfs.server.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.distfs.rules.row.Level;
import io.distfs.shared.cluster.ClusterMap;
import io.distfs.shared.cluster.HostPort;
import io.distfs.shared.file.DirectoryTree;
import io.distfs.shared.id.ServerId;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A folder becomes that of another cluster, or stays what it was. */
class NextFolderTest {
  private static final ServerId ID = new ServerId(1);
  private static final List<HostPort> ADDRESS = List.of(new HostPort("127.0.0.1", 7401));

  @TempDir private Path folder;
  private final ClusterMap old = Formatter.newCluster(ADDRESS, 1, Instant.EPOCH);
  private final ClusterMap next = Formatter.newCluster(ADDRESS, 1, Instant.EPOCH);
  private Path data;

  @BeforeEach
  void format() throws IOException {
    data = folder.resolve("data");
    Formatter.format(data, old, ID);
    write(data, "old");
  }

  private static void write(Path root, String word) throws IOException {
    for (String part : List.of("meta", "raft")) {
      Files.createDirectories(root.resolve(part));
      Files.writeString(root.resolve(part).resolve("of-" + word), word);
    }
  }

  private void assertIs(ClusterMap map, String word) {
    try (DataFolder now = DataFolder.open(data)) {
      assertThat(now.map().cluster()).isEqualTo(map.cluster());
      assertThat(now.layout().meta().resolve("of-" + word)).hasContent(word);
      assertThat(now.layout().raft().toFile().list()).containsExactly("of-" + word);
      assertThat(data.toFile().list()).doesNotContain("next", "next.draft");
    }
  }

  @Test
  void aDraftThatWasCutShortLeavesTheFolderAsItWas() throws IOException {
    try (DataFolder now = DataFolder.open(data)) {
      write(NextFolder.of(now).layout().root(), "new");
    }
    assertIs(old, "old");
  }

  @Test
  void whatIsCommittedTakesThePlaceOfTheOld() throws IOException {
    try (DataFolder now = DataFolder.open(data)) {
      now.end("not a server of that cluster any more");
      NextFolder draft = NextFolder.of(now);
      write(draft.layout().root(), "new");
      draft.commit(next, Level.HIGHEST, Objects.requireNonNull(next.server(ID)));
    }
    assertIs(next, "new");
  }

  /** As many parts have taken their places when the process is killed. */
  @ParameterizedTest
  @ValueSource(ints = {0, 1, 2, 3, 4})
  void whoeverOpensTheFolderGoesOnWhereACrashCutItShort(int done) throws IOException {
    Path other = folder.resolve("other");
    Formatter.format(other, next, ID);
    write(other, "new");
    Path ready = data.resolve("next");
    Files.createDirectory(ready);
    List<String> parts = List.of("cluster.json", "meta", "raft", "server.json");
    for (int i = 0; i < parts.size(); i++) {
      Path place = data.resolve(parts.get(i));
      if (i < done) {
        DirectoryTree.delete(place);
        Files.deleteIfExists(place);
      }
      Files.move(other.resolve(parts.get(i)), i < done ? place : ready.resolve(parts.get(i)));
    }
    assertIs(next, "new");
  }
}
