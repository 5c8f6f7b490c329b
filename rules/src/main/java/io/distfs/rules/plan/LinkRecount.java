package io.distfs.rules.plan;

import io.distfs.rules.apply.TrashedLinks;
import io.distfs.rules.row.Keys;
import io.distfs.rules.row.MetaReader;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.message.TrashChange;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Plans the correction of {@link TrashedLinks} after a directory has left the trash. It passes over
 * the files until a whole pass finds nothing to correct. Not thread-safe.
 */
public final class LinkRecount {
  private final Predicate<List<InodeId>> isBlocked;

  /** The counts are right as of so many departures. */
  private long correctUpTo;

  private long departuresAtStart;
  private boolean foundWrong;

  /** The next row to look at; null between two passes. */
  private byte @Nullable [] position;

  /** Leaves out the files that are blocked, until a later pass. */
  public LinkRecount(Predicate<List<InodeId>> isBlocked) {
    this.isBlocked = isBlocked;
  }

  /** Whether {@link #next} has more to read in this pass. */
  public boolean isInPass() {
    return position != null;
  }

  /** Goes on with a pass, or starts one if that is due; null if this part needs no command. */
  public @Nullable TrashChange next(MetaReader reader) {
    byte[] from = position;
    if (from == null) {
      departuresAtStart = TrashedLinks.departures(reader);
      if (departuresAtStart == correctUpTo) {
        return null;
      }
      from = TrashedLinks.key(new InodeId(0));
      foundWrong = false;
    }
    ArrivalPlan plan =
        new ArrivalPlan(
            reader,
            inodes -> {
              foundWrong = true; // it is asked only about a step that changes something
              return isBlocked.test(inodes);
            });
    position = null;
    try (MetaReader.Cursor rows = TrashedLinks.filesFrom(reader, from)) {
      while (position == null && rows.next()) {
        if (plan.isFull()) {
          position = rows.key();
        } else {
          plan.offerRecount(new InodeId(Keys.numberAt(rows.key(), 1)));
        }
      }
    }
    if (position == null && !foundWrong) {
      correctUpTo = departuresAtStart;
    }
    return plan.command();
  }
}
