package io.distfs.rules.row;

import io.distfs.shared.id.InodeId;
import java.util.Objects;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Walks over the directory entries that an inode has, or had and a snapshot may still show: the
 * primary one, and then the first of each {@linkplain LinkGroups group}. Confined to one thread.
 */
public final class SnapshotLinks {
  private final MetaReader reader;
  private final InodeId inode;
  private final long oldest;
  private final LinkGroups groups;
  private @Nullable Inode beforePrimary;

  /** The groups with at least this {@code last} are part of the walk. */
  private long reached;

  /** A directory entry that snapshots {@code birth} to {@code last} of its directory show. */
  public record Link(InodeId directory, long cookie, long birth, long last) {}

  /**
   * @param live null if the inode exists only in snapshots
   * @param oldest leaves out the entries that only snapshots before this one show
   */
  public SnapshotLinks(MetaReader reader, InodeId inode, @Nullable Inode live, long oldest) {
    this.reader = reader;
    this.inode = inode;
    this.oldest = oldest;
    this.reached = oldest;
    this.groups = LinkGroups.between(reader, Keys.of(inode.value(), oldest), Keys.after(inode));
    this.beforePrimary = live;
  }

  /** Null at the end. */
  public @Nullable Link next() {
    Inode live = beforePrimary;
    beforePrimary = null;
    if (live != null && live.parentCookie != 0) {
      return present(new InodeId(live.parent), live.parentCookie);
    }
    byte[] key = groups.next();
    return key == null ? null : link(key);
  }

  /**
   * As {@link #next}, and then the entries before {@code oldest}, newest first. A file can have a
   * former entry for each snapshot, and each costs a climb unless a newer one has outdated it.
   *
   * @param floor leaves out those whose {@code last} is no greater
   */
  @Nullable Link nextAbove(long floor) {
    Link link = next();
    long last = link == null ? greatestLast(floor, reached) : floor;
    if (last == floor) {
      return link;
    }
    reached = last;
    groups.then(Keys.of(inode.value(), last), Keys.of(inode.value(), last + 1));
    return next();
  }

  /** Between two bounds, exclusive, or else the lower. By bisection, since scans only ascend. */
  private long greatestLast(long above, long below) {
    long found = above;
    long end = below;
    for (long from = found + 1; found + 1 < end; from = found + (end - found) / 2) {
      byte[] key =
          reader.firstKey(Table.LINK, Keys.of(inode.value(), from), Keys.of(inode.value(), end));
      if (key == null) {
        end = from;
      } else {
        found = Links.last(key);
      }
    }
    return found;
  }

  /**
   * An entry that the snapshot {@code oldest} shows, or null. Ends the walk.
   *
   * @param likely the entries in this directory, or else in the next one, are tried first
   * @param isInside whether the snapshot contains a directory
   */
  public @Nullable Link find(InodeId likely, Predicate<InodeId> isInside) {
    Link found = null;
    byte[] key = firstFrom(oldest, likely);
    while (key != null && found == null) {
      long last = Links.last(key);
      if (Links.directory(key).value() < likely.value()) {
        key = firstFrom(last, likely);
      } else {
        found = isInside.test(Links.directory(key)) ? shown(link(key), oldest) : null;
        key = found != null || last == Links.PRESENT ? null : firstFrom(last + 1, likely);
      }
    }
    for (Link first; found == null && (first = next()) != null; ) {
      found = isInside.test(first.directory) ? shown(first, oldest) : null;
    }
    return found;
  }

  private byte @Nullable [] firstFrom(long last, InodeId directory) {
    return reader.firstKey(Table.LINK, Links.key(inode, last, directory, 0), Keys.after(inode));
  }

  /**
   * An entry of the group that a snapshot shows, or null.
   *
   * @param snapshot at most {@link Link#last}. If it lacks the directory, null may be returned
   */
  public @Nullable Link shown(Link first, long snapshot) {
    if (first.birth <= snapshot) {
      return first;
    }
    // Births rise with cookies, but for entries that a rename has replaced: those keep the cookie.
    Inode directory = hasSeveral(first) ? version(first.directory, snapshot) : null;
    if (directory == null
        || directory.nextCookie <= first.cookie
        || version(inode, snapshot) == null) {
      return null;
    }
    try (MetaReader.Cursor rows =
        reader.scan(Table.LINK, key(first, first.cookie + 1), key(first, directory.nextCookie))) {
      while (rows.next()) {
        Link link = link(rows.key());
        if (link.birth <= snapshot) {
          return link;
        }
      }
    }
    return null;
  }

  /** Whether more entries follow in the group, which is never so for a directory. */
  boolean hasSeveral(Link first) {
    return reader.firstKey(Table.LINK, key(first, first.cookie + 1), key(first, Long.MAX_VALUE))
        != null;
  }

  private byte[] key(Link first, long cookie) {
    return Links.key(inode, first.last, first.directory, cookie);
  }

  /** A snapshot that contains an inode has a version of it. */
  private @Nullable Inode version(InodeId id, long snapshot) {
    byte[] value = VersionCursor.get(reader, snapshot, Table.INODE, Keys.of(id));
    return value == null ? null : InodeCodec.decode(id, value);
  }

  private Link link(byte[] key) {
    if (Links.last(key) == Links.PRESENT) {
      return present(Links.directory(key), Links.cookie(key));
    }
    long birth = NumberCodec.decode(Objects.requireNonNull(reader.get(Table.LINK, key)));
    return new Link(Links.directory(key), Links.cookie(key), birth, Links.last(key));
  }

  private Link present(InodeId directory, long cookie) {
    byte[] entry = reader.get(Table.COOKIE, Keys.cookie(directory, cookie));
    if (entry == null) {
      throw new CorruptStateException(
          "a link references cookie "
              + cookie
              + " of directory "
              + directory
              + ", which does not exist");
    }
    return new Link(directory, cookie, Birth.of(entry), Links.PRESENT);
  }
}
