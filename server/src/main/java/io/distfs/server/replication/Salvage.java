package io.distfs.server.replication;

import io.distfs.server.block.RawReplica;
import io.distfs.server.coding.ShardRange;
import io.distfs.shared.checksum.Crc32c;
import io.distfs.shared.fs.BlockInfo;
import io.distfs.shared.fs.Checksums;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Pieces a range of a block together from replicas that may each be damaged. Pure. */
final class Salvage {
  private static final int UNIT = BlockInfo.CHECKSUM_UNIT_BYTES;

  private Salvage() {}

  /**
   * The bytes, verified against the row; null if these replicas do not suffice.
   *
   * @param offset where their data begins in the block, a multiple of 4096
   */
  static @Nullable ByteBuffer combine(BlockInfo row, int offset, List<RawReplica> replicas) {
    Crc32c crc = new Crc32c();
    List<Checksums> tables = replicas.stream().map(RawReplica::checksums).toList();
    List<Checksums> proven =
        tables.stream().filter(table -> crc.ofChecksums(table) == row.checksum()).toList();
    int length = replicas.getFirst().data().remaining();
    ByteBuffer result = ByteBuffer.allocate(length);
    for (int at = 0; at < length; at += UNIT) {
      List<ByteBuffer> versions = new ArrayList<>();
      for (RawReplica replica : replicas) {
        versions.add(replica.data().slice(at, Math.min(UNIT, length - at)));
      }
      int unit = (offset + at) / UNIT;
      Predicate<ByteBuffer> matches =
          bytes ->
              (proven.isEmpty() ? tables : proven)
                  .stream().anyMatch(table -> table.at(unit) == crc.of(bytes));
      ByteBuffer best = versions.stream().filter(matches).findFirst().orElse(null);
      if (best == null) {
        best = majority(versions);
        if (!proven.isEmpty() && !matches.test(best)) {
          return null;
        }
      }
      result.put(best);
    }
    result.flip();
    // Without an intact checksum table only the whole block can be compared with the row.
    boolean verified =
        !proven.isEmpty()
            || (length == row.length()
                && crc.ofChecksums(Checksums.wrap(crc.units(result))) == row.checksum());
    return verified ? result : null;
  }

  /** As {@link #combine} for whole units, but names those for which the replicas do not suffice. */
  static ShardRange intactUnits(BlockInfo row, int offset, List<RawReplica> replicas) {
    ByteBuffer result = ByteBuffer.allocate(replicas.getFirst().data().remaining());
    BitSet damaged = new BitSet();
    for (int unit = 0; unit < result.limit() / UNIT; unit++) {
      int at = unit * UNIT;
      ByteBuffer bytes =
          combine(
              row,
              offset + at,
              replicas.stream()
                  .map(
                      replica ->
                          new RawReplica(replica.checksums(), replica.data().slice(at, UNIT)))
                  .toList());
      if (bytes == null) {
        damaged.set(unit);
      } else {
        result.put(at, bytes, 0, UNIT);
      }
    }
    return new ShardRange(result, damaged);
  }

  /** Each byte as most replicas have it (Boyer-Moore vote): for a unit that is damaged in all. */
  private static ByteBuffer majority(List<ByteBuffer> versions) {
    byte[] voted = new byte[versions.getFirst().remaining()];
    for (int i = 0; i < voted.length; i++) {
      int lead = 0;
      for (ByteBuffer version : versions) {
        if (lead == 0) {
          voted[i] = version.get(i);
        }
        lead += voted[i] == version.get(i) ? 1 : -1;
      }
    }
    return ByteBuffer.wrap(voted);
  }
}
