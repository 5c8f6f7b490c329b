package io.distfs.shared.store;

import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * What the cluster knows of a backup beside its {@link BackupRecord}, from feature level 16.
 * Immutable.
 *
 * @param checkedSeconds when it was last found intact or damaged; 0 if never
 * @param abandonedSeconds when the removal of its directory ended the schedule; otherwise 0
 */
public record BackupNote(BackupId id, Set<Fact> facts, long checkedSeconds, long abandonedSeconds) {
  /** The bits are part of rows and messages. */
  public enum Fact {
    /** A schedule has begun it, and may delete it. */
    SCHEDULED(1),
    /** Its last head was written. */
    FINISHED(2),
    /** It lacks files that could not be read. */
    PARTIAL(4),
    /** The last check found that not all of it can be restored. */
    DAMAGED(8),
    /** Its schedule has begun to delete it. */
    EXPIRED(16);

    private final int bit;

    Fact(int bit) {
      this.bit = bit;
    }
  }

  /** What can be noted. The tags are part of the log. */
  public enum Event {
    SCHEDULED(1),
    COMPLETED(2),
    FINISHED_IN_PART(3),
    FOUND_INTACT(4),
    FOUND_DAMAGED(5),
    EXPIRED(6);

    private final int tag;

    Event(int tag) {
      this.tag = tag;
    }

    public int tag() {
      return tag;
    }

    /** The event with this tag, or null. */
    public static @Nullable Event ofTag(int tag) {
      return Stream.of(values()).filter(event -> event.tag == tag).findAny().orElse(null);
    }
  }

  public BackupNote {
    facts = Set.copyOf(facts);
  }

  /** That of a backup about which nothing was noted. */
  public static BackupNote empty(BackupId id) {
    return new BackupNote(id, Set.of(), 0, 0);
  }

  /** Reverses {@link #bits}, and ignores those of later versions. */
  public static Set<Fact> factsOf(int bits) {
    return Stream.of(Fact.values())
        .filter(fact -> (bits & fact.bit) != 0)
        .collect(Collectors.toSet());
  }

  /** The facts in one byte. */
  public int bits() {
    return facts.stream().mapToInt(fact -> fact.bit).sum();
  }

  public boolean has(Fact fact) {
    return facts.contains(fact);
  }

  /** Whether it has every file, and no damage is known. */
  public boolean isComplete() {
    return has(Fact.FINISHED) && !has(Fact.PARTIAL) && !has(Fact.DAMAGED) && !has(Fact.EXPIRED);
  }

  /** Whether a schedule has begun it, and is not known to have written its last head. */
  public boolean isAttempt() {
    return has(Fact.SCHEDULED) && !has(Fact.FINISHED);
  }

  /** The note after an event at that time. */
  public BackupNote after(Event event, long seconds) {
    Set<Fact> next = new HashSet<>(facts);
    switch (event) {
      case SCHEDULED -> next.add(Fact.SCHEDULED);
      case COMPLETED -> next.add(Fact.FINISHED);
      case FINISHED_IN_PART -> next.addAll(List.of(Fact.FINISHED, Fact.PARTIAL));
      case FOUND_INTACT -> next.remove(Fact.DAMAGED);
      case FOUND_DAMAGED -> next.add(Fact.DAMAGED);
      case EXPIRED -> next.add(Fact.EXPIRED);
    }
    boolean isFinding = event == Event.FOUND_INTACT || event == Event.FOUND_DAMAGED;
    return new BackupNote(id, next, isFinding ? seconds : checkedSeconds, abandonedSeconds);
  }

  /** The same with another {@link #abandonedSeconds}. */
  public BackupNote abandonedAt(long seconds) {
    return new BackupNote(id, facts, checkedSeconds, seconds);
  }
}
