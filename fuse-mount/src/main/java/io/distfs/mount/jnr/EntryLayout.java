package io.distfs.mount.jnr;

import io.distfs.mount.adapter.Beliefs;
import io.distfs.shared.fs.Attributes;

/**
 * {@code struct fuse_entry_param} of libfuse 2.9 on 64-bit Linux.
 *
 * <pre>
 *   0 unsigned long ino   8 unsigned long generation   16 struct stat attr
 *   then double attr_timeout, double entry_timeout
 * </pre>
 *
 * The node number is the inode id and the generation always 0: ids are never reused.
 */
final class EntryLayout {
  private static final long GENERATION = 8;
  private static final long STAT = 16;
  private static final double NANOS_PER_SECOND = 1e9;

  private final StatLayout stat;
  private final Beliefs beliefs;

  EntryLayout(StatLayout stat, Beliefs beliefs) {
    this.stat = stat;
    this.beliefs = beliefs;
  }

  long bytes() {
    return STAT + stat.bytes() + 2 * Double.BYTES;
  }

  void write(long address, Attributes attributes) {
    Memory.putLong(address, attributes.inode().value());
    Memory.putLong(address + GENERATION, 0);
    stat.write(address + STAT, attributes);
    long end = address + STAT + stat.bytes();
    boolean isNamed = beliefs.isNamed(attributes.type(), false);
    long believed = beliefs.nanosWithName(attributes, isNamed);
    Memory.putDouble(end, beliefs.attributeNanos(believed) / NANOS_PER_SECOND);
    Memory.putDouble(
        end + Double.BYTES, isNamed ? beliefs.entryNanos(believed) / NANOS_PER_SECOND : 0);
  }

  /** How long the kernel may answer by itself with attributes that come without a name. */
  double attributeSeconds(Attributes attributes) {
    return beliefs.attributeNanos(attributes) / NANOS_PER_SECOND;
  }
}
