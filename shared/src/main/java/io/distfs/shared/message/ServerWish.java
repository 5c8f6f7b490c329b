package io.distfs.shared.message;

import io.distfs.shared.cluster.HostPort;
import io.distfs.shared.id.ServerId;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * What a machine says of itself that is to be a server. Immutable.
 *
 * @param folder identity of its data folder
 * @param number that it has already, where only its key is new
 * @param here where its own machine will reach the server
 * @param address where the others will; somebody must answer there meanwhile, with the same key
 * @param levelHighest the highest level that its program knows
 * @param replaces whose place it is to take, if it is another's
 * @param lost whether files may be given up of which only that server has a copy
 * @param diskOwner the UUID of the server whose label its disks carry, if they have one
 */
public record ServerWish(
    UUID folder,
    @Nullable ServerId number,
    HostPort here,
    HostPort address,
    int levelHighest,
    @Nullable ServerId replaces,
    boolean lost,
    @Nullable UUID diskOwner) {}
