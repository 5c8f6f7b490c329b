package io.distfs.integration.fuzz;

import static io.distfs.integration.syscall.Flags.S_IFDIR;
import static io.distfs.integration.syscall.Flags.S_IFREG;

import io.distfs.integration.syscall.Attributes;
import io.distfs.integration.syscall.Listing;
import io.distfs.integration.syscall.Stat;
import io.distfs.shared.setting.Quota;
import java.util.HashMap;
import java.util.Map;

/** The usage of a tree by {@code stat}, which rounds each file's bytes up to a sector. */
record Recount(long files, long bytesMin, long bytesMax) {
  private static final int SECTOR_BYTES = 512;

  static Recount of(String directory) {
    Map<Long, Long> bytesByInode = new HashMap<>();
    add(directory, bytesByInode);
    return new Recount(
        bytesByInode.size(),
        bytesByInode.values().stream().mapToLong(n -> Math.max(0, n - SECTOR_BYTES + 1)).sum(),
        bytesByInode.values().stream().mapToLong(n -> n).sum());
  }

  private static void add(String directory, Map<Long, Long> bytesByInode) {
    for (String name : Listing.list(directory)) {
      Stat stat = Attributes.lstat(directory + "/" + name);
      bytesByInode.put(stat.ino(), stat.type() == S_IFREG ? stat.blocks() * SECTOR_BYTES : 0);
      if (stat.type() == S_IFDIR) {
        add(directory + "/" + name, bytesByInode);
      }
    }
  }

  boolean allows(Quota usage) {
    return usage.files() == files && bytesMin <= usage.bytes() && usage.bytes() <= bytesMax;
  }
}
