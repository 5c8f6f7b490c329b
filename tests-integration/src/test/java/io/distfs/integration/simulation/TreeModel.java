package io.distfs.integration.simulation;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The versions of a directory that one caller changes. After a loss the directory must equal one of
 * them: no change survives without those before it.
 */
final class TreeModel {
  private final Doubts doubts;
  private final List<Version> versions = new ArrayList<>();

  /** The files that a call has begun to change, without a certain end. */
  private Set<String> unsettled = Set.of();

  /** Its arrays are never changed. */
  private record Version(
      SortedMap<String, byte[]> files, Set<String> changed, long begunNanos, long endedNanos) {}

  TreeModel(Doubts doubts, long begunNanos, long endedNanos) {
    this.doubts = doubts;
    versions.add(new Version(new TreeMap<>(), Set.of(), begunNanos, endedNanos));
  }

  SortedMap<String, byte[]> files() {
    return versions.getLast().files;
  }

  int version() {
    return versions.size() - 1;
  }

  void begin(Set<String> names) {
    unsettled = names;
  }

  /** The call that {@link #begin} announced has had this effect. */
  void end(long begunNanos, long endedNanos, Consumer<SortedMap<String, byte[]>> effect) {
    SortedMap<String, byte[]> next = new TreeMap<>(files());
    effect.accept(next);
    versions.add(new Version(next, unsettled, begunNanos, endedNanos));
    unsettled = Set.of();
  }

  /** Whether no call has touched a file since a version, and nothing before is in doubt. */
  boolean isSteady(String name, int since) {
    return !unsettled.contains(name)
        && firstInDoubt() == versions.size()
        && versions.stream().skip(since + 1L).noneMatch(later -> later.changed.contains(name));
  }

  /** The number of versions if there is none. */
  private int firstInDoubt() {
    return (int)
        versions.stream().takeWhile(one -> !doubts.covers(one.begunNanos, one.endedNanos)).count();
  }

  /** The call that made the last version is never in doubt. */
  void lastIsDurable() {
    doubts.committed(versions.getLast().begunNanos, versions.getLast().endedNanos);
  }

  boolean mayNotExist() {
    return firstInDoubt() == 0;
  }

  /** Whether a change that is in doubt has added a name. */
  boolean mayHaveLostAName() {
    int first = firstInDoubt();
    return first == 0
        || versions.stream()
            .skip(first - 1L)
            .anyMatch(one -> !one.files.keySet().containsAll(files().keySet()));
  }

  /** Whether it has all changes that were acknowledged. */
  boolean isWhole(Map<String, byte[]> found) {
    return equal(found, files(), unsettled);
  }

  /**
   * Whether the directory may look like this.
   *
   * @param from the oldest version that may be seen, unless it is in doubt
   * @param isOrdered false where a full disk may have lost a change before others that were kept
   */
  boolean explains(Map<String, byte[]> found, int from, boolean isOrdered) {
    int oldest = Math.max(0, Math.min(from, firstInDoubt() - 1));
    Set<String> loose = new HashSet<>(unsettled);
    if (!isOrdered) {
      versions.stream().skip(oldest + 1L).forEach(later -> loose.addAll(later.changed));
    }
    for (int index = oldest; index < versions.size(); index++) {
      Set<String> open = new HashSet<>(loose);
      if (index + 1 < versions.size() && (from < version() || firstInDoubt() <= index + 1)) {
        open.addAll(versions.get(index + 1).changed); // the call after it may be done in part
      }
      if (equal(found, versions.get(index).files, open)) {
        return true;
      }
    }
    return false;
  }

  static boolean equal(Map<String, byte[]> one, Map<String, byte[]> other, Set<String> except) {
    return Stream.concat(one.keySet().stream(), other.keySet().stream())
        .allMatch(name -> except.contains(name) || Arrays.equals(one.get(name), other.get(name)));
  }

  static String describe(Map<String, byte[]> files) {
    return files.entrySet().stream()
        .map(
            file ->
                "%s:%d#%08x"
                    .formatted(
                        file.getKey(), file.getValue().length, Arrays.hashCode(file.getValue())))
        .collect(Collectors.joining(" ", "{", "}"));
  }

  @Override
  public String toString() {
    return versions.stream()
            .map(
                one ->
                    "  %.6f %s%s"
                        .formatted(
                            one.endedNanos / 1e9,
                            describe(one.files),
                            doubts.covers(one.begunNanos, one.endedNanos) ? " in doubt" : ""))
            .collect(Collectors.joining("\n"))
        + (unsettled.isEmpty() ? "" : "\n  and an unfinished call on " + new TreeSet<>(unsettled));
  }
}
