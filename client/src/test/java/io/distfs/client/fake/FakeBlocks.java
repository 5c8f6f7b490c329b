package io.distfs.client.fake;

import io.distfs.client.call.ServerCalls;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.fs.Checksums;
import io.distfs.shared.id.BlockId;
import io.distfs.shared.id.ServerId;
import io.distfs.shared.message.BlockLocate;
import io.distfs.shared.message.BlockPiece;
import io.distfs.shared.message.BlockRead;
import io.distfs.shared.message.VectorRead;
import io.distfs.shared.transport.Payload;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/** What the servers of a fake cluster store, and what is wrong with their disks. Thread-safe. */
public final class FakeBlocks {
  private static final int UNIT = 4096;

  /** Blocks read. */
  public final AtomicInteger reads = new AtomicInteger();

  /** Bytes that those reads returned. */
  public final AtomicLong readBytes = new AtomicLong();

  /** Payloads of reads that are not closed yet. */
  public final AtomicInteger openPayloads = new AtomicInteger();

  /** After so many ranges a vectored read stops; 0 for servers that do not support it. */
  public volatile int vectorRangesMax = VectorRead.RANGES_MAX;

  /** Whether questions for places fail before the call returns, as a full connection makes them. */
  public volatile boolean refusesLocates;

  /** Whether single reads time out, as on a network that drops packets. */
  public volatile boolean hangsReads;

  /** The sum of the timeouts of such reads. */
  public final AtomicLong hungMillis = new AtomicLong();

  /** Questions for places that arrived. */
  public final AtomicInteger locates = new AtomicInteger();

  /** Servers without any room for blocks. */
  public final Set<ServerId> full = ConcurrentHashMap.newKeySet();

  /** Pieces of blocks refused for lack of space. */
  public final AtomicInteger refused = new AtomicInteger();

  /** Servers that answer, but cannot force a block. */
  public final Set<ServerId> sick = ConcurrentHashMap.newKeySet();

  /** Pieces of blocks that such servers failed to force. */
  public final AtomicInteger unforced = new AtomicInteger();

  /** No server has more free bytes than that in one piece. */
  public volatile int longestRun = Integer.MAX_VALUE;

  private final Map<ServerId, Map<BlockId, byte[]>> blocks = new HashMap<>();

  /** The checksums are those of the writer: a flipped bit shows. */
  private final Map<BlockId, int[]> originals = new HashMap<>();

  private final Map<ServerId, Map<BlockId, BlockLocate.Place>> places = new ConcurrentHashMap<>();

  FakeBlocks(List<ServerId> servers) {
    servers.forEach(server -> blocks.put(server, new HashMap<>()));
  }

  /** Where blocks lie in files of a server, of which those here have none by themselves. */
  public Map<BlockId, BlockLocate.Place> places(int server) {
    return places.computeIfAbsent(new ServerId(server), _ -> new ConcurrentHashMap<>());
  }

  /** A server has deleted all blocks it has now. */
  public synchronized void delete(int server) {
    of(new ServerId(server)).clear();
  }

  /** Flips a bit of every block of a server. */
  public synchronized void corrupt(int server) {
    for (byte[] block : of(new ServerId(server)).values()) {
      block[block.length / 2] ^= 1;
    }
  }

  /** Likewise at one offset. */
  public synchronized void corrupt(int server, int offset) {
    of(new ServerId(server)).values().forEach(block -> block[offset] ^= 1);
  }

  /** Number of blocks a server holds. */
  public synchronized int count(int server) {
    return of(new ServerId(server)).size();
  }

  synchronized void copy(BlockId block, ServerId from, ServerId to) {
    of(to).put(block, Objects.requireNonNull(of(from).get(block)).clone());
  }

  synchronized void remove(ServerId server, BlockId block) {
    of(server).remove(block);
  }

  BlockLocate.Reply locate(ServerId server, BlockLocate message) {
    locates.incrementAndGet();
    return new BlockLocate.Reply(
        message.blocks().stream()
            .flatMap(block -> Stream.ofNullable(places(server.value()).get(block)))
            .toList());
  }

  synchronized ServerCalls.BlockBytes read(ServerId server, BlockRead read) {
    reads.incrementAndGet();
    ServerCalls.BlockBytes bytes = range(server, read);
    return new ServerCalls.BlockBytes(bytes.reply(), counted(bytes.payload().views()));
  }

