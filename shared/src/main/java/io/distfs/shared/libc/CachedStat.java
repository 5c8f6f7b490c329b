package io.distfs.shared.libc;

import static io.distfs.shared.libc.OpenFlags.AT_FDCWD;
import static io.distfs.shared.libc.OpenFlags.AT_STATX_DONT_SYNC;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.file.Path;
import java.util.OptionalLong;

/** statx(2) from the kernel's cache, which responds while a FUSE daemon hangs. Stateless. */
public final class CachedStat {
  private static final int STATX_INO = 0x100;
  static final int STATX_BYTES = 256;
  private static final int INO_OFFSET = 32;

  private CachedStat() {}

  /** The st_ino of a mount point; empty if the kernel has none yet, or refuses this user. */
  public static OptionalLong inodeNumber(Path point) {
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment result = arena.allocate(STATX_BYTES, Long.BYTES);
      long status = LibC.STATX.tryCall(AT_FDCWD, point, AT_STATX_DONT_SYNC, STATX_INO, result);
      long number = result.get(ValueLayout.JAVA_LONG, INO_OFFSET);
      return status == 0 && number != 0 ? OptionalLong.of(number) : OptionalLong.empty();
    }
  }
}
