package io.distfs.server.replication;

import io.distfs.server.block.RawReplica;
import io.distfs.server.coding.ShardRange;
import io.distfs.server.coding.StripeReader;
import io.distfs.server.disk.DiskArray;
import io.distfs.shared.checksum.Crc32c;
import io.distfs.shared.cluster.HostPort;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.fs.BlockInfo;
import io.distfs.shared.fs.Checksums;
import io.distfs.shared.fs.Location;
import io.distfs.shared.fs.Stripe;
import io.distfs.shared.id.ServerId;
import io.distfs.shared.message.BlockRead;
import io.distfs.shared.route.Call;
import io.distfs.shared.runtime.Futures;
import io.distfs.shared.transport.BlockRpcs;
import io.distfs.shared.transport.Lane;
import io.distfs.shared.transport.Payload;
import io.distfs.shared.transport.Reply;
import io.distfs.shared.transport.RpcClient;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Reads blocks for a server's own use, each 4 KiB from any replica where it is intact, or from its
 * moved form. All that it returns is verified against the block's row. Thread-safe; blocks on disk
 * and network.
 */
public final class ReplicaReader {
  private static final int UNIT = BlockInfo.CHECKSUM_UNIT_BYTES;
  private static final int CHUNK_BYTES = 512 << 10;
  private static final Duration CHUNK_LIMIT = Duration.ofSeconds(30);

  /** Clients wait for these reads, and other shards may do. */
  private static final Duration SHARD_LIMIT = Duration.ofSeconds(3);

  private final ServerId self;
  private final Peers peers;
  private final RpcClient rpc;
  private final DiskArray store;
  private final Stores objects;
  private final StripeReader stripes = new StripeReader(this::readShard);

  /** The blocks in object stores. */
  @FunctionalInterface
  public interface Stores {
    /**
     * An authenticated range, with the errors of {@link ReplicaReader#read}. A whole block never
     * comes from a cache.
     */
    ByteBuffer read(Location.Stored at, int blockBytes, int offset, int length);
  }

  /** A reader over these parts, which stay the caller's. */
  public ReplicaReader(ServerId self, Peers peers, RpcClient rpc, DiskArray store, Stores objects) {
    this.objects = objects;
    this.self = self;
    this.peers = peers;
    this.rpc = rpc;
    this.store = store;
  }

  /** The whole block; errors as {@link #read}. */
  public ByteBuffer assemble(BlockInfo row) {
    return read(row, 0, row.length());
  }

  /**
   * A range of a block. The local replica is tried first, others only as needed.
   *
   * @throws FsException EIO if all holders responded and their replicas do not suffice; EAGAIN if
   *     one that did not respond may have what is missing
   */
  public ByteBuffer read(BlockInfo row, int offset, int length) {
    int from = offset / UNIT * UNIT;
    int span = Math.ceilDiv(offset + length, UNIT) * UNIT - from;
    ByteBuffer data =
        switch (row.location()) {
          case Location.Replicated _ -> readReplicas(row, offset, length, CHUNK_LIMIT, _ -> {});
          case Location.Stored stored -> objects.read(stored, row.length(), offset, length);
          case Location.Coded(Stripe stripe) ->
              stripes.read(stripe, from, span).slice(offset - from, length);
          case Location.Shard(Stripe stripe) ->
              stripes
                  .read(stripe, new Stripe.Part(stripe.indexOf(row.block()), from, span))
                  .slice(offset - from, length);
        };
    if (length == row.length()
        && !(row.location() instanceof Location.Replicated)
        && new Crc32c().ofBlock(data) != row.checksum()) {
      throw new FsException(
          Errno.EIO, "block " + row.block() + " was decoded to other bytes than its row wants");
    }
    return data;
  }

  /** Fails as {@link #read} unless all of a moved block's form is intact. */
  public void verifyMoved(BlockInfo row) {
    if (row.location() instanceof Location.Coded(Stripe stripe)) {
      stripes.verify(stripe);
    } else {
      ByteBuffer _ = assemble(row);
    }
  }

