package io.distfs.server.lease;

import io.distfs.shared.fs.Attributes;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.message.QueryFootprint;
import io.distfs.shared.message.Result;
import java.util.LinkedHashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The inodes that an outcome may lease; {@link QueryFootprint} has those of queries. Stateless. */
final class ToldInodes {
  private ToldInodes() {}

  /**
   * Those of an outcome: what the command touched, made or found, but for what has no name any
   * more. Nobody else will look that up.
   *
   * @param entrant what it touched, null if nothing
   */
  static Set<InodeId> of(Result result, @Nullable Entrant entrant) {
    Set<InodeId> told = new LinkedHashSet<>();
    if (entrant != null) {
      entrant.touched().forEach(wanted -> told.add(wanted.inode()));
    }
    InodeId subject = result.subject();
    if (subject != null) {
      told.add(subject);
    }
    switch (result) {
      case Result.Parts parts ->
          parts.outcomes().forEach(part -> told.addAll(of(part.result(), null)));
      case Result.Removed removed -> removeNameless(told, removed.removed());
      case Result.Renamed renamed -> removeNameless(told, renamed.replaced());
      default -> {}
    }
    return told;
  }

  private static void removeNameless(Set<InodeId> told, @Nullable Attributes attributes) {
    if (attributes != null && attributes.nlink() == 0) {
      told.remove(attributes.inode());
    }
  }
}
