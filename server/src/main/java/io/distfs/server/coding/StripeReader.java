package io.distfs.server.coding;

import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.fs.BlockInfo;
import io.distfs.shared.fs.Stripe;
import io.distfs.shared.id.ServerId;
import io.distfs.shared.runtime.Scheduler;
import java.nio.ByteBuffer;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;

/**
 * Reads ranges of a stripe, decoding what its own shard does not give. Ranges are whole checksum
 * units. Fails with EIO if all servers responded and their shards do not suffice, and else with
 * EAGAIN. Thread-safe; blocks.
 */
public final class StripeReader {
  private static final int UNIT = BlockInfo.CHECKSUM_UNIT_BYTES;

  /** A server that did not respond is asked last for this long, or each read would wait for it. */
  private static final long SUSPECT_NANOS = TimeUnit.SECONDS.toNanos(30);

  private final Shards shards;
  private final Map<ServerId, Long> failedNanos = new ConcurrentHashMap<>();

  /** Reads stored shards, verified against their rows, with the errors of this class. */
  @FunctionalInterface
  public interface Shards {
    /** A range of one. */
    ShardRange read(BlockInfo shard, int offset, int length);
  }

  /** Over a way to the shards. */
  public StripeReader(Shards shards) {
    this.shards = shards;
  }

  /** A range of the parent, or of the padding behind it. */
  public ByteBuffer read(Stripe stripe, int offset, int length) {
    List<Stripe.Part> parts = stripe.parts(offset, length);
    Map<Integer, FsException> away = new TreeMap<>();
    if (parts.size() == 1) {
      return read(stripe, parts.getFirst(), away);
    }
    ByteBuffer all = ByteBuffer.allocate(length);
    parts.forEach(part -> all.put(read(stripe, part, away)));
    return all.flip();
  }

  /** A range of any shard. */
  public ByteBuffer read(Stripe stripe, Stripe.Part part) {
    return read(stripe, part, new TreeMap<>());
  }

  /** Shards that are away are not asked again during one call. */
  private ByteBuffer read(Stripe stripe, Stripe.Part part, Map<Integer, FsException> away) {
    Map<Integer, ShardRange> known = new TreeMap<>();

    for (int index : order(stripe, part.index())) {
      if (away.containsKey(index)) {
        continue;
      }
      try {
        ShardRange range = shards.read(stripe.shard(index), part.offset(), part.length());
        if (index == part.index() && range.damaged().isEmpty()) {
          return range.bytes();
        }
        known.put(index, range);
      } catch (FsException e) {
        if (e.errno() != Errno.EIO) {
          failedNanos.put(stripe.members().get(index).server(), Scheduler.current().nanos());
          away.put(index, e);
        }
      }
      List<List<Integer>> sources = sources(known, part);
      if (sources.stream()
          .allMatch(unit -> unit.contains(part.index()) || unit.size() >= stripe.code().data())) {
        return decode(stripe, part, known, sources);
      }
    }
    FsException outage = away.values().stream().findFirst().orElse(null);
    String shortage =
        "block %s needs %d shards, and %d on servers %s are readable"
            .formatted(
                stripe.parent(),
                stripe.code().data(),
                sources(known, part).stream()
                    .filter(unit -> !unit.contains(part.index()))
                    .mapToInt(List::size)
                    .min()
                    .orElse(0),
                stripe.servers());
    throw outage == null
        ? new FsException(Errno.EIO, shortage)
        : new FsException(Errno.EAGAIN, shortage + ": " + outage.detail(), outage);
  }

  /** Fails unless every shard is intact. */
  public void verify(Stripe stripe) {
    for (BlockInfo shard : stripe.shards()) {
      if (!shards.read(shard, 0, shard.length()).damaged().isEmpty()) {
        throw new FsException(
            Errno.EIO,
            "shard %s is damaged on server %s".formatted(shard.block(), shard.servers()));
      }
    }
  }

  /** For each unit, the shards in which it is intact: they may be damaged in different places. */
  private static List<List<Integer>> sources(Map<Integer, ShardRange> known, Stripe.Part part) {
    return IntStream.range(0, part.length() / UNIT)
        .mapToObj(
            unit ->
                known.entrySet().stream()
                    .filter(shard -> !shard.getValue().damaged().get(unit))
                    .map(Map.Entry::getKey)
                    .toList())
        .toList();
  }

  /** Decodes each run of units that have the same sources in one step. */
  private static ByteBuffer decode(
      Stripe stripe,
      Stripe.Part part,
      Map<Integer, ShardRange> known,
      List<List<Integer>> sources) {
    ByteBuffer result = ByteBuffer.allocate(part.length());
    while (result.hasRemaining()) {
      int first = result.position() / UNIT;
      List<Integer> intact = sources.get(first);
      int units =
          (int) sources.subList(first, sources.size()).stream().takeWhile(intact::equals).count();
      Map<Integer, ByteBuffer> run = new HashMap<>();
      known.forEach(
          (index, range) -> run.put(index, range.bytes().slice(first * UNIT, units * UNIT)));
      run.keySet().retainAll(intact);
      ByteBuffer own = run.get(part.index());
      result.put(own == null ? new ErasureCoder(stripe.code()).decode(run, part.index()) : own);
    }
    return result.flip();
  }

  private List<Integer> order(Stripe stripe, int wanted) {
    long now = Scheduler.current().nanos();
    failedNanos.values().removeIf(failed -> now - failed > SUSPECT_NANOS);
    List<Boolean> doubtful =
        stripe.members().stream()
            .map(member -> member.isBad() || failedNanos.containsKey(member.server()))
            .toList();
    return IntStream.range(0, doubtful.size())
        .boxed()
        .sorted(
            Comparator.<Integer, Boolean>comparing(doubtful::get)
                .thenComparing(index -> index != wanted))
        .toList();
  }
}
