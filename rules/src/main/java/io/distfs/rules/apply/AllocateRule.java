package io.distfs.rules.apply;

import io.distfs.rules.row.Inode;
import io.distfs.rules.row.Level;
import io.distfs.rules.row.Refusal;
import io.distfs.shared.error.Errno;
import io.distfs.shared.message.Mutation;
import io.distfs.shared.message.Result;

/**
 * fallocate(2). Reserves a bounded number of segments at a time, but clears a whole range at once.
 * Stateless.
 */
final class AllocateRule {
  private AllocateRule() {}

  static Result allocate(Transition transition, Mutation.Allocate wish) {
    check(wish);
    Inode inode = ContentRule.regular(transition, wish.inode());
    boolean clears =
        (wish.mode() & (Mutation.Allocate.PUNCH_HOLE | Mutation.Allocate.ZERO_RANGE)) != 0;
    long length = wish.length();
    // The space of a deferred cut is freed later, so without spare space each step frees the next.
    boolean hasSpace =
        (wish.mode() & Mutation.Allocate.PUNCH_HOLE) != 0
            || length <= wish.spareBytes() - transition.counters().reservedBytes;
    if (!clears || !hasSpace || transition.level() < Level.SAFE_DEFAULTS) {
      length = Contents.bounded(transition, inode, wish.offset(), length);
      length = Reservations.bounded(transition, inode, wish.offset(), length);
    }
    long end = wish.offset() + length;
    long before = transition.counters().reservedBytes;
    if (clears) {
      Contents.cut(transition, inode, wish.offset(), end);
    }
    if ((wish.mode() & Mutation.Allocate.PUNCH_HOLE) == 0) {
      // What the cut above set free is not free space yet, but it is on its way.
      long spare = wish.spareBytes() + transition.freedBytes();
      // The sum of all reservations is to stay a number.
      Refusal.when(length > Long.MAX_VALUE - transition.counters().reservedBytes, Errno.ENOSPC);
      Reservations.reserve(transition, inode, wish.offset(), end);
      long reserved = transition.counters().reservedBytes;
      Refusal.when(reserved > before && reserved > spare, Errno.ENOSPC);
    }
    if ((wish.mode() & Mutation.Allocate.KEEP_SIZE) == 0) {
      inode.size = Math.max(inode.size, end);
    }
    inode.mtime = wish.mtime();
    inode.ctime = transition.now();
    Contents.changed(transition, inode);
    return new Result.Advanced(inode.attributes(), length);
  }

  private static void check(Mutation.Allocate wish) {
    boolean known =
        switch (wish.mode() & ~Mutation.Allocate.KEEP_SIZE) {
          case 0, Mutation.Allocate.ZERO_RANGE -> true;
          case Mutation.Allocate.PUNCH_HOLE -> (wish.mode() & Mutation.Allocate.KEEP_SIZE) != 0;
          default -> false;
        };
    Refusal.when(!known, Errno.EINVAL);
    Refusal.when(wish.offset() < 0 || wish.length() <= 0, Errno.EINVAL);
    Refusal.when(wish.offset() > Long.MAX_VALUE - wish.length(), Errno.EFBIG);
  }
}
