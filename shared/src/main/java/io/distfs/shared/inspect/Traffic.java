package io.distfs.shared.inspect;

import java.util.Map;

/** Operations and the bytes that they moved: totals, or rates per second. Immutable. */
public record Traffic(long operations, long readBytes, long writtenBytes) {
  public static final Traffic NONE = new Traffic(0, 0, 0);

  public Traffic plus(Traffic more) {
    return new Traffic(
        operations + more.operations, readBytes + more.readBytes, writtenBytes + more.writtenBytes);
  }

  /** The rates since earlier totals, rounded up so that rare activity does not show as none. */
  public Traffic perSecondSince(Traffic earlier, long nanos) {
    return new Traffic(
        rate(operations - earlier.operations, nanos),
        rate(readBytes - earlier.readBytes, nanos),
        rate(writtenBytes - earlier.writtenBytes, nanos));
  }

  private static long rate(long growth, long nanos) {
    return (long) Math.ceil(Math.max(0, growth) * 1e9 / Math.max(1, nanos));
  }

  /** Adds these rates to a JSON object. */
  public void putRates(Map<String, ? super Long> json) {
    json.put("operationsPerSecond", operations);
    json.put("readBytesPerSecond", readBytes);
    json.put("writtenBytesPerSecond", writtenBytes);
  }
}
