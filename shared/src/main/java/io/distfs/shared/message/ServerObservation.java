package io.distfs.shared.message;

import io.distfs.shared.Supported;
import io.distfs.shared.id.ServerId;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What the responding server knows of a server, with or without a leader.
 *
 * @param host the name of its machine; empty if unknown
 * @param responds whether it answered the last poll; null unless polled for want of a leader, or by
 *     a new leader for want of its report
 * @param slowParts the paths of the block disks that the leader finds slow; an empty one stands for
 *     the server itself or its metadata disk
 */
@Supported
public record ServerObservation(
    ServerId server, String host, @Nullable Boolean responds, List<String> slowParts) {
  public ServerObservation {
    slowParts = List.copyOf(slowParts);
  }

  /** Whether any part of it is slow. */
  public boolean isSlow() {
    return !slowParts.isEmpty();
  }
}
