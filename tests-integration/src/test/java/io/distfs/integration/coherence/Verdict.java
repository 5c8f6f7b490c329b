package io.distfs.integration.coherence;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * What came of a crowd's work. Immutable.
 *
 * @param looks how many nanoseconds each took, by call and thing
 * @param old those that saw what had been replaced when they began
 * @param failures calls that answered what no filesystem should
 * @param story all calls about the same thing around the first old look
 */
record Verdict(
    Map<String, List<Long>> looks, List<Values.Old> old, List<String> failures, List<Event> story) {
  private static final long STORY_NANOS = 2_000_000_000L;
  private static final int EXAMPLES_MAX = 10;
  private static final double NANOS_PER_MILLI = 1e6;

  static Verdict of(List<Notes> all) {
    Map<String, List<Event>> changes =
        all.stream()
            .flatMap(notes -> notes.changes().stream())
            .collect(Collectors.groupingBy(Event::thing));
    Map<String, Values> values = new TreeMap<>();
    changes.forEach((thing, given) -> values.put(thing, new Values(given)));
    Map<String, List<Long>> times = new TreeMap<>();
    List<Values.Old> old = new ArrayList<>();
    for (Notes notes : all) {
      for (Event look : notes.looks()) {
        times
            .computeIfAbsent(kind(look), _ -> new ArrayList<>())
            .add(look.endedNanos() - look.begunNanos());
        Values.Old found =
            values
                .getOrDefault(look.thing(), new Values(List.of()))
                .old(asOfKernel(look, changes.getOrDefault(look.thing(), List.of())));
        if (found != null) {
          old.add(found);
        }
      }
    }
    return new Verdict(
        times,
        old,
        all.stream().flatMap(notes -> notes.failures().stream()).toList(),
        old.stream()
            .map(Values.Old::look)
            .min(Comparator.comparingLong(Event::begunNanos))
            .map(first -> around(first, all))
            .orElse(List.of()));
  }

  private static List<Event> around(Event look, List<Notes> all) {
    return all.stream()
        .flatMap(notes -> Stream.concat(notes.changes().stream(), notes.looks().stream()))
        .filter(event -> event.thing().equals(look.thing()))
        .filter(event -> Math.abs(event.begunNanos() - look.begunNanos()) < STORY_NANOS)
        .sorted(Comparator.comparingLong(Event::begunNanos))
        .toList();
  }

  /**
   * While it truncates a file, a kernel goes on telling the size from before:
   * docs/reference/posix.md.
   */
  private static Event asOfKernel(Event look, List<Event> changes) {
    String truncate = look.call().replaceFirst("^f?stat ", "truncate ");
    long begun =
        changes.stream()
            .filter(
                change -> change.call().startsWith("truncate") && change.call().equals(truncate))
            .filter(change -> change.endedNanos() > look.begunNanos())
            .mapToLong(Event::begunNanos)
            .reduce(look.begunNanos(), Math::min);
    return new Event(look.thing(), look.value(), look.call(), begun, look.endedNanos());
  }

  private static String kind(Event look) {
    return look.call().replaceFirst(" (on mount|at first).*", "") + ": " + look.thing();
  }

  /** How many of each kind were old, how old, and how long all took; and the oldest of all. */
  @Override
  public String toString() {
    StringBuilder text =
        new StringBuilder("     looks       old  oldest, ms  median, ms  slowest\n");
    Map<String, List<Values.Old>> byKind =
        old.stream().collect(Collectors.groupingBy(each -> kind(each.look())));
    looks.forEach(
        (kind, times) -> {
          List<Long> sorted = times.stream().sorted().toList();
          List<Values.Old> those = byKind.getOrDefault(kind, List.of());
          double oldest = those.stream().mapToLong(Values.Old::nanos).max().orElse(0);
          text.append(
              "%10d %9d %11.1f %11.2f %8.0f  %s%n"
                  .formatted(
                      sorted.size(),
                      those.size(),
                      oldest / NANOS_PER_MILLI,
                      sorted.get(sorted.size() / 2) / NANOS_PER_MILLI,
                      sorted.getLast() / NANOS_PER_MILLI,
                      kind));
        });
    old.stream()
        .sorted(Comparator.comparingLong(Values.Old::nanos).reversed())
        .limit(EXAMPLES_MAX)
        .forEach(
            each -> text.append(each.look()).append("\n  after ").append(each.by()).append('\n'));
    failures.stream()
        .collect(Collectors.groupingBy(failure -> failure, TreeMap::new, Collectors.counting()))
        .forEach((failure, count) -> text.append(count).append(" x ").append(failure).append('\n'));
    story.forEach(event -> text.append("  | ").append(event).append('\n'));
    return text.toString();
  }
}