  /**
   * Decoding hides damage from the reader, so the holder is made to find and report it by a read of
   * its own.
   */
  private ShardRange readShard(BlockInfo shard, int offset, int length) {
    List<RawReplica> fetched = new ArrayList<>();
    try {
      return new ShardRange(
          readReplicas(shard, offset, length, SHARD_LIMIT, fetched::add), new BitSet());
    } catch (FsException e) {
      HostPort holder = peers.address(shard.servers().getFirst());
      if (e.errno() == Errno.EIO && holder != null) {
        var _ =
            rpc.question(
                holder,
                BlockRpcs.BLOCK_READ.kind(),
                BlockRpcs.BLOCK_READ.encodeRequest(new BlockRead(shard.block(), offset, length)),
                SHARD_LIMIT);
      }
      if (e.errno() != Errno.EIO || fetched.isEmpty()) {
        throw e;
      }
      return Salvage.intactUnits(shard, offset, fetched);
    }
  }

  private ByteBuffer readReplicas(
      BlockInfo row, int offset, int length, Duration limit, Consumer<RawReplica> onFetch) {
    int from = offset / UNIT * UNIT;
    int to = Math.min(row.length(), Math.ceilDiv(offset + length, UNIT) * UNIT);
    Set<ServerId> holders = new LinkedHashSet<>(List.of(self));
    holders.addAll(row.servers());
    List<RawReplica> replicas = new ArrayList<>();
    FsException failure =
        new FsException(
            Errno.EIO,
            "block %s is damaged or missing on all of servers %s"
                .formatted(row.block(), row.servers()));
    for (ServerId holder : holders) {
      try {
        RawReplica replica = fetch(holder, new BlockRead(row.block(), from, to - from), limit);
        if (replica.checksums().count() == Crc32c.unitsOf(row.length())) {
          replicas.add(replica);
          onFetch.accept(replica);
          ByteBuffer data = Salvage.combine(row, from, replicas);
          if (data != null) {
            return data.slice(offset - from, length);
          }
        }
      } catch (FsException e) {
        if (e.errno() != Errno.ENOENT && e.errno() != Errno.EINVAL) {
          failure =
              new FsException(
                  Errno.EAGAIN,
                  "block %s needs the replica of server %s: %s"
                      .formatted(row.block(), holder, e.detail()),
                  e);
        }
      }
    }
    throw failure;
  }

  private RawReplica fetch(ServerId holder, BlockRead range, Duration limit) {
    if (holder.equals(self)) {
      return store.salvage(range.block(), range.offset(), range.length());
    }
    HostPort address = peers.address(holder);
    if (address == null) {
      throw new FsException(Errno.ENOENT, "server " + holder + " is not in the cluster");
    }
    ByteBuffer data = ByteBuffer.allocate(range.length());
    Checksums checksums;
    do {
      BlockRead chunk =
          new BlockRead(
              range.block(),
              range.offset() + data.position(),
              Math.min(CHUNK_BYTES, data.remaining()));
      checksums = fetchChunk(address, chunk, data, limit);
    } while (data.hasRemaining());
    return new RawReplica(checksums, data.flip());
  }

  private Checksums fetchChunk(HostPort address, BlockRead chunk, ByteBuffer into, Duration limit) {
    Reply reply =
        Futures.join(
            rpc.call(
                address,
                Lane.BULK,
                BlockRpcs.BLOCK_SALVAGE.kind(),
                RpcClient.Outgoing.of(BlockRpcs.BLOCK_SALVAGE.encodeRequest(chunk)),
                limit));
    try (Payload payload = reply.payload()) {
      if (payload.bytes() != chunk.length()) {
        throw new FsException(
            Errno.EBADMSG, "%s sent %d bytes for %s".formatted(address, payload.bytes(), chunk));
      }
      for (ByteBuffer view : payload.views()) {
        into.put(view);
      }
      return BlockRpcs.BLOCK_SALVAGE.decodeResponse(reply.header()).checksums();
    }
  }

  /** Serves {@code BLOCK_SALVAGE} from the local store; may wait for the disk. */
  public void serveSalvage(BlockRead range, Call<BlockRead.Reply> call) {
    RawReplica replica = fetch(self, range, CHUNK_LIMIT);
    call.reply(new BlockRead.Reply(0, replica.checksums()), Payload.of(replica.data()));
  }
}
