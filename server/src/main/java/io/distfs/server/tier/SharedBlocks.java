package io.distfs.server.tier;

import io.distfs.rules.plan.FileWalk;
import io.distfs.server.compaction.OwnedExtent;
import io.distfs.shared.fs.BlockInfo;
import io.distfs.shared.fs.Extent;
import io.distfs.shared.id.BlockId;
import io.distfs.shared.message.Mutation;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * Collects the references to each block during a walk, and yields the block once all have been met.
 * It stands in for {@link IndexedBlocks} until the index is complete. The files of a pack are
 * neighbours, so mostly blocks of clones and snapshots wait here. If they are too many, those from
 * {@link #end} on are left to a further walk. Pure; not thread-safe.
 */
final class SharedBlocks {
  /** Blocks, aliases and extents that are remembered: about 30 MiB of the heap. */
  static final int ITEMS_MAX = 131_072;

  /**
   * A block below both limits is packed. A full pack exceeds one of them, so packing comes to an
   * end.
   */
  private static final int SMALL_BYTES = 1 << 20;

  private static final int SMALL_REFERENCES = Mutation.Pack.RANGES_MAX / 4;

  private final Selection selection;
  private final long from;
  private final NavigableMap<Long, Tally> waiting = new TreeMap<>();
  private long end = Long.MAX_VALUE;
  private int items;

  /**
   * A block whose references have all been met.
   *
   * @param owners all its extents if it is small; else none
   */
  record Complete(BlockInfo block, Verdict verdict, List<OwnedExtent> owners) {}

  private static final class Tally {
    private final long references;
    private final Verdict verdict;
    private final List<OwnedExtent> owners = new ArrayList<>(0);
    private final Map<BlockId, Long> aliases = new HashMap<>(0);
    private long met;

    Tally(FileWalk.Target target) {
      references = target.references();
      verdict = new Verdict(target.block().location().storageClass());
    }

    int items() {
      return 1 + owners.size() + aliases.size();
    }
  }

  /** For the blocks from this ID on. */
  SharedBlocks(Selection selection, long from) {
    this.selection = selection;
    this.from = from;
  }

  /** Where the next walk begins; empty if none is needed. */
  OptionalLong end() {
    return end == Long.MAX_VALUE ? OptionalLong.empty() : OptionalLong.of(end);
  }

  @Nullable Complete add(FileWalk.File file, Extent extent, FileWalk.Target target) {
    long id = target.block().block().value();
    if (id < from || id >= end) {
      return null;
    }
    Tally known = waiting.remove(id);
    items -= known == null ? 0 : known.items();
    Tally tally = known == null ? new Tally(target) : known;
    tally.verdict.add(file, selection);
    if (isSmall(target)) {
      tally.owners.add(new OwnedExtent(file.inode(), extent));
    }
    if (target.aliasReferences() <= 1
        || tally.aliases.merge(extent.block(), 1L, Long::sum) == target.aliasReferences()) {
      tally.aliases.remove(extent.block());
      tally.met++;
    }
    if (tally.met == tally.references && tally.references == target.references()) {
      return new Complete(target.block(), tally.verdict, tally.owners);
    }
    waiting.put(id, tally);
    items += tally.items();
    while (items > ITEMS_MAX && waiting.size() > 1) {
      end = waiting.lastKey();
      items -= waiting.pollLastEntry().getValue().items();
    }
    return null;
  }

  /**
   * Whether a block that may be due was not decided, because its references changed during the
   * walk.
   */
  boolean hasChanged(ToLongFunction<BlockId> references) {
    return waiting.entrySet().stream()
        .anyMatch(
            entry ->
                entry.getValue().verdict.isDue()
                    && references.applyAsLong(new BlockId(entry.getKey()))
                        != entry.getValue().references);
  }

  /** Packing would take a chunk out of the index of deduplication. */
  static boolean isSmall(FileWalk.Target target) {
    BlockInfo block = target.block();
    return block.logicalLength() < SMALL_BYTES
        && target.references() <= SMALL_REFERENCES
        && !block.encoding().dedup()
        && !block.location().isMoved();
  }
}
