package io.distfs.mount.jnr;

import io.distfs.mount.pagecache.Beliefs;
import io.distfs.mount.pagecache.Beliefs.EntryResponse;
import io.distfs.shared.fs.Attributes;

/**
 * {@code struct fuse_entry_param} of libfuse 2.9 on 64-bit Linux.
 *
 * <pre>
 *   0 unsigned long ino   8 unsigned long generation   16 struct stat attr
 *   then double attr_timeout, double entry_timeout
 * </pre>
 *
 * The generation is always 0: a node ID never names another inode.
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
    Beliefs.Entry entry =
        beliefs.lookedUp(
            CurrentRequest.node(), null, new EntryResponse(CurrentRequest.thread()), attributes);
    Memory.putLong(address, entry.node());
    Memory.putLong(address + GENERATION, 0);
    stat.write(address + STAT, attributes);
    long end = address + STAT + stat.bytes();
    Memory.putDouble(end, entry.attributeNanos() / NANOS_PER_SECOND);
    Memory.putDouble(end + Double.BYTES, entry.entryNanos() / NANOS_PER_SECOND);
  }

  /** How long the kernel may answer by itself with attributes that come without a name. */
  double attributeSeconds(Attributes attributes) {
    return beliefs.attributeNanos(CurrentRequest.thread(), attributes) / NANOS_PER_SECOND;
  }
}