  synchronized ServerCalls.VectorBytes read(ServerId server, VectorRead read) {
    reads.incrementAndGet();
    List<VectorRead.Part> parts = new ArrayList<>();
    List<ByteBuffer> buffers = new ArrayList<>();
    for (BlockRead range : read.ranges().stream().limit(vectorRangesMax).toList()) {
      try {
        ServerCalls.BlockBytes bytes = range(server, range);
        parts.add(new VectorRead.Part(Errno.OK, bytes.payload().bytes(), bytes.reply()));
        buffers.addAll(List.of(bytes.payload().views()));
      } catch (FsException e) {
        parts.add(VectorRead.Part.failed(e.errno()));
      }
    }
    return new ServerCalls.VectorBytes(
        new VectorRead.Reply(parts), counted(buffers.toArray(ByteBuffer[]::new)));
  }

  private Payload counted(ByteBuffer[] buffers) {
    openPayloads.incrementAndGet();
    Payload payload = Payload.of(openPayloads::decrementAndGet, buffers);
    readBytes.addAndGet(payload.bytes());
    return payload;
  }

  private ServerCalls.BlockBytes range(ServerId server, BlockRead read) {
    byte[] block = of(server).get(read.block());
    if (block == null) {
      throw new FsException(Errno.ENOENT, "block " + read.block());
    }
    int from = read.offset() / UNIT * UNIT;
    int end = Math.min(block.length, (read.offset() + read.length() + UNIT - 1) / UNIT * UNIT);
    int[] sums = originals.getOrDefault(read.block(), new int[0]);
    int[] part = Arrays.copyOfRange(sums, from / UNIT, (end + UNIT - 1) / UNIT);
    return new ServerCalls.BlockBytes(
        new BlockRead.Reply(from, Checksums.wrap(part)),
        Payload.of(ByteBuffer.wrap(Arrays.copyOfRange(block, from, end))));
  }

  /**
   * Takes a piece on all servers of its chain.
   *
   * @param dead servers that do not answer
   */
  synchronized BlockPiece.@Nullable Reply store(
      ServerId first, BlockPiece piece, Payload data, Set<ServerId> dead) {
    List<ServerId> chain = new ArrayList<>();
    chain.add(first);
    chain.addAll(piece.chain());
    if (piece.length() > longestRun) {
      data.close();
      refused.incrementAndGet();
      return new BlockPiece.Reply(List.of(), chain.stream().map(FakeBlocks::isFull).toList());
    }
    byte[] bytes = checked(piece, data);
    List<ServerId> forced = new ArrayList<>();
    List<BlockPiece.Failure> failed = new ArrayList<>();
    for (ServerId server : chain) {
      if (dead.contains(server)) {
        failed.add(new BlockPiece.Failure(server, Errno.EHOSTDOWN));
        break;
      }
      if (sick.contains(server)) {
        unforced.incrementAndGet();
        failed.add(new BlockPiece.Failure(server, Errno.EIO));
        continue;
      }
      if (full.contains(server)) {
        refused.incrementAndGet();
        failed.add(isFull(server));
        continue;
      }
      byte[] block = of(server).computeIfAbsent(piece.block(), _ -> new byte[piece.length()]);
      System.arraycopy(bytes, 0, block, piece.offset(), bytes.length);
      forced.add(server);
    }
    return new BlockPiece.Reply(forced, failed);
  }

  private byte[] checked(BlockPiece piece, Payload data) {
    byte[] bytes = new byte[data.bytes()];
    int at = 0;
    for (ByteBuffer view : data.views()) {
      int length = view.remaining();
      view.get(bytes, at, length);
      at += length;
    }
    data.close();
    int[] sums =
        originals.computeIfAbsent(piece.block(), _ -> new int[(piece.length() + UNIT - 1) / UNIT]);
    for (int from = 0; from < bytes.length; from += UNIT) {
      CRC32C crc = new CRC32C();
      crc.update(bytes, from, Math.min(UNIT, bytes.length - from));
      if ((int) crc.getValue() != piece.checksums().at(from / UNIT)) {
        throw new FsException(Errno.EBADMSG, "checksum of a piece of block " + piece.block());
      }
      sums[(piece.offset() + from) / UNIT] = (int) crc.getValue();
    }
    return bytes;
  }

  private static BlockPiece.Failure isFull(ServerId server) {
    return new BlockPiece.Failure(server, Errno.ENOSPC);
  }

  private Map<BlockId, byte[]> of(ServerId server) {
    return Objects.requireNonNull(blocks.get(server));
  }
}
