package io.distfs.server.tier;

import io.distfs.server.coding.ErasureCoder;
import io.distfs.server.disk.DiskArray;
import io.distfs.server.offload.StoredBlocks;
import io.distfs.server.replication.ReplicaReader;
import io.distfs.server.task.Cancellation;
import io.distfs.shared.checksum.Crc32c;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.fs.BlockInfo;
import io.distfs.shared.fs.Location;
import io.distfs.shared.fs.Stripe;
import io.distfs.shared.maintenance.BlockMove;
import io.distfs.shared.route.Routes;
import io.distfs.shared.transport.BlockRpcs;
import io.distfs.shared.transport.MessageKind;
import io.distfs.shared.transport.Payload;
import io.distfs.shared.transport.Reply;
import io.distfs.shared.transport.RpcClient;
import io.distfs.shared.wire.MoveCodec;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

/**
 * Carries out {@link BlockMove} orders, and stores the shards of other workers. Thread-safe; blocks
 * on disk and network.
 */
public record MoveWorker(
    ReplicaReader replicas,
    StoredBlocks objects,
    DiskArray store,
    Orders orders,
    Cancellation cancellation) {
  private static final Duration SHARD_LIMIT = Duration.ofSeconds(30);

  /** Adds its requests. Shards are written on another pool than the moves that wait for them. */
  public void register(Routes routes, Executor moves, Executor shards) {
    routes.serve(BlockRpcs.BLOCK_MOVE, moves, this::move);
    routes.serveUpload(MessageKind.SHARD_WRITE, shards, this::storeShard);
  }

  private Reply storeShard(ByteBuffer header, byte[] bytes) {
    BlockInfo shard = MoveCodec.ROW.decode(header);
    if (!(shard.location() instanceof Location.Shard) || bytes.length != shard.length()) {
      throw new FsException(
          Errno.EINVAL, "block " + shard.block() + " is no shard of " + bytes.length + " bytes");
    }
    store.replace(shard, ByteBuffer.wrap(bytes));
    if (!store.isWholeOnDisk(shard)) {
      throw new FsException(
          Errno.EAGAIN,
          "shard " + shard.block() + " was not read back as written; check the disks");
    }
    return Reply.of(ByteBuffer.allocate(0));
  }

  private BlockInfo move(BlockMove order) {
    BlockInfo source = order.source();
    Location written =
        switch (order.target()) {
          case Location.Coded(Stripe stripe) -> new Location.Coded(writeShards(source, stripe));
          case Location.Stored stored -> {
            objects.write(stored, replicas.assemble(source));
            yield stored;
          }
          case Location.Replicated _, Location.Shard _ ->
              throw new FsException(Errno.EINVAL, "replicas are made by BLOCK_COPY");
        };
    return source.at(written, List.of());
  }

  /**
   * The checksums are taken first, then those bytes are proven to give the block, and each server
   * compares its device with its checksum. That equals decoding what was stored, without sending it
   * back.
   */
  private Stripe writeShards(BlockInfo source, Stripe planned) {
    ErasureCoder coder = new ErasureCoder(planned.code());
    List<ByteBuffer> shards = coder.encode(replicas.assemble(source));
    Crc32c crc = new Crc32c();
    Stripe stripe = planned;
    for (int index = 0; index < shards.size(); index++) {
      stripe =
          stripe.with(
              index,
              new Stripe.Member(
                  planned.members().get(index).server(), crc.ofBlock(shards.get(index)), false));
    }
    ByteBuffer[] data =
        stripe.parts(0, source.length()).stream()
            .map(part -> shards.get(part.index()).slice(0, part.length()))
            .toArray(ByteBuffer[]::new);
    if (crc.ofBlock(data) != source.checksum() || !coder.isConsistent(shards)) {
      throw new FsException(
          Errno.EIO,
          "the shards of block " + source.block() + " do not decode; test this server's memory");
    }
    send(stripe, shards);
    return stripe;
  }

  private void send(Stripe stripe, List<ByteBuffer> shards) {
    List<CompletableFuture<ByteBuffer>> writes = new ArrayList<>();
    for (BlockInfo shard : stripe.shards()) {
      var request =
          new RpcClient.Outgoing(
              MoveCodec.ROW.encode(shard), Payload.of(shards.get(writes.size())));
      writes.add(
          orders.call(shard.servers().getFirst(), MessageKind.SHARD_WRITE, request, SHARD_LIMIT));
    }
    for (int index = 0; index < writes.size(); index++) {
      try {
        ByteBuffer _ = cancellation.await(writes.get(index));
      } catch (FsException e) { // EIO would blame the source
        throw new FsException(
            e.errno() == Errno.ENOSPC ? Errno.ENOSPC : Errno.EAGAIN,
            "a shard on server " + stripe.servers().get(index) + ": " + e.detail(),
            e);
      }
    }
  }
}
