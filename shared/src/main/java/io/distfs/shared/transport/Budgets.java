package io.distfs.shared.transport;

import io.distfs.shared.sizing.Hardware;
import io.netty.util.internal.PlatformDependent;
import java.util.Map;

/**
 * How a server divides its network memory. What remains is for Raft and small messages such as
 * keep-alives, which never wait.
 *
 * @param responses from before they are read until the socket has taken them
 * @param uploads payloads from clients, from their first byte until they are written and forwarded
 * @param forwarded the same from servers. Each of their connections can always receive one frame,
 *     which a chain needs in order to drain; see {@link Flow}
 * @param headers large frames without a payload, until they are complete. They wait for no upload
 */
record Budgets(
    SharedBudget responses, SharedBudget uploads, SharedBudget forwarded, SharedBudget headers) {
  private static final long RESPONSE_BYTES_PER_CONNECTION_MAX = 16L << 20;

  /** Headers are on the heap. */
  private static final long HEADER_BYTES_MAX = 64L << 20;

  /** An embedded server shares the JVM's limit with the caches of its mount, hence the minimum. */
  static Budgets ofThisProcess() {
    return of(
        Math.min(PlatformDependent.maxDirectMemory() / 4, Hardware.sizes().networkBytes() / 3));
  }

  static Budgets of(long bytesEach) {
    long uploadBytes = bytesEach / 4 * 3;
    long headerBytes = Math.min(bytesEach, HEADER_BYTES_MAX);
    return new Budgets(
        new SharedBudget(
            new SharedBudget.Limits(bytesEach, bytesEach / 2, RESPONSE_BYTES_PER_CONNECTION_MAX)),
        new SharedBudget(new SharedBudget.Limits(bytesEach, uploadBytes, uploadBytes)),
        new SharedBudget(new SharedBudget.Limits(Long.MAX_VALUE, uploadBytes, uploadBytes)),
        new SharedBudget(new SharedBudget.Limits(headerBytes, headerBytes, headerBytes)));
  }

  /** By metric label. */
  Map<String, SharedBudget> byName() {
    return Map.of(
        "responses", responses, "uploads", uploads, "forwarded", forwarded, "headers", headers);
  }
}
