package io.distfs.server.replication;

import io.distfs.server.block.BlockPlace;
import io.distfs.server.block.BlockStore;
import io.distfs.server.disk.DiskArray;
import io.distfs.shared.cluster.HostPort;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.fs.BlockInfo;
import io.distfs.shared.fs.Extent;
import io.distfs.shared.id.BlockId;
import io.distfs.shared.id.ServerId;
import io.distfs.shared.message.BlockAbandon;
import io.distfs.shared.message.BlockBatch;
import io.distfs.shared.message.BlockLocate;
import io.distfs.shared.message.BlockPiece;
import io.distfs.shared.message.BlockRead;
import io.distfs.shared.message.VectorRead;
import io.distfs.shared.route.Call;
import io.distfs.shared.transport.ErrorResponses;
import io.distfs.shared.transport.MessageKind;
import io.distfs.shared.transport.Payload;
import io.distfs.shared.transport.Request;
import io.distfs.shared.transport.Responder;
import io.distfs.shared.transport.RpcClient;
import io.distfs.shared.wire.BlockCodec;
import io.distfs.shared.wire.Empty;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Answers for blocks: takes them piece by piece along a chain of servers, serves ranges of them,
 * and drops those their writer gave up. Thread-safe; only {@link #abandon} blocks.
 *
 * <p>Memory: at most {@link #INCOMING_MAX} blocks on their way in; the pieces that wait for the
 * pool are held against the connection they came by, which the transport bounds.
 */
public final class BlockService {
  /** Blocks being received at a time; beyond it EAGAIN. */
  public static final int INCOMING_MAX = BlockStore.WRITERS_MAX;

  /**
   * A block of which no piece came for so long is given up: its writer is gone. On a slow link a
   * piece can queue behind those of all the writer's other blocks.
   */
  static final long IDLE_NANOS_MAX = TimeUnit.SECONDS.toNanos(60);

  /** A drain waits for uploads, and their writers can turn to other servers. */
  private static final long DRAINING_IDLE_NANOS_MAX = TimeUnit.SECONDS.toNanos(10);

  /**
   * A vectored read stops then: on a busy hard disk its seeks would outlast the client's timeout.
   */
  private static final long VECTOR_NANOS_MAX = TimeUnit.SECONDS.toNanos(1);

  private final ServerId self;
  private final Peers peers;
  private final RpcClient rpc;
  private final DiskArray store;
  private final BlockTable table;
  private final LongSupplier nanoClock;
  private final ConcurrentMap<BlockId, IncomingBlock> incoming = new ConcurrentHashMap<>();
  private final ReadQueues queues;
  private final ReadBatcher batcher;
  private volatile long askedNanos;
  private volatile BooleanSupplier draining = () -> false;
  private volatile @Nullable BiConsumer<BlockRead, Call<BlockRead.Reply>> gateway;

  /** What the service works with. */
  public record Parts(
      ServerId self,
      Peers peers,
      RpcClient rpc,
      DiskArray store,
      BlockTable table,
      LongSupplier nanoClock) {}

  /** A service over these parts, which stay the caller's. */
  public BlockService(Parts parts) {
    this.self = parts.self();
    this.peers = parts.peers();
    this.rpc = parts.rpc();
    this.store = parts.store();
    this.table = parts.table();
    this.nanoClock = parts.nanoClock();
    this.queues = new ReadQueues(nanoClock);
    this.batcher = new ReadBatcher(store, queues);
    this.askedNanos = nanoClock.getAsLong();
  }

  /** While the condition holds, new blocks are forwarded down their chain but not stored here. */
  public void refuseUploadsWhile(BooleanSupplier isDraining) {
    draining = isDraining;
  }

  /** Hands it the reads of clients for blocks that are not here. */
  public void readMovedBy(BiConsumer<BlockRead, Call<BlockRead.Reply>> reader) {
    gateway = reader;
  }

  /** How long ago a client last wrote or read a block here. */
  public long idleNanos() {
    return nanoClock.getAsLong() - askedNanos;
  }

  /** {@code BLOCK_PIECE}: see {@link BlockPiece}. Only the last piece is answered. */
  public void piece(Request request, Responder responder) {
    askedNanos = nanoClock.getAsLong();
    Payload payload = request.payload();
    boolean handedOn = false;
    try {
      BlockPiece piece = BlockCodec.PIECE.decode(request.header());
      requireFits(piece, payload.bytes());
      boolean last = piece.offset() + payload.bytes() == piece.length();
      IncomingBlock block =
          piece.offset() == 0
              ? begin(piece, downstream(piece.chain()))
              : incoming.get(piece.block());
      if (block == null || !block.expects(piece)) {
        throw new FsException(
            Errno.EINVAL,
            "chunk at "
                + piece.offset()
                + " of block "
                + piece.block()
                + " is out of sequence: the block was abandoned or never started");
      }
      handedOn = true;
      take(block, piece, last, request, responder);
    } finally {
      if (!handedOn) {
        payload.close();
      }
    }
  }

  private void take(
      IncomingBlock block, BlockPiece piece, boolean last, Request request, Responder responder) {
    if (last) {
      var _ =
          block
              .addLast(piece, request.payload(), responder, nanoClock.getAsLong())
              .whenComplete((nothing, error) -> incoming.remove(piece.block(), block));
    } else {
      block.add(piece, request.payload(), nanoClock.getAsLong());
    }
  }

  /** {@code BLOCK_BATCH}: see {@link BlockBatch}. */
  public void batch(Request request, Responder responder) {
    askedNanos = nanoClock.getAsLong();
    try (Payload payload = request.payload()) {
      batch(BlockCodec.BATCH.decode(request.header()), payload, responder);
    }
  }

  private void batch(BlockBatch batch, Payload payload, Responder responder) {
    if (batch.bytes() != payload.bytes()) {
      throw new FsException(
          Errno.EINVAL,
          "batch of " + batch.bytes() + " bytes with a payload of " + payload.bytes());
    }
    Downstream downstream = downstream(batch.chain());
    List<IncomingBlock> blocks = beginAll(batch);
    CompletableFuture<List<BlockPiece.Reply>> behind =
        downstream == null
            ? CompletableFuture.completedFuture(
                Collections.nCopies(blocks.size(), IncomingBlock.END_OF_CHAIN))
            : downstream.forward(batch, payload);
    responder.reportProgressWhile(() -> !behind.isDone());
    ByteBuffer bytes = Payloads.contiguous(payload).slice();
    List<CompletableFuture<BlockPiece.Reply>> results = new ArrayList<>();
    int offset = 0;
    for (BlockPiece piece : batch.blocks()) {
      int index = results.size();
      IncomingBlock block = blocks.get(index);
      Payload share = Payload.of(payload.retain()::close, bytes.slice(offset, piece.length()));
      offset += piece.length();
      results.add(
          block
              .finish(piece, share, behind.thenApply(all -> all.get(index)), nanoClock.getAsLong())
              .whenComplete((_, _) -> incoming.remove(piece.block(), block)));
    }
    ErrorResponses.replyOrFail(
        MessageKind.BLOCK_BATCH,
        responder,
        CompletableFuture.allOf(results.toArray(CompletableFuture<?>[]::new))
            .thenApply(
                _ ->
                    BlockCodec.encodeBatchReply(
                        results.stream().map(CompletableFuture::join).toList())));
  }

  /** All or none. */
  private List<IncomingBlock> beginAll(BlockBatch batch) {
    Map<BlockId, IncomingBlock> begun = new LinkedHashMap<>();
    try {
      for (BlockPiece piece : batch.blocks()) {
        requireFits(piece, piece.length());
        begun.put(piece.block(), begin(piece, null));
      }
    } catch (FsException e) {
      begun.forEach(incoming::remove);
      throw e;
    }
    List<IncomingBlock> blocks = List.copyOf(begun.values());
    IncomingBlock.shareFsync(blocks);
    return blocks;
  }

  private static void requireFits(BlockPiece piece, int bytes) {
    if (piece.length() < 1
        || piece.length() > Extent.BLOCK_BYTES_MAX
        || bytes < 1
        || bytes > BlockPiece.BYTES_MAX
        || piece.offset() < 0
        || piece.offset() % BlockInfo.CHECKSUM_UNIT_BYTES != 0
        || piece.offset() > piece.length() - bytes) {
      throw new FsException(
          Errno.EINVAL,
          "chunk of " + bytes + " bytes at " + piece.offset() + " of a block of " + piece.length());
    }
    if (piece.chain().size() >= BlockInfo.REPLICAS_MAX) {
      throw new FsException(
          Errno.EINVAL, "chain of " + piece.chain().size() + " servers behind this one");
    }
  }

  private IncomingBlock begin(BlockPiece first, @Nullable Downstream downstream) {
    if (incoming.size() >= INCOMING_MAX) {
      throw new FsException(Errno.EAGAIN, INCOMING_MAX + " blocks are being received already");
    }
    List<ServerId> chain = first.chain();
    ServerId next = chain.isEmpty() ? null : chain.get(0);
    LocalWrite local = LocalWrite.on(store, first);
    IncomingBlock block = new IncomingBlock(self, local, next, downstream, nanoClock.getAsLong());
    if (incoming.putIfAbsent(first.block(), block) != null) {
      throw new FsException(Errno.EEXIST, "block " + first.block() + " is being written already");
    }
    // Checked after registering, so that a drain either counts this block or refuses it.
    if (draining.getAsBoolean()) {
      local.giveUp(new FsException(Errno.EHOSTDOWN, "the server is draining"));
    }
    return block;
  }

  private @Nullable Downstream downstream(List<ServerId> chain) {
    return chain.isEmpty()
        ? null
        : new Downstream(rpc, addressOf(chain.getFirst()), chain.subList(1, chain.size()));
  }

  private HostPort addressOf(ServerId server) {
    HostPort address = server.equals(self) ? null : peers.address(server);
    if (address == null) {
      throw new FsException(Errno.EINVAL, "server " + server + " has no place behind " + self);
    }
    return address;
  }

  /** {@code BLOCK_READ}: see {@link BlockRead}. */
  public void read(BlockRead wanted, Call<BlockRead.Reply> call) {
    noteRead(call.request());
    call.continueWithMemory(wanted.length(), () -> queueRead(wanted, call));
  }

  private void queueRead(BlockRead wanted, Call<BlockRead.Reply> call) {
    var moved = gateway;
    if (moved != null && !call.request().fromServer() && !store.contains(wanted.block())) {
      moved.accept(wanted, call);
    } else {
      batcher.add(wanted, call);
    }
  }

  /** {@code BLOCK_READV}: see {@link VectorRead}. */
  public void readVector(VectorRead wanted, Call<VectorRead.Reply> call) {
    noteRead(call.request());
    List<BlockRead> ranges = wanted.ranges();
    call.continueWithMemory(VectorResponse.bytes(ranges), () -> queueVector(ranges, call));
  }

  private void queueVector(List<BlockRead> ranges, Call<VectorRead.Reply> call) {
    long arrivedNanos = nanoClock.getAsLong();
    BooleanSupplier hasTime = () -> nanoClock.getAsLong() - arrivedNanos <= VECTOR_NANOS_MAX;
    ReadQueues.Ticket ticket = queues.ticket(call.responder());
    VectorResponse response = new VectorResponse(store, ranges, call);
    Consumer<List<Integer>> read =
        indexes -> {
          if (indexes.getFirst() == 0 || hasTime.getAsBoolean()) {
            ticket.requireAwaited();
            if (response.hasMemory(() -> queueVector(ranges, call))) {
              response.read(indexes, hasTime);
            }
          }
        };
    var _ =
        ReadFanOut.run(
                store, ranges.stream().map(BlockRead::block).toList(), ticket, read, response::fail)
            .whenComplete((_, error) -> response.finish(error));
  }

  /** {@code BLOCK_LOCATE}: the client reads the files by itself. */
  public void locate(BlockLocate wanted, Call<BlockLocate.Reply> call) {
    noteRead(call.request());
    ReadQueues.Ticket ticket = queues.ticket(call.responder());
    List<BlockId> blocks = wanted.blocks();
    List<BlockLocate.Place> places = Collections.synchronizedList(new ArrayList<>());
    Consumer<List<Integer>> place =
        indexes -> {
          for (int index : indexes) {
            ticket.requireAwaited();
            addPlace(blocks.get(index), places);
          }
        };
    call.replyLater(
        ReadFanOut.run(store, blocks, ticket, place, (_, _) -> {})
            .thenApply(_ -> new BlockLocate.Reply(places)));
  }

  /** None where the client has to ask for the bytes, and is told the reason then. */
  private void addPlace(BlockId block, List<BlockLocate.Place> places) {
    try {
      BlockPlace place = store.place(block);
      String file = place.file().toString();
      places.add(new BlockLocate.Place(block, file, place.offset(), place.checksums()));
    } catch (FsException e) {
      if (e.errno() != Errno.ENOENT && e.errno() != Errno.EIO) {
        throw e;
      }
    }
  }

  /** {@code BLOCK_ABANDON}: deletes a block no command named. Blocks. */
  public Empty abandon(BlockAbandon abandon) {
    BlockId block = abandon.block();
    if (table.contains(block)) {
      throw new FsException(Errno.EBUSY, "block " + block + " is in the block table");
    }
    IncomingBlock half = incoming.remove(block);
    if (half != null) {
      half.giveUp(new FsException(Errno.EIO, "block " + block + " was abandoned"));
    }
    store.delete(block);
    return Empty.MESSAGE;
  }

  private void noteRead(Request request) {
    if (!request.fromServer()) {
      askedNanos = nanoClock.getAsLong();
    }
  }

  /** Gives up blocks whose writer is gone; called about once a second. */
  public void giveUpIdle() {
    long now = nanoClock.getAsLong();
    long idleNanosMax = draining.getAsBoolean() ? DRAINING_IDLE_NANOS_MAX : IDLE_NANOS_MAX;
    incoming.forEach(
        (id, block) -> {
          if (block.isIdle(now, idleNanosMax) && incoming.remove(id, block)) {
            block.giveUp(
                new FsException(Errno.ETIMEDOUT, "no further chunk of block " + id + " arrived"));
          }
        });
  }

  /** Blocks being received now. */
  public int incomingCount() {
    return incoming.size();
  }
}
