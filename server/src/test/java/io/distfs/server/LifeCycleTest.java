package io.distfs.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.distfs.server.assembly.ServerSettings;
import io.distfs.server.store.StoreSettings;
import io.distfs.shared.checksum.Crc32c;
import io.distfs.shared.cluster.HostPort;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.fs.Checksums;
import io.distfs.shared.id.BlockId;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.message.Answer;
import io.distfs.shared.message.BlockBatch;
import io.distfs.shared.message.BlockPiece;
import io.distfs.shared.message.KeepAlive;
import io.distfs.shared.message.Mutation;
import io.distfs.shared.message.Outcome;
import io.distfs.shared.message.Query;
import io.distfs.shared.transport.FreePort;
import io.distfs.shared.transport.Lane;
import io.distfs.shared.transport.MessageKind;
import io.distfs.shared.transport.OtherUsers;
import io.distfs.shared.transport.Payload;
import io.distfs.shared.transport.RpcClient;
import io.distfs.shared.wire.BlockCodec;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What ends on a server: sessions, files, blocks, space; and that space comes back. */
class LifeCycleTest {
  private static final Duration SOON = Duration.ofSeconds(20);
  private static final Duration SESSION = Duration.ofSeconds(2);
  private static final long CAPACITY = 64L << 20;
  private static final int BLOCK_BYTES = 4 << 20;

  @TempDir private Path folder;
  private final HostPort address = FreePort.next();
  private EmbeddedServer server;
  private TestClient client;

  @BeforeEach
  void start() {
    server = EmbeddedServer.start(settings(), failure -> {});
    client = new TestClient(List.of(address));
    client.open();
  }

  private ServerSettings settings() {
    return new ServerSettings(
        folder.resolve("data"),
        address,
        CAPACITY,
        16 << 20,
        StoreSettings.DEFAULT,
        SESSION,
        OtherUsers.REFUSED);
  }

  @AfterEach
  void stop() {
    client.close();
    server.close();
  }

  private static byte[] random(int bytes) {
    byte[] data = new byte[bytes];
    new Random(bytes).nextBytes(data);
    return data;
  }

  /** A file of one block. */
  private BlockId file(String name, byte[] bytes) {
    BlockId block = client.grantBlock();
    BlockPiece.Reply reply = client.writeBlock(block, bytes, address, List.of());
    InodeId inode = client.create(name);
    assertThat(client.commit(inode, block, bytes, reply.forced(), 1).errno()).isEqualTo(Errno.OK);
    return block;
  }

  private void assertGone(BlockId block) {
    assertThatThrownBy(() -> client.readBlock(address, block, 0, 1))
        .isInstanceOfSatisfying(
            FsException.class, e -> assertThat(e.errno()).isEqualTo(Errno.ENOENT));
  }

  private long freeBytes() {
    return ((Answer.Statistics) client.query(new Query.StatFilesystem())).statistics().freeBytes();
  }

  @Test
  void unlinkedFileGivesItsBlocksBack() {
    BlockId block = file("f", random(100_000));
    assertThat(client.unlink("f").orphanSequence()).isEqualTo(1);
    Awaitility.await()
        .atMost(SOON)
        .untilAsserted(
            () -> {
              client.keepAlive();
              assertGone(block);
            });
    assertThat(client.verify(address).blocks()).isZero();
    assertThat(client.verify(address).problems()).isEmpty();
  }

  @Test
  void silentSessionEndsAndOneThatSpeaksDoesNot() {
    try (TestClient silent = new TestClient(List.of(address))) {
      silent.open();
      BlockId block = file("f", random(5000));
      client.unlink("f");
      // The silent one might hold it open, for as long as it lives.
      assertThat(client.readBlock(address, block, 0, 5000)).hasSize(5000);
      Awaitility.await()
          .atMost(SOON)
          .untilAsserted(
              () -> {
                assertThat(client.keepAlive().sessionMillis()).isEqualTo(SESSION.toMillis());
                assertGone(block);
              });
      Outcome late = silent.mutate(new Mutation.GrantInodes(1));
      assertThat(late.errno()).isEqualTo(Errno.ESTALE);
    }
    assertThat(client.create("still here")).isNotNull();
  }

  @Test
  void abandonedBlockIsGoneAndNamedOneIsNot() {
    BlockId given = client.grantBlock();
    client.writeBlock(given, random(5000), address, List.of());
    client.abandon(address, given);
    assertGone(given);
    byte[] bytes = random(5000);
    BlockId named = file("f", bytes);
    assertThatThrownBy(() -> client.abandon(address, named))
        .isInstanceOfSatisfying(
            FsException.class, e -> assertThat(e.errno()).isEqualTo(Errno.EBUSY));
    assertThat(client.readBlock(address, named, 0, 5000)).isEqualTo(bytes);
  }

  @Test
  void blockThatNobodyNamedIsSweptOnceItsGrantIsClosed() {
    BlockId block = client.grantBlock();
    client.writeBlock(block, random(5000), address, List.of());
    byte[] bytes = random(6000);
    BlockId named = file("f", bytes);
    restart();
    assertThat(client.readBlock(address, block, 0, 5000)).hasSize(5000); // may still be named
    client.mutate(new Mutation.CloseSession());
    restart();
    Awaitility.await().atMost(SOON).untilAsserted(() -> assertGone(block));
    assertThat(client.readBlock(address, named, 0, 6000)).isEqualTo(bytes);
  }

