package io.distfs.shared.message;

import io.distfs.shared.Supported;

/**
 * When the rules of a newer version begin to count.
 *
 * @param level the cluster goes to
 * @param beginsSeconds since the epoch, by the leader's clock
 */
@Supported
public record LevelPlan(int level, long beginsSeconds) {}
