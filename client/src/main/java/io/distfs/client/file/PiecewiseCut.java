package io.distfs.client.file;

import io.distfs.client.meta.MetadataClient;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.fs.AttributeChange;
import io.distfs.shared.fs.Credentials;
import io.distfs.shared.fs.Segment;
import io.distfs.shared.fs.Timestamp;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.message.Answer;
import io.distfs.shared.message.Mutation;
import io.distfs.shared.message.Query;
import io.distfs.shared.message.Result;
import java.util.List;
import java.util.function.Function;

/**
 * What servers below feature level 17 refuse to cut with one command (E2BIG), because the file lies
 * there in too many pieces, in steps they take. Thread-safe; blocks its caller.
 */
final class PiecewiseCut {
  private static final int CLEAR = Mutation.Allocate.PUNCH_HOLE | Mutation.Allocate.KEEP_SIZE;

  private final MetadataClient metadata;

  PiecewiseCut(MetadataClient metadata) {
    this.metadata = metadata;
  }

  /**
   * Truncates a file from its end, a step after the other: at any moment, and after a crash, it is
   * a beginning of what it was. A step halves where it was too much, and doubles where not.
   */
  void shorten(InodeId inode, long size, Credentials who) {
    long end = sizeOf(inode);
    long step = Math.max(1, (end - size) / 2);
    while (end > size) {
      long next = Math.max(size, end - step);
      try {
        Result _ =
            metadata.mutate(new Mutation.SetAttributes(inode, AttributeChange.ofSize(next), who));
        end = next;
        step = Math.min(step, Long.MAX_VALUE / 2) * 2;
      } catch (FsException e) {
        if (e.errno() != Errno.E2BIG || step == 1) {
          throw e;
        }
        step /= 2;
      }
    }
  }

  /**
   * Makes holes where segments are about to be written. Only for what cannot be replaced at once: a
   * crash in between leaves neither the old bytes nor the new.
   *
   * @param send carries a step out in the session that writes afterwards: one that is over must not
   *     have cleared anything
   */
  static void clear(
      InodeId inode, List<Segment> segments, Timestamp mtime, Function<Mutation, Result> send) {
    for (Segment segment : segments) {
      long at = segment.offset();
      while (at < segment.end()) {
        Mutation step = new Mutation.Allocate(inode, CLEAR, at, segment.end() - at, 0, mtime);
        if (!(send.apply(step) instanceof Result.Advanced advanced) || advanced.done() <= 0) {
          throw new FsException(Errno.EPROTO, "unexpected result of a punched hole");
        }
        at += advanced.done();
      }
    }
  }

  private long sizeOf(InodeId inode) {
    if (metadata.query(new Query.GetAttributes(inode)) instanceof Answer.Node node) {
      return node.attributes().size();
    }
    throw new FsException(Errno.EPROTO, "unexpected response about attributes");
  }
}
