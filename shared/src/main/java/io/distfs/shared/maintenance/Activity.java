package io.distfs.shared.maintenance;

/**
 * Background work as {@code distfs status} shows it.
 *
 * @param name one word, such as {@code scrub}
 * @param secondsLeft negative if unknown
 * @param problem whether it makes the cluster unhealthy
 */
public record Activity(
    String name, String detail, long bytesLeft, long secondsLeft, boolean problem) {}
