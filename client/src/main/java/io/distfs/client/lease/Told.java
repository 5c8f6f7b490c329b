package io.distfs.client.lease;

import io.distfs.shared.fs.Attributes;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.message.Footprint;
import io.distfs.shared.message.Mutation;
import io.distfs.shared.message.QueryFootprint;
import io.distfs.shared.message.Result;
import java.util.HashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The inodes of which an outcome is cached; {@link QueryFootprint} has those of queries. */
final class Told {
  private Told() {}

  /** By the outcome of a command: all that it has changed, as far as that is known. */
  static Set<InodeId> by(Mutation mutation, Result result) {
    Set<InodeId> told = new HashSet<>();
    if (mutation instanceof Mutation.Together together) {
      if (result instanceof Result.Parts parts) {
        for (int i = 0; i < parts.outcomes().size(); i++) {
          told.addAll(by(together.parts().get(i).mutation(), parts.outcomes().get(i).result()));
        }
      }
      return told;
    }
    // The response to a retransmission has no attributes, so the result alone is not enough.
    Footprint footprint = Footprint.of(mutation);
    told.addAll(footprint.inodes());
    told.addAll(footprint.created());
    switch (result) {
      case Result.Node node -> add(told, node.attributes(), node.parent());
      case Result.Removed removed -> add(told, removed.removed(), removed.parent());
      case Result.Renamed renamed -> add(told, renamed.moved(), renamed.replaced());
      case Result.Changed changed -> add(told, changed.attributes(), null);
      case Result.Appended appended -> add(told, appended.attributes(), null);
      case Result.Advanced advanced -> add(told, advanced.attributes(), null);
      case Result.Parts _,
          Result.Adopted _,
          Result.None _,
          Result.SessionOpened _,
          Result.Granted _,
          Result.Collected _,
          Result.OutOfOrder _,
          Result.SessionGone _,
          Result.LockDenied _ -> {}
    }
    return told;
  }

  private static void add(Set<InodeId> told, Attributes one, @Nullable Attributes other) {
    told.add(one.inode());
    if (other != null) {
      told.add(other.inode());
    }
  }
}
