package io.distfs.client.rescue;

import io.distfs.client.content.Ranges;
import io.distfs.client.meta.MetaSession;
import io.distfs.shared.error.Reasons;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.json.JsonFile;
import io.distfs.shared.json.JsonText;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Saved content that waits for free space, oldest first, and how far each has been delivered. Each
 * entry is also recorded beside its bytes, for the mount's next daemon. The records need no fsync,
 * since no mount outlives its machine. Thread-safe, with one thread that delivers.
 */
public final class DeliveryQueue {
  private static final Logger LOG = LoggerFactory.getLogger(DeliveryQueue.class);

  /** Further files are only saved. A write buffer of 1 GiB holds as many that need a block. */
  private static final int ENTRIES_MAX = 16_384;

  /** No saved file has a plus sign in its name. */
  private static final String SUFFIX = "+pending";

  private final NavigableMap<Long, SavedContent> entries = new ConcurrentSkipListMap<>();
  private final Map<Long, Long> deliveredTo = new ConcurrentHashMap<>();
  private final Map<Target, Integer> stepsDone = new ConcurrentHashMap<>();
  private final AtomicLong lastNumber = new AtomicLong();

  /** The bytes of one file may have been saved in several parts. */
  private record Target(InodeId inode, SavedContent.Base base) {
    static Target of(SavedContent saved) {
      return new Target(saved.inode(), saved.base());
    }
  }

  /** Content and its position in the queue. */
  public record Entry(long number, SavedContent saved) {}

  /** The record of an entry. */
  record Pending(
      UUID session,
      long number,
      long inode,
      String path,
      long version,
      int steps,
      long deliveredTo,
      List<Ranges.Range> ranges) {}

  DeliveryQueue() {}

  void offer(SavedContent saved) {
    if (entries.size() < ENTRIES_MAX) {
      Entry entry = new Entry(lastNumber.incrementAndGet(), saved);
      write(entry);
      entries.put(entry.number, saved);
      LOG.warn("{} will be completed when there is space, unless it changes first", saved.path());
    }
  }

  public boolean isEmpty() {
    return entries.isEmpty();
  }

  /** Oldest first. */
  public Stream<Entry> entries() {
    return entries.entrySet().stream().map(each -> new Entry(each.getKey(), each.getValue()));
  }

  /** The offset below which the entry's bytes are delivered. */
  public long deliveredTo(Entry entry) {
    return deliveredTo.getOrDefault(entry.number, 0L);
  }

  /** What the next step belongs on top of. */
  public SavedContent.Base base(Entry entry) {
    SavedContent.Base first = entry.saved.base();
    return new SavedContent.Base(first.session(), first.version() + steps(entry));
  }

  private int steps(Entry entry) {
    return stepsDone.getOrDefault(Target.of(entry.saved), 0);
  }

  /** One command has delivered the bytes below that offset. */
  public void advance(Entry entry, long offset) {
    stepsDone.merge(Target.of(entry.saved), 1, Integer::sum);
    deliveredTo.put(entry.number, offset);
    write(entry);
  }

  /** It is delivered, or never will be. The next part of its file takes over the count of steps. */
  public void remove(Entry entry) {
    Target target = Target.of(entry.saved);
    entries.remove(entry.number);
    deliveredTo.remove(entry.number);
    entries()
        .filter(other -> Target.of(other.saved).equals(target))
        .findFirst()
        .ifPresentOrElse(this::write, () -> stepsDone.remove(target));
    try {
      Files.deleteIfExists(recordOf(entry));
    } catch (IOException e) {
      LOG.warn("cannot delete {}: {}", recordOf(entry), Reasons.of(e));
    }
  }

  private static Path recordOf(Entry entry) {
    return Path.of(entry.saved.copy() + SUFFIX);
  }

  /** An outdated record has an outdated version, so it delivers nothing. */
  private void write(Entry entry) {
    SavedContent saved = entry.saved;
    var pending =
        new Pending(
            saved.base().session().nonce(),
            entry.number,
            saved.inode().value(),
            saved.path(),
            saved.base().version(),
            steps(entry),
            deliveredTo(entry),
            saved.ranges());
    try {
      Path draft = Files.writeString(Path.of(recordOf(entry) + ".new"), JsonText.of(pending));
      Files.move(draft, recordOf(entry), StandardCopyOption.ATOMIC_MOVE);
    } catch (IOException e) {
      LOG.warn("a new daemon would not complete {}: {}", saved.path(), Reasons.of(e));
    }
  }

  /**
   * Continues with the session's records in a directory of saved files.
   *
   * @param lost inodes with changes that died with the predecessor. Their versions were only
   *     predicted, and may come to mean another client's content
   */
  void inherit(Path directory, MetaSession session, Set<InodeId> lost) throws IOException {
    try (DirectoryStream<Path> records = Files.newDirectoryStream(directory, "*" + SUFFIX)) {
      for (Path file : records) {
        Pending pending = JsonFile.read(file, Pending.class);
        if (!pending.session.equals(session.nonce())) {
          return;
        }
        String name = file.toString();
        var saved =
            new SavedContent(
                new InodeId(pending.inode),
                pending.path,
                new SavedContent.Base(session, pending.version),
                Path.of(name.substring(0, name.length() - SUFFIX.length())),
                pending.ranges);
        if (lost.contains(saved.inode())) {
          LOG.error(
              "cannot complete {}: it has lost changes; restore it from {}",
              saved.path(),
              saved.copy());
          Files.delete(file);
        } else {
          lastNumber.accumulateAndGet(pending.number, Math::max);
          stepsDone.merge(Target.of(saved), pending.steps, Math::max);
          deliveredTo.put(pending.number, pending.deliveredTo);
          entries.put(pending.number, saved);
        }
      }
    }
  }
}
