package io.distfs.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.distfs.rules.row.Limits;
import io.distfs.shared.cluster.HostPort;
import io.distfs.shared.cluster.ServerInfo;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.fs.ByteRange;
import io.distfs.shared.fs.FileName;
import io.distfs.shared.fs.InlineSegment;
import io.distfs.shared.fs.Timestamp;
import io.distfs.shared.id.BlockId;
import io.distfs.shared.id.ClusterId;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.id.ServerId;
import io.distfs.shared.message.Answer;
import io.distfs.shared.message.BlockPiece;
import io.distfs.shared.message.BlockRead;
import io.distfs.shared.message.Mutation;
import io.distfs.shared.message.Outcome;
import io.distfs.shared.message.Query;
import io.distfs.shared.message.VectorRead;
import io.distfs.shared.transport.FreePort;
import io.distfs.shared.transport.Identity;
import io.distfs.shared.transport.Payload;
import io.distfs.shared.wire.VectorReadCodec;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import java.util.UUID;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** One real server over real TCP: what is acknowledged is there, also after a restart. */
class EmbeddedServerTest {
  private static final ServerId SELF = new ServerId(1);

  @TempDir private Path folder;
  private final HostPort address = FreePort.next();
  private EmbeddedServer server;
  private TestClient client;

  @BeforeEach
  void start() {
    server = EmbeddedServer.start(folder.resolve("data"), address, failure -> {});
    client = new TestClient(List.of(address));
  }

  @AfterEach
  void stop() {
    client.close();
    server.close();
  }

  private void restart() {
    stop();
    start();
  }

  private static byte[] random(int bytes) {
    byte[] data = new byte[bytes];
    new Random(bytes).nextBytes(data);
    return data;
  }

  private InodeId find(String name) {
    Answer.Chain chain =
        (Answer.Chain) client.query(new Query.Lookup(InodeId.ROOT, List.of(FileName.of(name)), 0));
    assertThat(chain.stop()).isEqualTo(Errno.OK);
    return chain.steps().get(0).inode();
  }

  @Test
  void smallFileIsFoundAfterRestart() {
    client.open();
    InodeId inode = client.create("hello");
    assertThat(client.writeInline(inode, "content").size()).isEqualTo(7);
    restart();
    assertThat(find("hello")).isEqualTo(inode);
    Answer.Map map = (Answer.Map) client.query(new Query.GetFileMap(inode, 0, 100));
    assertThat(((InlineSegment) map.map().segments().get(0)).data().toByteArray())
        .isEqualTo("content".getBytes(StandardCharsets.UTF_8));
  }

  @Test
  void vectoredReadHasAStatusForEachRange() {
    client.open();
    BlockId block = client.grantBlock();
    byte[] bytes = random(10_000);
    assertThat(client.writeBlock(block, bytes, address, List.of()).failed()).isEmpty();

    var reply =
        client.readVector(
            address,
            new BlockRead(block, 9000, 10),
            new BlockRead(new BlockId(block.value() + 1), 0, 1),
            new BlockRead(block, 9000, 2000),
            new BlockRead(block, 0, 1));

    try (Payload payload = reply.payload()) {
      List<Errno> statuses =
          VectorReadCodec.REPLY.decode(reply.header()).parts().stream()
              .map(VectorRead.Part::status)
              .toList();
      // A busy server responds to the first ranges only.
      assertThat(statuses)
          .isNotEmpty()
          .isEqualTo(
              List.of(Errno.OK, Errno.ENOENT, Errno.EINVAL, Errno.OK).subList(0, statuses.size()));
      ByteBuffer expected =
          ByteBuffer.allocate(bytes.length)
              .put(bytes, 8192, 1808)
              .put(bytes, 0, statuses.size() == 4 ? 4096 : 0);
      assertThat(payload.views()).containsExactly(expected.flip());
    }
  }

  @Test
  void blockIsFoundAfterRestart() {
    client.open();
    InodeId inode = client.create("big");
    BlockId block = client.grantBlock();
    byte[] bytes = random((4 << 20) - 5);
    BlockPiece.Reply reply = client.writeBlock(block, bytes, address, List.of());
    assertThat(reply.forced()).containsExactly(SELF);
    assertThat(reply.failed()).isEmpty();
    assertThat(client.commit(inode, block, bytes, reply.forced(), 1).errno()).isEqualTo(Errno.OK);
    restart();
    assertThat(client.readBlock(address, block, 0, bytes.length)).isEqualTo(bytes);
    Answer.Map map = (Answer.Map) client.query(new Query.GetFileMap(find("big"), 0, 8 << 20));
    assertThat(map.map().blocks().get(0).block()).isEqualTo(block);
  }

