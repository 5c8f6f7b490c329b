package io.distfs.client.vfs;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.distfs.client.clock.ClientClock;
import io.distfs.client.namespace.Resolver;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.fs.Attributes;
import io.distfs.shared.fs.DirectoryEntry;
import io.distfs.shared.fs.FileType;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.message.Answer;
import io.distfs.shared.message.Query;
import io.distfs.shared.runtime.Scheduler;
import java.lang.ref.SoftReference;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * An open directory: gives out entries in the order of their cookies, fetched in pages.
 * Thread-safe. The pages fetched last are kept, since the kernel reads them in parts and programs
 * seek back. They are believed no longer than names and attributes are elsewhere, for the kernel
 * takes an entry as it takes the answer to a lookup: an old page would bring back removed names and
 * old permissions. What is left of it is then fetched anew, as all is after a rewind.
 *
 * <p>New names get cookies behind all others, so a reader that renames what it is given could
 * follow its own new names for ever. A pass that takes many pages therefore ends where the
 * directory ended when it became long, and a short one where its only page did: POSIX leaves open
 * whether names that come meanwhile are seen.
 */
final class DirectoryStream implements Vfs.OpenDirectory {
  private static final byte[] DOT = ".".getBytes(StandardCharsets.US_ASCII);
  private static final byte[] DOT_DOT = "..".getBytes(StandardCharsets.US_ASCII);
  private static final long DOT_COOKIE = 1;
  private static final long DOT_DOT_COOKIE = 2;

  /** Pages kept: with the greatest ones some 16,000 entries of 300 bytes. */
  private static final int PAGES_KEPT_MAX = 16;

  /**
   * Entries of a pass's first page, of the page after a first seek, and how much each next one
   * grows, which one seek after the other asks for too.
   */
  private static final int ENTRIES_FIRST = 256;

  private static final int ENTRIES_AFTER_SEEK = 64;
  private static final int GROWTH = 4;

  /** Pages of a pass before its end is looked for: the search is for nothing in most folders. */
  private static final int PAGES_BEFORE_END = 4;

  private static final long END_UNKNOWN = Long.MAX_VALUE;

  private final InodeId inode;
  private final Resolver resolver;
  private final ClientClock clock;
  private final UnaryOperator<Attributes> merge;
  private final ReentrantLock lock = Scheduler.current().newLock();

  /** Given up where memory is short: anybody may open folders by the thousand and keep them so. */
  @GuardedBy("lock")
  private SoftReference<List<Page>> kept = new SoftReference<>(null);

  /** Of the latest reader. Any page serves any reader; the wrong kind costs requests. */
  private volatile boolean needsAttributes;

  /**
   * A part of a pass.
   *
   * @param number of the page within its pass, from 1; seeks do not count
   * @param sought whether a seek led to it
   * @param end the cookie up to which it has all there is
   * @param lastCookie where the pass ends
   */
  private record Page(
      Question question,
      Answer.Listing listing,
      int number,
      boolean sought,
      long end,
      long lastCookie) {
    /** Whether entries behind that cookie are here. */
    boolean reaches(long cookie) {
      return cookie >= question.after && cookie < end;
    }

    /** Whether the pass ends with it. */
    boolean isLast() {
      return end >= lastCookie;
    }
  }

  /**
   * How a page was asked for.
   *
   * @param entries it had room for
   * @param stamp of the directory's names before
   */
  private record Question(long after, int entries, int stamp, long askedNanos) {}

  DirectoryStream(
      InodeId inode, Resolver resolver, ClientClock clock, UnaryOperator<Attributes> merge) {
    this.inode = inode;
    this.resolver = resolver;
    this.clock = clock;
    this.merge = merge;
  }

  @Override
  public InodeId inode() {
    return inode;
  }

  /**
   * Gives entries behind the cookie to the sink until it refuses one or none are left.
   *
   * @param names takes entries without their attributes; null if the caller needs them all
   */
  void read(long cookie, Vfs.EntrySink sink, Vfs.@Nullable NameSink names) {
    long begunNanos = clock.nanos();
    long at = cookie;
    needsAttributes = names == null;
    Page page = cookie == 0 ? fetched(0) : page(cookie);
    if (at < DOT_COOKIE) {
      if (!sink.accept(DOT, DOT_COOKIE, page.listing.directory())) {
        return;
      }
      at = DOT_COOKIE;
    }
    if (at < DOT_DOT_COOKIE) {
      InodeId parent = page.listing.parent();
      Attributes above =
          parent.equals(inode) ? page.listing.directory() : resolver.getAttributes(parent);
      if (!sink.accept(DOT_DOT, DOT_DOT_COOKIE, above)) {
        return;
      }
      at = DOT_DOT_COOKIE;
    }
    readNames(page, at, begunNanos, sink, names);
  }

  private void readNames(
      Page first, long cookie, long begunNanos, Vfs.EntrySink sink, Vfs.@Nullable NameSink names) {
    Page page = first;
    long at = cookie;
    while (true) {
      boolean believed = true;
      for (DirectoryEntry entry : page.listing.entries()) {
        if (entry.cookie() <= at || entry.cookie() > page.lastCookie) {
          continue;
        }
        if (names != null) {
          if (!offer(entry, sink, names)) {
            return;
          }
          at = entry.cookie();
          continue;
        }
        boolean isNew = page.question.askedNanos - begunNanos >= 0;
        Attributes attributes = attributes(entry, isNew);
        if (attributes == null) {
          believed = false;
          break;
        }
        if (!sink.accept(entry.name().bytes(), entry.cookie(), merge.apply(attributes))) {
          return;
        }
        at = entry.cookie();
      }
      if (believed && page.isLast()) {
        return;
      }
      Page next = believed ? keptFor(at) : null;
      page = next == null ? fetched(at) : next;
    }
  }

