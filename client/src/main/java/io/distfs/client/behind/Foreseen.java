package io.distfs.client.behind;

import io.distfs.shared.fs.Attributes;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.message.Footprint;
import io.distfs.shared.message.Mutation;
import java.util.ArrayList;
import java.util.List;

/**
 * A change that the servers cannot but carry out, and what becomes of it. Immutable.
 *
 * @param after all inodes that it touches; first the one that it is about
 * @param sinceNanos when it was acknowledged
 */
public record Foreseen(Mutation mutation, List<Attributes> after, long sinceNanos) {
  /** What a change takes of the heap until it is committed, about; its command is shorter. */
  private static final int OWN_BYTES = 1024;

  private static final int OWN_WIRE_BYTES = 100;

  /** The inode that it is about, after it. */
  public Attributes subject() {
    return after.getFirst();
  }

  List<InodeId> inodes() {
    List<InodeId> inodes = new ArrayList<>(after.size());
    after.forEach(one -> inodes.add(one.inode()));
    return inodes;
  }

  int bytes() {
    return OWN_BYTES + Footprint.of(mutation).cost().payloadBytes();
  }

  /** About how much of {@link #bytes} is sent. */
  static int wireBytes(int bytes) {
    return bytes - OWN_BYTES + OWN_WIRE_BYTES;
  }
}
