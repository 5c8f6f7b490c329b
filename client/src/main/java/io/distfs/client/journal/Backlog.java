package io.distfs.client.journal;

import io.distfs.client.journal.ReplayRecord.Adopter;
import io.distfs.client.journal.ReplayRecord.Append;
import io.distfs.client.journal.ReplayRecord.Applied;
import io.distfs.client.journal.ReplayRecord.Attempt;
import io.distfs.client.journal.ReplayRecord.Barrier;
import io.distfs.client.journal.ReplayRecord.Change;
import io.distfs.client.journal.ReplayRecord.Chunk;
import io.distfs.client.journal.ReplayRecord.Damaged;
import io.distfs.client.journal.ReplayRecord.DirtyFile;
import io.distfs.client.journal.ReplayRecord.Entry;
import io.distfs.client.journal.ReplayRecord.Locked;
import io.distfs.client.journal.ReplayRecord.Numbers;
import io.distfs.client.journal.ReplayRecord.Origin;
import io.distfs.client.journal.ReplayRecord.Reservation;
import io.distfs.client.journal.ReplayRecord.Sent;
import io.distfs.client.journal.ReplayRecord.Unlinked;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.id.SessionId;
import io.distfs.shared.message.Mutation;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The records of a {@link ChangeJournal} at one moment, as a replay reads them. Immutable. */
public final class Backlog {

  /**
   * Always refused. Under a used number it gets the outcome of the command that was applied, and
   * otherwise it keeps that command from ever being applied.
   */
  private static final Mutation PROBE = new Mutation.ReportHeld(Long.MAX_VALUE, List.of());

  private final Map<StateRecord.Key, ReplayRecord> records = new HashMap<>();
  private final long damagedOrder;

  Backlog(List<ReplayRecord> all) {
    all.forEach(record -> records.put(record.key(), record));
    damagedOrder =
        all(Damaged.class).stream().mapToLong(Damaged::order).min().orElse(Long.MAX_VALUE);
  }

  /** Those of one type; entries and commands in ascending order. */
  public <T extends ReplayRecord> List<T> all(Class<T> type) {
    return records.values().stream()
        .filter(type::isInstance)
        .map(type::cast)
        .sorted(Comparator.comparingLong(record -> record.key().first()))
        .toList();
  }

  /** Null if there is none of this key and type. */
  public <T extends ReplayRecord> @Nullable T get(StateRecord.Key key, Class<T> type) {
    ReplayRecord record = records.get(key);
    return type.isInstance(record) ? type.cast(record) : null;
  }

  /** Whether a replay has nothing to do. */
  public boolean isEmpty() {
    return records.values().stream()
        .noneMatch(one -> one instanceof Entry || one instanceof Sent || one instanceof Damaged);
  }

  /** Whether they hold all that the predecessor has acknowledged. A daemon of 0.4.0 leaves none. */
  public boolean isComplete() {
    return records.containsKey(Numbers.KEY) && damagedOrder == Long.MAX_VALUE;
  }

  /** The session of the entries; null if nothing may be sent, since it is unknown what was. */
  public @Nullable Origin origin() {
    return damagedOrder == 0 ? null : get(Origin.KEY, Origin.class);
  }

  /** Whether an entry may have been made under a lock of this session. */
  public boolean wasLocked(SessionId session) {
    Locked locked = get(Locked.KEY, Locked.class);
    return locked != null
        && locked.session().equals(session)
        && all(Entry.class).stream().anyMatch(entry -> entry.position() < locked.below());
  }

  /** Whether an entry of this order comes before all damage. */
  public boolean precedesDamage(long order) {
    return damagedOrder == Long.MAX_VALUE || order < damagedOrder;
  }

  /** The numbers that a successor continues with; null if it may skip to new ones. */
  public @Nullable Numbers openNumbers(SessionId session) {
    Numbers numbers = get(Numbers.KEY, Numbers.class);
    return numbers != null && numbers.session().equals(session) && !isEmpty() && origin() != null
        ? numbers
        : null;
  }

  /**
   * What to send under an open number. A flush is sent as it was: if it were refused, a later one
   * of the dead daemon might still arrive, and be applied without it.
   */
  public Mutation commandFor(SessionId session, long sequence) {
    Origin origin = origin();
    Sent sent = get(Sent.key(sequence), Sent.class);
    if (origin == null || !origin.session().equals(session) || sent == null || !sent.isFlush()) {
      return PROBE;
    }
    List<Mutation.Together.Part> parts =
        entries(sent.positions(), Change.class).stream()
            .filter(change -> precedesDamage(change.order()))
            .map(Change::part)
            .toList();
    return parts.size() == sent.positions().size()
        ? new Mutation.Together(parts, true, List.of())
        : PROBE;
  }

