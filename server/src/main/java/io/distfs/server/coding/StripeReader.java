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
    ByteBuffer read(BlockInfo shard, int offset, int length);
  }

  /** Over a way to the shards. */
  public StripeReader(Shards shards) {
    this.shards = shards;
  }

  /** A range of the parent, or of the padding behind it. */
  public ByteBuffer read(Stripe stripe, int offset, int length) {
    return readAll(stripe, stripe.parts(offset, length), new TreeMap<>());
  }

  /** A range of any shard. */
  public ByteBuffer read(Stripe stripe, Stripe.Part part) {
    return read(stripe, part, new TreeMap<>());
  }

  /** Shards that are away are not asked again during one call. */
  private ByteBuffer read(Stripe stripe, Stripe.Part part, Map<Integer, FsException> away) {
    Map<Integer, ByteBuffer> known = new HashMap<>();

    for (int index : order(stripe, part.index())) {
      if (away.containsKey(index)) {
        continue;
      }
      try {
        ByteBuffer bytes = shards.read(stripe.shard(index), part.offset(), part.length());
        if (index == part.index()) {
          return bytes;
        }
        known.put(index, bytes);
      } catch (FsException e) {
        if (e.errno() != Errno.EIO) {
          failedNanos.put(stripe.members().get(index).server(), Scheduler.current().nanos());
          away.put(index, e);
        }
      }
      if (known.size() == stripe.code().data()) {
        return new ErasureCoder(stripe.code()).decode(known, part.index());
      }
    }
    // The shards that respond may be damaged in different places.
    if (away.size() <= stripe.code().parity() && part.length() > UNIT) {
      int half = part.length() / UNIT / 2 * UNIT;
      return readAll(
          stripe,
          List.of(
              new Stripe.Part(part.index(), part.offset(), half),
              new Stripe.Part(part.index(), part.offset() + half, part.length() - half)),
          away);
    }
    FsException outage = away.values().stream().findFirst().orElse(null);
    String shortage =
        "block %s needs %d shards, and %d on servers %s are readable"
            .formatted(stripe.parent(), stripe.code().data(), known.size(), stripe.servers());
    throw outage == null
        ? new FsException(Errno.EIO, shortage)
        : new FsException(Errno.EAGAIN, shortage + ": " + outage.detail(), outage);
  }

  /** Fails unless every shard is intact. */
  public void verify(Stripe stripe) {
    for (BlockInfo shard : stripe.shards()) {
      ByteBuffer _ = shards.read(shard, 0, shard.length());
    }
  }

  private ByteBuffer readAll(
      Stripe stripe, List<Stripe.Part> parts, Map<Integer, FsException> away) {
    if (parts.size() == 1) {
      return read(stripe, parts.getFirst(), away);
    }
    ByteBuffer all = ByteBuffer.allocate(parts.stream().mapToInt(Stripe.Part::length).sum());
    parts.forEach(part -> all.put(read(stripe, part, away)));
    return all.flip();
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
