package io.distfs.client.tree;

import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.fs.ByteString;
import io.distfs.shared.fs.DirectoryEntry;
import io.distfs.shared.fs.FileName;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.message.Answer;
import io.distfs.shared.message.Query;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;

/** Compares two snapshots of a directory without listing unchanged subtrees. Not thread-safe. */
public final class TreeDiff {
  /** About 30 MiB. With more, comparing everything costs little extra. */
  private static final int MARKED_MAX = 500_000;

  private final TreeAccess access;
  private final Difference top;
  private final Predicate<InodeId> hasChangeBelow;

  /** Between the roots of two snapshots; {@code before} may be the later one. */
  public TreeDiff(TreeAccess access, InodeId before, InodeId after) {
    this.access = access;
    this.top = new Difference(null, null, Node.read(access, before), Node.read(access, after));
    this.hasChangeBelow = marked(access, before, after);
  }

  private static Predicate<InodeId> marked(TreeAccess access, InodeId before, InodeId after) {
    Set<InodeId> marked = new HashSet<>();
    ByteString position = ByteString.EMPTY;
    try {
      while (marked.size() < MARKED_MAX) {
        var page =
            (Answer.Changed) access.query(new Query.ChangedDirectories(before, after, position));
        marked.addAll(page.directories());
        position = page.position();
        if (position.length() == 0) {
          return marked::contains;
        }
      }
    } catch (FsException e) {
      if (e.errno() != Errno.E2BIG) {
        throw e;
      }
    }
    return _ -> true;
  }

  /**
   * Visits what differs, sorted by path: an added directory with its contents, a removed one
   * without.
   */
  public void forEach(Consumer<Difference> visitor) {
    ArrayDeque<Difference> open = new ArrayDeque<>(List.of(top));
    while (!open.isEmpty()) {
      Difference next = open.pop();
      if (next.isChanged()) {
        visitor.accept(next);
      }
      if (next.after != null && next.after.isDirectory()) {
        children(next).reversed().forEach(open::push);
      }
    }
  }

  Difference top() {
    return top;
  }

  /**
   * The entries that differ or have a difference below them, sorted. An unchanged entry has the
   * same cookie in both listings, so merging by cookie keeps only the others in memory.
   */
  List<Difference> children(Difference directory) {
    if (!matters(directory)) {
      return List.of();
    }
    Entries left = new Entries(access, directory.before);
    Entries right = new Entries(access, directory.after);
    Map<FileName, Difference> found = new HashMap<>();
    while (left.hasNext() || right.hasNext()) {
      boolean isLeft = left.nextCookie() <= right.nextCookie();
      DirectoryEntry entry = isLeft ? left.next() : right.next();
      Difference half = found.remove(entry.name());
      Node other = half == null ? null : isLeft ? half.after : half.before;
      Node node = Node.of(entry);
      Difference child =
          new Difference(directory, entry.name(), isLeft ? node : other, isLeft ? other : node);
      if (matters(child)) {
        found.put(entry.name(), child);
      }
    }
    return found.values().stream()
        .sorted(Comparator.comparing(Difference::sortKey, Arrays::compareUnsigned))
        .toList();
  }

  private boolean matters(Difference entry) {
    return entry.isChanged()
        || (entry.before != null
            && entry.before.isDirectory()
            && hasChangeBelow.test(entry.before.live()));
  }
}
