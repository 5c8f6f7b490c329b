package io.distfs.shared.health;

/**
 * The filesystem of a server's data directory.
 *
 * @param isLow whether so little is free that an administrator should act, before metadata cannot
 *     grow
 */
public record MetadataDisk(long freeBytes, long totalBytes, boolean isLow) {}
