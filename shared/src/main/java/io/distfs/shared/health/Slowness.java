package io.distfs.shared.health;

import io.distfs.shared.id.ServerId;

/**
 * A disk or server that has been far slower than its peers for a while.
 *
 * @param disk as in {@link OperationTimes}, like {@code operation}
 */
public record Slowness(
    ServerId server, String disk, String operation, long millis, long peersMillis) {}
