package io.distfs.integration.simulation;

import io.distfs.integration.simulation.Violation.Invariant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * The contents that a file has had, one change after the other. A read may return any byte of a
 * version that was current, or being made, while it ran.
 */
final class FileVersions {
  private final String name;
  private final List<byte[]> versions = new ArrayList<>(List.of(new byte[0]));

  /** The last version that is complete. */
  private int current;

  /** What a call has read. A mapping also shows zeros beyond the end. */
  @SuppressWarnings("ArrayRecordComponent") // never compared or changed
  record Seen(int since, long offset, byte[] bytes, boolean isMapped) {}

  FileVersions(String name) {
    this.name = name;
  }

  byte[] content() {
    return versions.get(current);
  }

  /** For {@link Seen#since}, before a read. */
  int now() {
    return current;
  }

  /** The content with these bytes at an offset. */
  byte[] overwritten(long offset, byte[] bytes) {
    byte[] after =
        Arrays.copyOf(content(), Math.max(content().length, (int) offset + bytes.length));
    System.arraycopy(bytes, 0, after, (int) offset, bytes.length);
    return after;
  }

  void beginChange(byte[] after) {
    versions.add(after);
  }

  void endChange(boolean isApplied) {
    if (!isApplied) {
      versions.add(content());
    }
    current = versions.size() - 1;
  }

  void checkBytes(Seen seen, Object call) {
    List<byte[]> possible = versions.subList(seen.since, versions.size());
    for (int i = 0; i < seen.bytes.length; i++) {
      if (!isPossible(possible, (int) seen.offset + i, seen.bytes[i], seen.isMapped)) {
        throw new Violation(
            Invariant.COHERENCE,
            "a read returns %s that %s never had then: '%s', at %d of %s bytes"
                .formatted(
                    seen.bytes[i] == 0 ? "a zero" : "a byte",
                    name,
                    call,
                    seen.offset + i,
                    possible.stream().map(version -> version.length).toList()));
      }
    }
  }

  private static boolean isPossible(List<byte[]> versions, int at, byte found, boolean isMapped) {
    for (byte[] version : versions) {
      if (at < version.length ? version[at] == found : isMapped && found == 0) {
        return true;
      }
    }
    return false;
  }

  /** A read that overlaps no change gets all that there is. */
  void checkCount(Seen seen, int wanted, Object call) {
    long expected = Math.clamp(content().length - seen.offset, 0, wanted);
    if (seen.since == versions.size() - 1 && seen.bytes.length != expected) {
      throw new Violation(
          Invariant.COHERENCE,
          "a read ends too early in %s: '%s' gets %d of %d bytes at %d"
              .formatted(name, call, seen.bytes.length, expected, seen.offset));
    }
  }
}