  /** It would give the ids of these blocks to others, and have the blocks deleted. */
  @Test
  void stateDoesNotBeginAnewBesideBlocks() throws IOException {
    byte[] bytes = random(5000);
    BlockId block = file("f", bytes);
    server.close();
    Path data = folder.resolve("data");
    Path away = Files.createDirectory(folder.resolve("away"));
    for (String part : List.of("meta", "raft", "blocks")) { // no disk is mounted yet
      Files.move(data.resolve(part), away.resolve(part));
    }
    refusesToStart();
    Files.move(away.resolve("blocks"), data.resolve("blocks"));
    refusesToStart();
    for (String part : List.of("meta", "raft")) {
      Files.move(away.resolve(part), data.resolve(part)); // nothing was made in its place
    }
    server = EmbeddedServer.start(settings(), failure -> {});
    assertThat(client.readBlock(address, block, 0, bytes.length)).isEqualTo(bytes);
  }

  private void refusesToStart() {
    assertThatThrownBy(() -> EmbeddedServer.start(settings(), failure -> {}))
        .hasMessageContaining("blocks")
        .hasMessageContaining("meta");
  }

  /** The client keeps its session. */
  private void restart() {
    server.close();
    server = EmbeddedServer.start(settings(), failure -> {});
  }

  @Test
  void damagedPieceIsRefusedAndNothingStays() {
    BlockId block = client.grantBlock();
    assertThatThrownBy(() -> client.writeDamagedBlock(block, random(10_000), address))
        .isInstanceOfSatisfying(
            FsException.class, e -> assertThat(e.errno()).isEqualTo(Errno.EBADMSG));
    assertGone(block);
  }

  @Test
  void eachBlockOfABatchHasItsOwnResultAndAMalformedBatchLeavesNothing() {
    byte[] bytes = random(3 * 5000);
    List<BlockPiece> blocks = new ArrayList<>();
    for (int at = 0; at < bytes.length; at += 5000) {
      var checksums = Checksums.wrap(new Crc32c().units(ByteBuffer.wrap(bytes).slice(at, 5000)));
      blocks.add(
          new BlockPiece(
              client.grantBlock(),
              5000,
              0,
              checksums,
              List.of(),
              new BlockPiece.Hint(InodeId.ROOT, 0, 0)));
    }
    bytes[7000] ^= 1;

    assertThatThrownBy(() -> send(blocks.subList(0, 2), bytes))
        .hasMessageContaining("with a payload of 15000");
    assertThatThrownBy(() -> send(Collections.nCopies(3, blocks.getFirst()), bytes))
        .hasMessageContaining("being written already");
    assertThat(send(blocks, bytes)).map(reply -> reply.forced().size()).containsExactly(1, 0, 1);
    assertGone(blocks.get(1).block());
    assertThat(client.readBlock(address, blocks.getLast().block(), 0, 5000))
        .isEqualTo(Arrays.copyOfRange(bytes, 10_000, 15_000));
  }

  private List<BlockPiece.Reply> send(List<BlockPiece> blocks, byte[] bytes) {
    var message =
        new RpcClient.Outgoing(
            BlockCodec.BATCH.encode(new BlockBatch(blocks)), Payload.of(ByteBuffer.wrap(bytes)));
    return BlockCodec.decodeBatchReply(
        client.call(address, Lane.BULK, MessageKind.BLOCK_BATCH, message).header(), blocks.size());
  }

  @Test
  void fullStoreSaysSoStaysReadableAndTakesMoreAfterADelete() {
    byte[] bytes = random(BLOCK_BYTES);
    List<BlockId> blocks = new ArrayList<>();
    assertThatThrownBy(
            () -> {
              for (int i = 0; i < CAPACITY / BLOCK_BYTES + 1; i++) {
                blocks.add(file("f" + i, bytes));
              }
            })
        .isInstanceOfSatisfying(
            FsException.class, e -> assertThat(e.errno()).isEqualTo(Errno.ENOSPC));
    assertThat(blocks).hasSizeGreaterThan(8);
    for (BlockId block : blocks) {
      assertThat(client.readBlock(address, block, 0, BLOCK_BYTES)).isEqualTo(bytes);
      KeepAlive.Reply _ = client.keepAlive();
    }
    Awaitility.await()
        .atMost(SOON)
        .until(
            () -> {
              KeepAlive.Reply _ = client.keepAlive();
              return freeBytes() < 4 * BLOCK_BYTES;
            });
    client.unlink("f0");
    Awaitility.await()
        .atMost(SOON)
        .pollInterval(Duration.ofMillis(500)) // each try takes two of a session's few grants
        .ignoreException(FsException.class)
        .until(
            () -> {
              KeepAlive.Reply _ = client.keepAlive();
              return file("again" + client.grantBlock(), bytes) != null;
            });
  }
}
