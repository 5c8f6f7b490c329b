package io.distfs.server.namespace;

import io.distfs.shared.error.Errno;
import io.distfs.shared.id.BlockId;
import io.distfs.shared.message.Mutation;
import io.distfs.shared.message.Result;

/**
 * The block IDs that compaction, or the moves between storage classes, may still use, {@code next
 * <= id < end}: a row of {@link Table#META}. IDs are used in ascending order, so a repeated or late
 * command finds its ID closed. Immutable.
 */
record RepackGrant(long next, long end) {
  private static final int VERSION = 1;

  /** The key says which of the two grants. */
  static Result open(Transition transition, byte[] key) {
    Counters counters = transition.counters();
    Refusal.when(counters.nextBlock > Long.MAX_VALUE - Mutation.GRANT_MAX, Errno.ENOSPC);
    long first = counters.nextBlock;
    counters.nextBlock += Mutation.GRANT_MAX;
    new RepackGrant(first, counters.nextBlock).store(transition, key);
    return new Result.Granted(first, Mutation.GRANT_MAX);
  }

  /** Closes an ID and all below it; ESTALE unless it was open. */
  static void use(Transition transition, byte[] key, BlockId block) {
    RepackGrant grant = read(transition.transaction(), key);
    Refusal.when(!grant.contains(block), Errno.ESTALE);
    new RepackGrant(block.value() + 1, grant.end).store(transition, key);
  }

  static RepackGrant read(MetaReader reader) {
    return read(reader, Keys.META_REPACK_GRANT);
  }

  static RepackGrant read(MetaReader reader, byte[] key) {
    byte[] value = reader.get(Table.META, key);
    return value == null ? new RepackGrant(0, 0) : decode(value);
  }

  static RepackGrant decode(byte[] value) {
    ValueReader in = new ValueReader("repack grant", VERSION, value);
    RepackGrant grant = new RepackGrant(in.i64(), in.i64());
    in.end();
    return grant;
  }

  boolean contains(BlockId block) {
    return block.value() >= next && block.value() < end;
  }

  void check(Inspection inspection) {
    if (next > end || end > inspection.counters().nextBlock) {
      inspection.problem(this + " was never granted");
    } else if (next < end) {
      inspection.each(
          Table.BLOCK,
          Keys.of(next),
          Keys.of(end),
          (key, _) ->
              inspection.problem(
                  "block "
                      + new BlockId(Keys.numberAt(key, 0))
                      + " is in the table, but compaction may reuse its ID"));
    }
  }

  private void store(Transition transition, byte[] key) {
    transition
        .transaction()
        .put(
            Table.META, key, new ValueWriter(VERSION, 2 * Long.BYTES).i64(next).i64(end).toBytes());
  }

  static RepackGrant ofMoves(MetaReader reader) {
    return read(reader, Keys.META_MOVE_GRANT);
  }
}
