package io.distfs.client.block;

import io.distfs.client.call.ServerCalls;
import io.distfs.client.call.Waiting;
import io.distfs.client.clock.ClientClock;
import io.distfs.client.clock.Deadline;
import io.distfs.shared.cluster.ServerInfo;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.id.ServerId;
import io.distfs.shared.message.BlockRead;
import io.distfs.shared.message.VectorRead;
import io.distfs.shared.transport.Payload;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads many small ranges with one request per server, and verifies each. Thread-safe; blocks its
 * caller. It tries each live replica once: waiting for servers and reporting errors are left to
 * {@link BlockReader}.
 */
final class VectorReader {
  private static final Logger LOG = LoggerFactory.getLogger(VectorReader.class);

  private final ServerCalls calls;
  private final ServerHealth health;
  private final ClusterMaps maps;
  private final ClientClock clock;

  /** A range, and the replicas that are still to be tried for it. */
  private static final class Item {
    final BlockSlice slice;
    final List<ServerId> replicas;
    @Nullable BlockRange result;

    Item(BlockSlice slice) {
      this.slice = slice;
      this.replicas = new ArrayList<>(slice.block().servers());
    }
  }

  private record Call(
      ServerId server, List<Item> items, CompletableFuture<ServerCalls.VectorBytes> response) {}

  VectorReader(ServerCalls calls, ServerHealth health, ClusterMaps maps, ClientClock clock) {
    this.calls = calls;
    this.health = health;
    this.maps = maps;
    this.clock = clock;
  }

  /**
   * The stored bytes of each slice, or null where no replica returned them.
   *
   * @param limit how long to go on without a response
   */
  List<@Nullable BlockRange> read(List<BlockSlice> slices, Duration limit) {
    List<Item> items = slices.stream().map(Item::new).toList();
    Deadline end = Deadline.in(clock, limit);
    List<Call> round;
    do {
      round = send(items, end.leftAtMost(BlockReader.ATTEMPT_LIMIT));
      for (Call call : round) {
        if (receive(call)) {
          end = Deadline.in(clock, limit);
        }
      }
    } while (!round.isEmpty() && !end.passed());
    List<@Nullable BlockRange> results = new ArrayList<>();
    items.forEach(item -> results.add(item.result));
    return results;
  }

  /** Each server in turn gets all the remaining ranges that it holds. */
  private List<Call> send(List<Item> items, Duration limit) {
    List<Item> left = new ArrayList<>(items);
    left.removeIf(item -> item.result != null || item.replicas.isEmpty());
    List<Call> round = new ArrayList<>();
    while (!left.isEmpty()) {
      Item first = left.getFirst();
      ServerInfo server = preferred(first.replicas, bytesOf(left));
      if (server == null) {
        left.removeFirst();
        continue;
      }
      Predicate<Item> isHeld =
          item ->
              item.equals(first)
                  || (item.replicas.contains(server.id())
                      && !health.isSlow(server.id(), item.replicas));
      List<Item> held = left.stream().filter(isHeld).toList();
      left.removeAll(new HashSet<>(held));
      round.add(call(server, held, limit));
    }
    return round;
  }

  private static int bytesOf(List<Item> items) {
    return items.stream().mapToInt(item -> item.slice.length()).sum();
  }

  private @Nullable ServerInfo preferred(List<ServerId> replicas, int bytes) {
    for (ServerId id : health.inReadOrder(replicas, bytes)) {
      ServerInfo server = maps.get().server(id);
      if (server != null && health.live(id) && !health.isSlow(id, replicas)) {
        return server;
      }
    }
    return null;
  }

  private Call call(ServerInfo server, List<Item> items, Duration limit) {
    List<BlockRead> ranges = items.stream().map(item -> item.slice.request()).toList();
    long began = health.readTimes().begin();
    CompletableFuture<ServerCalls.VectorBytes> response =
        ranges.size() == 1
            ? calls
                .readBlock(server.address(), ranges.getFirst(), limit)
                .thenApply(VectorReader::asVector)
            : calls.readVector(server.address(), new VectorRead(ranges), limit);
    // Not when it is received: responses are awaited one after another.
    var _ = response.thenRun(() -> health.readTimes().record(server.id(), began));
    health.begin(server.id(), ReplicaOrder.loadOf(bytesOf(items)));
    return new Call(server.id(), items, response);
  }

  private static ServerCalls.VectorBytes asVector(ServerCalls.BlockBytes bytes) {
    var part = new VectorRead.Part(Errno.OK, bytes.payload().bytes(), bytes.reply());
    return new ServerCalls.VectorBytes(new VectorRead.Reply(List.of(part)), bytes.payload());
  }

  /** Returns whether the call succeeded. */
  private boolean receive(Call call) {
    try {
      ServerCalls.VectorBytes bytes = Waiting.onTransfer(call.response);
      try (Payload payload = bytes.payload()) {
        distribute(call, bytes.reply().parts(), payload);
      }
      return true;
    } catch (FsException e) {
      failed(call.server, call.items, e);
      return false;
    } finally {
      health.end(call.server, ReplicaOrder.loadOf(bytesOf(call.items)));
    }
  }

  private void distribute(Call call, List<VectorRead.Part> parts, Payload payload) {
    if (parts.isEmpty()
        || parts.size() > call.items.size()
        || parts.stream().mapToLong(VectorRead.Part::length).sum() != payload.bytes()) {
      throw new FsException(
          Errno.EBADMSG,
          "%d parts in %d bytes do not match the %d ranges requested"
              .formatted(parts.size(), payload.bytes(), call.items.size()));
    }
    ByteBuffer[] views = payload.views();
    int at = 0;
    for (int i = 0; i < parts.size(); i++) {
      VectorRead.Part part = parts.get(i);
      Item item = call.items.get(i);
      try {
        if (part.status() != Errno.OK) {
          throw new FsException(part.status(), "cannot read offset " + item.slice.offset());
        }
        Payload share =
            Payload.of(payload.retain()::close, BlockBuffers.slice(views, at, part.length()));
        item.result =
            BlockReader.verified(
                call.server, item.slice, new ServerCalls.BlockBytes(part.read(), share));
      } catch (FsException e) {
        failed(call.server, List.of(item), e);
      }
      at += part.length();
    }
  }

  private void failed(ServerId server, List<Item> items, FsException cause) {
    items.forEach(item -> item.replicas.remove(server));
    switch (cause.errno()) {
      case ENOENT -> {} // moved or repacked: the reader fetches the file map again
      case EHOSTDOWN, ETIMEDOUT, EAGAIN -> health.suspect(server, BlockReader.SUSPECT_TIME);
      default ->
          LOG.warn(
              "block {} on server {}: {}",
              items.getFirst().slice.block().block(),
              server,
              cause.getMessage());
    }
  }
}
