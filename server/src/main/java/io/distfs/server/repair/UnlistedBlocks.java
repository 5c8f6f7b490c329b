package io.distfs.server.repair;

import io.distfs.rules.row.BlockRow;
import io.distfs.server.block.BlockStorage;
import io.distfs.shared.id.BlockId;
import io.distfs.shared.id.ServerId;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Finds the blocks of the local store that no row lists there. New blocks and earlier findings are
 * the suspects, which are looked up by ID. A walk finds all others, by merging the table and the
 * store in key order. Not thread-safe.
 */
final class UnlistedBlocks {
  private static final int SUSPECTS_MAX = ReplicaReports.BLOCKS_MAX;

  /** Of one step, so at most 65,536 rows and as many blocks. */
  private static final int PAGES_MAX = 32;

  /** After so many checks without progress, strays no longer hold up the walk. */
  private static final int FRUITLESS_CHECKS_MAX = 8;

  private static final BlockId END = new BlockId(Long.MAX_VALUE);

  private final ServerId self;
  private final BlockStorage store;
  private final Consumer<List<BlockId>> sweeper;
  private final Set<BlockId> suspects = new TreeSet<>();
  private BlockId position = END;
  private long rowsWalked;
  private int arrivals;
  private int straysLeft;
  private int fruitlessChecks;
  private boolean hasOverflowed;

  /**
   * The suspects that remain after a check.
   *
   * @param uncommitted those without a row, which may still get one
   * @param strays those whose row lists only other servers
   */
  record Found(List<BlockId> uncommitted, List<BlockId> strays) {}

  /** The sweeper gets the blocks without a row. */
  UnlistedBlocks(ServerId self, BlockStorage store, Consumer<List<BlockId>> sweeper) {
    this.self = self;
    this.store = store;
    this.sweeper = sweeper;
  }

  void takeArrivals() {
    int before = suspects.size();
    if (!store.takeArrivals(this::suspect)) {
      hasOverflowed = true;
    }
    arrivals += suspects.size() - before;
  }

  private void suspect(BlockId block) {
    if (suspects.size() < SUSPECTS_MAX) {
      suspects.add(block);
    } else {
      hasOverflowed = true;
    }
  }

  /** Whether so many blocks have arrived that a check cannot wait. */
  boolean hasManyArrivals() {
    return arrivals >= SUSPECTS_MAX / 8;
  }

  /** Whether suspects were dropped, which only another walk finds again. */
  boolean hasOverflowed() {
    return hasOverflowed;
  }

  /** Looks up the suspects, has the garbage swept, and keeps those that are still unlisted. */
  Found check(RepairSnapshot state) {
    List<BlockId> rowless = new ArrayList<>();
    List<BlockId> strays = new ArrayList<>();
    suspects.removeIf(block -> !store.contains(block));
    for (BlockId block : suspects) {
      BlockRow row = state.row(block);
      if (!isListed(row)) {
        (row == null ? rowless : strays).add(block);
      }
    }
    List<BlockId> uncommitted = sweep(rowless);
    suspects.clear();
    suspects.addAll(uncommitted);
    suspects.addAll(strays);
    arrivals = 0;
    fruitlessChecks = isCrowded() && strays.size() >= straysLeft ? fruitlessChecks + 1 : 0;
    straysLeft = strays.size();
    return new Found(uncommitted, strays);
  }

  private boolean isListed(@Nullable BlockRow row) {
    return row != null && row.info().servers().contains(self);
  }

  /** Returns those that stay. */
  private List<BlockId> sweep(List<BlockId> rowless) {
    sweeper.accept(rowless);
    return rowless.stream().filter(store::contains).toList();
  }

  void beginWalk() {
    position = TableWalk.BEGINNING;
    rowsWalked = 0;
    hasOverflowed = false;
  }

  boolean isWalking() {
    return !position.equals(END);
  }

  /**
   * Whether the walk waits for checks to clear suspects. An adopted disk has millions of strays,
   * and would otherwise take one walk for each set of them that fits.
   */
  boolean awaitsCheck() {
    return isWalking() && isCrowded() && fruitlessChecks < FRUITLESS_CHECKS_MAX;
  }

  private boolean isCrowded() {
    return suspects.size() >= SUSPECTS_MAX / 2;
  }

  long rowsWalked() {
    return rowsWalked;
  }

  /** Continues the walk. It has garbage swept at once, and makes the other findings suspects. */
  void walk(RepairSnapshot state) {
    List<BlockId> rowless = new ArrayList<>();
    BlockId reached = position;
    for (int page = 0; page < PAGES_MAX && !reached.equals(END) && !awaitsCheck(); page++) {
      reached = mergePage(state, reached, rowless::add);
    }
    sweep(rowless).forEach(this::suspect);
    position = reached;
  }

  /** Returns the ID up to which both sides are done. */
  private BlockId mergePage(RepairSnapshot state, BlockId after, Consumer<BlockId> rowless) {
    List<BlockRow> page = state.rowsAfter(after, TableWalk.PAGE);
    rowsWalked += page.size();
    BlockId last = page.size() < TableWalk.PAGE ? END : page.getLast().block();
    Map<BlockId, BlockRow> rows =
        page.stream().collect(Collectors.toMap(BlockRow::block, row -> row));
    List<BlockId> stored = store.blocksBetween(after, last, TableWalk.PAGE);
    for (BlockId block : stored) {
      BlockRow row = rows.get(block);
      if (row == null) {
        rowless.accept(block);
      } else if (!isListed(row)) {
        suspect(block);
      }
    }
    return stored.size() < TableWalk.PAGE ? last : stored.getLast();
  }
}