  /** Those of these entries that exist. */
  public <T extends Entry> List<T> entries(List<Long> positions, Class<T> type) {
    return positions.stream()
        .map(position -> get(Entry.key(position), type))
        .filter(Objects::nonNull)
        .toList();
  }

  /** The chunks that no change covers. */
  public List<Chunk> bufferedChunks() {
    Set<Long> covered =
        all(Change.class).stream()
            .flatMap(change -> change.chunks().stream())
            .collect(Collectors.toSet());
    return all(Chunk.class).stream().filter(chunk -> !covered.contains(chunk.position())).toList();
  }

  /** Where the chunks of a file belong among the changes. */
  public long orderOfChunks(InodeId file) {
    Barrier barrier = get(Barrier.key(file), Barrier.class);
    return barrier == null ? Long.MAX_VALUE : barrier.position();
  }

  /** What a daemon was adding or removing when it died. */
  List<ReplayRecord> leftovers() {
    Set<InodeId> files = all(Chunk.class).stream().map(Chunk::inode).collect(Collectors.toSet());
    Set<InodeId> dirty =
        records.values().stream()
            .map(Backlog::dirtyFileOf)
            .filter(Objects::nonNull)
            .collect(Collectors.toSet());
    return Stream.of(
            all(DirtyFile.class).stream().filter(file -> !dirty.contains(file.inode())),
            all(Unlinked.class).stream().filter(file -> !dirty.contains(file.inode())),
            all(Barrier.class).stream().filter(barrier -> !files.contains(barrier.inode())),
            tornAppends())
        .<ReplayRecord>flatMap(some -> some)
        .toList();
  }

  /** The inode whose {@link DirtyFile} lasts as long as this record, or null. */
  static @Nullable InodeId dirtyFileOf(ReplayRecord record) {
    return switch (record) {
      case Chunk chunk -> chunk.inode();
      case Reservation reservation -> reservation.allocate().inode();
      default -> null;
    };
  }

  /** Appended chunks behind a gap. With damage the gap may be that, and they are rescued. */
  private Stream<Chunk> tornAppends() {
    Map<Long, Long> ends = new HashMap<>();
    Stream.Builder<Chunk> torn = Stream.builder();
    for (Chunk chunk : bufferedChunks()) {
      Append append = chunk.append();
      if (append != null && chunk.base() == ends.getOrDefault(append.first(), 0L)) {
        ends.put(append.first(), chunk.base() + chunk.ranges().getFirst().length());
      } else if (append != null && damagedOrder == Long.MAX_VALUE) {
        torn.add(chunk);
      }
    }
    return torn.build();
  }

  /** The requests that have made its entries and commands. */
  Stream<Applied> requests() {
    return Stream.concat(
            all(Entry.class).stream().map(Backlog::appliedBy),
            all(Sent.class).stream().map(Sent::applied))
        .filter(Objects::nonNull);
  }

  /** The request of the entry that was written last: the daemon may have died right after that. */
  @Nullable Applied lastApplied() {
    return all(Entry.class).stream()
        .filter(entry -> appliedBy(entry) != null)
        .max(Comparator.comparingLong(Backlog::stampOf))
        .map(Backlog::appliedBy)
        .orElse(null);
  }

  private static long stampOf(Entry entry) {
    return entry instanceof Chunk chunk && chunk.append() != null
        ? chunk.append().stamp()
        : entry.position();
  }

  static @Nullable Applied appliedBy(Entry entry) {
    return switch (entry) {
      case Change change -> AppliedRequests.of(change.request(), change.mutation());
      case Chunk chunk when chunk.append() != null && chunk.append().request() != 0 ->
          new Applied(chunk.append().request(), chunk.inode());
      default -> null;
    };
  }

  /**
   * All but the records of the live session. The origin goes first: without it a successor sends
   * none of the rest.
   */
  List<ReplayRecord> inRemovalOrder() {
    return Stream.of(
            Origin.class,
            Adopter.class,
            Entry.class,
            Sent.class,
            Barrier.class,
            Attempt.class,
            Damaged.class)
        .<ReplayRecord>flatMap(type -> all(type).stream())
        .toList();
  }
}
