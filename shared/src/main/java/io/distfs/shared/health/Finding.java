package io.distfs.shared.health;

import io.distfs.shared.id.ServerId;
import org.jspecify.annotations.Nullable;

/**
 * A health check with what it applies to, which identifies it while its message changes. Immutable.
 *
 * @param server null for the cluster as a whole
 * @param object a disk or a mount; else empty
 */
public record Finding(HealthCheck check, @Nullable ServerId server, String object) {}
