package io.distfs.server.block.format;

import java.util.BitSet;
import java.util.List;

/**
 * The blocks of one file: what a start needs of its slot table. Immutable.
 *
 * @param entries ascending by unit, none overlapping
 */
public record BlockList(List<Entry> entries) {
  /** A block, its first unit, and its length in bytes. */
  public record Entry(long block, int unit, int length) {}

  /** The blocks of these slots. */
  public static BlockList of(List<SlotHeader> slots) {
    return new BlockList(
        slots.stream().map(slot -> new Entry(slot.block(), slot.unit(), slot.length())).toList());
  }

  /** A bit for each unit that the blocks occupy. */
  public BitSet units(Geometry geometry) {
    BitSet units = new BitSet(geometry.unitCount());
    entries.forEach(
        entry -> units.set(entry.unit(), entry.unit() + geometry.units(entry.length())));
    return units;
  }
}
