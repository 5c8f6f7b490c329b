package io.distfs.shared.health;

/**
 * What a server knows of its own health. Immutable.
 *
 * @param clockMillis its Unix time
 * @param diskErrors since its start; 0 once the last one is an hour old
 */
public record Vitals(
    long clockMillis, long diskErrors, boolean isDiskSlow, boolean isScrubOverdue) {}
