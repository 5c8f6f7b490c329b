package io.distfs.server.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.distfs.shared.cluster.HostPort;
import io.distfs.shared.transport.FreePort;
import io.distfs.shared.transport.SlowLink;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A follower fetches a snapshot over a link on which one chunk outlasts every RPC timeout. */
class SlowSnapshotTest {
  /** A chunk of 128 KiB takes 13 s. */
  private static final int BYTES_PER_SECOND = 10 << 10;

  private final Map<HostPort, SlowLink> links = new ConcurrentHashMap<>();

  private static SlowLink linkTo(HostPort server) {
    try {
      return new SlowLink(server, BYTES_PER_SECOND);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @AfterEach
  void close() throws IOException {
    for (SlowLink link : links.values()) {
      link.close();
    }
  }

  @Test
  @Tag("full")
  void snapshotArrivesAndNoChunkIsSentTwice(@TempDir Path folder) throws Exception {
    try (Group group = new Group(folder)) {
      Member late = group.others(group.leader()).getFirst();
      group.stop(late);
      group.add(group.members(), "x".repeat(200_000));
      group.purgeLogs();
      HostPort nowhere = FreePort.next();
      group
          .members()
          .forEach(member -> member.client().routeBy(_ -> nowhere)); // until the link is in place
      Member back = group.start(late.id());
      back.client().routeBy(to -> links.computeIfAbsent(to, SlowSnapshotTest::linkTo).address());
      group.others(back).forEach(member -> member.client().routeBy(to -> to));

      await().atMost(Duration.ofMinutes(2)).until(() -> back.state().loaded() == 1);

      group.awaitSame(group.leader(), List.of(back));
      assertThat(group.members().stream().mapToInt(Member::filePieces).sum())
          .as("the file list and two chunks")
          .isEqualTo(3);
    }
  }
}
