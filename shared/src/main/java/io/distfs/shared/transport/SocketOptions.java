package io.distfs.shared.transport;

import io.distfs.shared.sizing.Hardware;
import io.distfs.shared.sizing.Sizes;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.PooledByteBufAllocator;
import io.netty.channel.AdaptiveRecvByteBufAllocator;
import io.netty.channel.Channel;
import io.netty.channel.ChannelOption;
import io.netty.channel.WriteBufferWaterMark;
import io.netty.channel.epoll.EpollChannelOption;
import java.util.List;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** Socket options both ends use. */
final class SocketOptions {
  /** Flushes joined into one system call while others are under way. */
  static final int FLUSHES_JOINED_MAX = 64;

  /**
   * A connection with bytes unacknowledged for so long is dead; without it a peer that vanished
   * without a word would be noticed only by each call's deadline, for a quarter of an hour.
   */
  private static final int UNACKNOWLEDGED_MILLIS_MAX = 10_000;

  private static final int RECEIVE_BYTES_FIRST = 16 << 10;
  private static final int RECEIVE_BYTES_MIN = 2 << 10;

  /** Small messages by the dozen; of a long payload only what comes with its header is copied. */
  private static final int RECEIVE_BYTES_MAX = 32 << 10;

  /** TLS cannot receive in place, so only larger reads save system calls. */
  private static final int TLS_RECEIVE_BYTES_MAX = 512 << 10;

  private static final int UNWRITABLE_ABOVE_BYTES = 16 << 20;
  private static final int WRITABLE_BELOW_BYTES = 8 << 20;

  private static final int ARENA_BYTES_MIN = 96 << 20;
  private static final int PAYLOAD_ALIGNMENT_BYTES = 4096;

  /**
   * Arenas of 4 MiB chunks. Netty's default allocator gives the chunks of buffers as large as a
   * block piece back at once, and every new one is zeroed first.
   */
  private static final PooledByteBufAllocator BUFFERS = buffers(0);

  /**
   * Not aligned in a program that uses the client and does not let Netty at memory; it writes no
   * blocks.
   */
  private static final PooledByteBufAllocator PAYLOADS =
      PooledByteBufAllocator.isDirectMemoryCacheAlignmentSupported()
          ? buffers(PAYLOAD_ALIGNMENT_BYTES)
          : BUFFERS;

  /** For the chunks of uploads and the spans of reads: up to 16 MiB each. */
  private static final List<PayloadPool> KEPT =
      List.of(new PayloadPool(PAYLOADS, 512 << 10, 32), new PayloadPool(PAYLOADS, 1 << 20, 16));

  private SocketOptions() {}

  /**
   * Room for exactly that many bytes of a payload, aligned to pages up to 4 MiB: a block file takes
   * those past the page cache without a copy (O_DIRECT). Of what is larger than a chunk, an
   * allocator that aligns gives more than was asked for.
   */
  static ByteBuf payload(int bytes) {
    for (PayloadPool pool : KEPT) {
      ByteBuf kept = pool.take(bytes);
      if (kept != null) {
        return kept;
      }
    }
    boolean aligned = bytes <= PAYLOADS.metric().chunkSize();
    return (aligned ? PAYLOADS : BUFFERS).directBuffer(bytes, bytes);
  }

  static long usedBytes() {
    long pinned =
        Stream.of(BUFFERS, PAYLOADS)
            .distinct()
            .mapToLong(PooledByteBufAllocator::pinnedDirectMemory)
            .sum();
    return Math.max(0, pinned - KEPT.stream().mapToLong(PayloadPool::idleBytes).sum());
  }

  static long pooledBytes() {
    return Stream.of(BUFFERS, PAYLOADS)
        .distinct()
        .mapToLong(pool -> pool.metric().usedDirectMemory())
        .sum();
  }

  /**
   * One per event loop, as far as the memory allows for their partly used chunks. All clients in a
   * process share them, so a program with many sets Netty's property.
   */
  private static int arenas() {
    Sizes sizes = Hardware.sizes();
    int derived = Math.clamp(sizes.networkBytes() / ARENA_BYTES_MIN, 1, sizes.serverEventLoops());
    return Math.max(1, Integer.getInteger("io.netty.allocator.numDirectArenas", derived));
  }

  private static PooledByteBufAllocator buffers(int alignmentBytes) {
    return new PooledByteBufAllocator(
        true,
        0,
        arenas(),
        PooledByteBufAllocator.defaultPageSize(),
        PooledByteBufAllocator.defaultMaxOrder(),
        PooledByteBufAllocator.defaultSmallCacheSize(),
        PooledByteBufAllocator.defaultNormalCacheSize(),
        false,
        alignmentBytes);
  }

  /**
   * A buffer to read the rest of a frame through TLS. It takes little of the next frame, which may
   * have to wait for memory.
   */
  static ByteBuf tlsReceiveBuffer(int restBytes) {
    return BUFFERS.ioBuffer(Math.min(TLS_RECEIVE_BYTES_MAX, restBytes + RECEIVE_BYTES_MAX));
  }

  /**
   * The peer has reported arriving bytes, so the link lives. Linux counts a whole loss recovery as
   * unacknowledged time, and after a sudden slowdown that lasts longer than the limit.
   *
   * @return restores the limit after as long without another report, unless it is cancelled
   */
  static Future<?> suspendUnacknowledgedLimit(Channel channel) {
    channel.config().setOption(EpollChannelOption.TCP_USER_TIMEOUT, 0);
    return channel
        .eventLoop()
        .schedule(
            () ->
                channel.isOpen()
                    && channel
                        .config()
                        .setOption(EpollChannelOption.TCP_USER_TIMEOUT, UNACKNOWLEDGED_MILLIS_MAX),
            UNACKNOWLEDGED_MILLIS_MAX,
            TimeUnit.MILLISECONDS);
  }

  static void apply(Channel channel, boolean epoll) {
    channel.config().setOption(ChannelOption.TCP_NODELAY, true);
    channel.config().setAllocator(BUFFERS);
    channel
        .config()
        .setRecvByteBufAllocator(
            new AdaptiveRecvByteBufAllocator(
                RECEIVE_BYTES_MIN, RECEIVE_BYTES_FIRST, RECEIVE_BYTES_MAX));
    channel
        .config()
        .setWriteBufferWaterMark(
            new WriteBufferWaterMark(WRITABLE_BELOW_BYTES, UNWRITABLE_ABOVE_BYTES));
    if (epoll) {
      channel.config().setOption(EpollChannelOption.TCP_USER_TIMEOUT, UNACKNOWLEDGED_MILLIS_MAX);
    }
  }
}