  /** Attributes go along only as a lookup would return them: the kernel takes them as one. */
  private boolean offer(DirectoryEntry entry, Vfs.EntrySink sink, Vfs.NameSink names) {
    boolean isFile = entry.type() != FileType.DIRECTORY;
    Attributes known =
        (isFile && !resolver.listings().passesAttributes())
            ? null
            : resolver.cache().target(inode, entry.name());
    boolean isTaken =
        (known != null && known.inode().equals(entry.inode()))
            ? sink.accept(entry.name().bytes(), entry.cookie(), merge.apply(known))
            : names.accept(entry.name().bytes(), entry.cookie(), entry.inode(), entry.type());
    if (isTaken && isFile) {
      resolver.listings().listed();
    }
    return isTaken;
  }

  /** The directory's attributes as they came with the page fetched last, null before that. */
  @Nullable Attributes listed() {
    Page last = last();
    return last == null ? null : last.listing.directory();
  }

  /**
   * The newest attributes known of an entry. Null where those it came with are in doubt by now; of
   * a new page they never are.
   */
  private @Nullable Attributes attributes(DirectoryEntry entry, boolean isNew) {
    Attributes known = resolver.cache().known(entry.inode());
    Attributes listed = entry.attributes();
    if (listed == null) {
      return known != null ? known : resolver.getAttributes(entry.inode());
    }
    if (known == null) {
      return isNew ? listed : null;
    }
    return known.version() > listed.version() ? known : listed;
  }

  /** A page kept that has what follows the cookie and may be believed, else a new one. */
  private Page page(long cookie) {
    Page page = keptFor(cookie);
    Page last = last();
    if (page == null && last != null && cookie == last.lastCookie) {
      page = last;
    }
    return page == null ? fetched(cookie) : page;
  }

  private @Nullable Page keptFor(long cookie) {
    for (Page page : kept()) {
      Question question = page.question;
      if (page.reaches(cookie)
          && resolver.cache().isCurrent(inode, question.stamp, question.askedNanos)) {
        return page;
      }
    }
    return null;
  }

  /** The newest page first. */
  private List<Page> kept() {
    lock.lock();
    try {
      List<Page> pages = kept.get();
      return pages == null ? List.of() : pages;
    } finally {
      lock.unlock();
    }
  }

  private @Nullable Page last() {
    List<Page> pages = kept();
    return pages.isEmpty() ? null : pages.getFirst();
  }

  private Page fetched(long cookie) {
    Page last = last();
    boolean samePass = cookie > 0 && last != null && cookie <= last.lastCookie;
    Page fetched = fetch(cookie, samePass ? last : null);
    Stream<Page> before = samePass ? kept().stream().limit(PAGES_KEPT_MAX - 1) : Stream.empty();
    List<Page> pages = Stream.concat(Stream.of(fetched), before).toList();
    lock.lock();
    try {
      kept = new SoftReference<>(pages);
    } finally {
      lock.unlock();
    }
    return fetched;
  }

  private Page fetch(long cookie, @Nullable Page before) {
    int number = before == null ? 1 : before.number;
    boolean sought = false;
    int entries = cookie <= DOT_DOT_COOKIE ? ENTRIES_FIRST : ENTRIES_AFTER_SEEK;
    if (before != null && cookie == before.end) {
      number++;
      // Who reads on gets more at a time; who seeks may want just one.
      entries = Math.min(before.question.entries * GROWTH, Query.PAGE_MAX);
    } else if (before != null) {
      number += before.reaches(cookie) ? 1 : 0; // the rest of it anew, and maybe soon again
      // Who changes what is listed wants little of it.
      sought = before.question.stamp == resolver.cache().stamp(inode);
      if (sought && before.sought) {
        entries = Math.min(before.question.entries * GROWTH, Query.PAGE_MAX);
      }
    }
    long lastCookie = before == null ? END_UNKNOWN : before.lastCookie;
    if (lastCookie == END_UNKNOWN && number >= PAGES_BEFORE_END) {
      lastCookie = LastCookie.search(cookie, after -> resolver.hasEntryAfter(inode, after));
    }
    Question question = new Question(cookie, entries, resolver.cache().stamp(inode), clock.nanos());
    Answer.Listing listing =
        needsAttributes
            ? resolver.list(inode, cookie, entries)
            : resolver.listNames(inode, cookie, entries);
    List<DirectoryEntry> listed = List.copyOf(listing.entries());
    if (!listing.end() && listed.isEmpty()) {
      throw new FsException(Errno.EPROTO, "empty page of inode " + inode + " that is not the last");
    }

    long end = listed.isEmpty() ? Math.max(cookie, DOT_DOT_COOKIE) : listed.getLast().cookie();
    return new Page(
        question,
        listing,
        number,
        sought,
        end,
        listing.end() ? Math.min(end, lastCookie) : lastCookie);
  }
}
