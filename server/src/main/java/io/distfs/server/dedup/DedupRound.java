package io.distfs.server.dedup;

import io.distfs.rules.row.BlockRow;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.fs.BlockInfo;
import io.distfs.shared.fs.Location;
import io.distfs.shared.id.ServerId;
import io.distfs.shared.message.BlockMerge;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Decides about one batch of queued blocks. A checksum only finds candidates: blocks are merged
 * when all their bytes are equal. Used once, by one thread.
 */
final class DedupRound {
  /** CRC32C collisions are easy to construct, so the reads for one block are bounded. */
  private static final int CANDIDATES_MAX = 4;

  private final DedupPorts ports;
  private final List<BlockMerge> merges = new ArrayList<>();
  private final List<BlockRow> unique = new ArrayList<>();
  private final Map<BlockRow, List<ServerId>> verified = new HashMap<>();

  DedupRound(DedupPorts ports) {
    this.ports = ports;
  }

  /** The verdicts so far, in the order in which they must be applied. */
  List<BlockMerge> merges() {
    return merges;
  }

  /** Throws why the block has to stay in the queue. */
  void decide(BlockRow block) {
    for (BlockRow original : candidates(block.info())) {
      if (haveEqualBytes(block.info(), original.info())) {
        merges.add(
            new BlockMerge(block.block(), original.block(), original.version(), verify(original)));
        return;
      }
    }
    unique.add(block);
    merges.add(BlockMerge.unique(block.block()));
  }

  private List<BlockRow> candidates(BlockInfo block) {
    return ports.read(
        table ->
            Stream.concat(table.candidates(block, CANDIDATES_MAX).stream(), unique.stream())
                .filter(other -> other.info().resembles(block))
                .filter(other -> table.treeOf(other.block()) == table.treeOf(block.block()))
                .limit(CANDIDATES_MAX)
                .toList());
  }

  private boolean haveEqualBytes(BlockInfo block, BlockInfo original) {
    try {
      return ports.bytes(block).equals(ports.bytes(original));
    } catch (FsException e) {
      // The outage of a store may last for days, and must not hold up the queue.
      if (e.errno() != Errno.EIO && !(original.location() instanceof Location.Stored)) {
        throw e;
      }
      return false; // lost or deleted: waiting would not help
    }
  }

  private List<ServerId> verify(BlockRow original) {
    List<ServerId> intact = verified.computeIfAbsent(original, row -> ports.verify(row.info()));
    if (areEnough(original, intact)) {
      return intact;
    }
    List<ServerId> holders = original.info().servers();
    if (!areEnough(original, holders) || !ports.areUp(holders)) {
      throw new FsException(
          Errno.EAGAIN, "block " + original.block() + " lacks replicas; see 'distfs servers'");
    }
    throw new FsException(
        Errno.EIO,
        "of servers %s, only %s have verified the equal block %s; run 'distfs scrub'"
            .formatted(holders, intact, original.block()));
  }

  private boolean areEnough(BlockRow original, List<ServerId> servers) {
    return ports.read(table -> table.areEnough(original, servers, ports.map()));
  }
}