  @Test
  void statfsTellsTheSpaceOfTheDisk() {
    Answer.Statistics space = (Answer.Statistics) client.query(new Query.StatFilesystem());
    assertThat(space.statistics().totalBytes()).isPositive();
    assertThat(space.statistics().freeBytes())
        .isPositive()
        .isLessThanOrEqualTo(space.statistics().totalBytes());
  }

  @Test
  void reservationThatCannotBeJudgedYetIsRefusedInItsTurn() {
    client.open();
    InodeId file = client.create("f");
    long most = spareFor(file, 1) * 2 / 3;
    assertThat(spareFor(file, most)).isPositive(); // it is another's now, as far as is known
    Outcome outcome =
        client.mutate(new Mutation.Allocate(file, 0, 0, most, 0, new Timestamp(1_700_000_000, 0)));
    assertThat(outcome).isEqualTo(Outcome.refused(Errno.EAGAIN));
    InodeId _ = client.create("the next in line");
  }

  @Test
  void idsAreGrantedHoweverManyWereNeverUsed() {
    client.open();
    for (int i = 0; i < 2 * Limits.GRANTS_MAX; i++) {
      assertThat(client.mutate(new Mutation.GrantInodes(1)).errno()).isEqualTo(Errno.OK);
    }
  }

  private long spareFor(InodeId file, long bytes) {
    List<ByteRange> ranges = List.of(new ByteRange(0, bytes));
    return ((Answer.Room) client.query(new Query.RoomFor(file, ranges))).spareBytes();
  }

  @Test
  void clientOfAnotherClusterIsRefused() {
    Identity stranger = Identity.server(new ClusterId(UUID.randomUUID()), SELF);
    try (TestClient other = new TestClient(List.of(address), stranger)) {
      assertThatThrownBy(() -> other.readBlock(address, new BlockId(1), 0, 1))
          .isInstanceOf(FsException.class);
    }
  }

  /** A new log would number its entries from 1, and the state skip them all. */
  @ParameterizedTest
  @ValueSource(strings = {"raft", "raft/wal", "raft/meta"})
  void serverWhoseLogOrVoteIsGoneIsRefused(String lost) throws IOException {
    client.open();
    client.create("precious");
    stop();
    Path data = folder.resolve("data");
    Path elsewhere = folder.resolve("elsewhere");
    Files.move(data.resolve(lost), elsewhere);
    assertThatThrownBy(() -> EmbeddedServer.start(data, address, failure -> {}))
        .isInstanceOfSatisfying(
            FsException.class, e -> assertThat(e.errno()).isEqualTo(Errno.ENOENT))
        .hasMessageContaining(data.resolve(lost).toString())
        .hasMessageContaining("put the directory back")
        .message()
        .containsAnyOf("join --replace 1", "join --replace N");
    assertThat(data.resolve(lost)).doesNotExist();
    Files.move(elsewhere, data.resolve(lost));
    start();
    find("precious");
  }

  @Test
  void folderInUseIsRefused() {
    assertThatThrownBy(() -> EmbeddedServer.start(folder.resolve("data"), address, failure -> {}))
        .isInstanceOf(FsException.class)
        .hasMessageContaining("in use");
  }

  /** Long before so much has changed that the state is written out by itself. */
  @Test
  void aLogThatIsGoneAfterACrashIsMissed() throws IOException {
    client.open();
    InodeId _ = client.create("hello");
    Path data = folder.resolve("data");
    Path left = Files.createDirectory(folder.resolve("left")); // as a power cut leaves it
    for (String part : List.of("server.json", "cluster.json")) {
      Files.copy(data.resolve(part), left.resolve(part));
    }
    Path meta = data.resolve("meta");
    try (Stream<Path> files = Files.walk(meta)) {
      for (Path file : files.toList()) {
        Files.copy(file, left.resolve("meta").resolve(meta.relativize(file)));
      }
    }
    assertThatThrownBy(() -> EmbeddedServer.start(left, address, failure -> {}))
        .hasMessageContaining("is missing, but the metadata is at log entry");
  }

  @Test
  void portInUseIsRefused() {
    assertThatThrownBy(() -> EmbeddedServer.start(folder.resolve("other"), address, failure -> {}))
        .isInstanceOf(FsException.class)
        .hasMessageContaining(address.toString());
  }

  @Test
  void serverIsFoundAtAnotherAddressThanItWasFormattedFor() {
    stop();
    HostPort elsewhere = FreePort.next();
    try (EmbeddedServer moved =
            EmbeddedServer.start(folder.resolve("data"), elsewhere, failure -> {});
        TestClient there = new TestClient(List.of(moved.address()))) {
      assertThat(there.open()).isNotNull();
      assertThat(there.cluster(elsewhere).map().servers())
          .extracting(ServerInfo::address)
          .containsExactly(elsewhere);
    }
    start();
  }
}
