package io.distfs.shared.message;

import io.distfs.shared.id.ServerId;
import org.jspecify.annotations.Nullable;

/**
 * What the responding server knows of a server, with or without a leader.
 *
 * @param host the name of its machine; empty if unknown
 * @param responds whether it answered the last poll; null unless polled for want of a leader
 * @param slow whether the leader finds it, or one of its disks, slow
 */
public record ServerObservation(
    ServerId server, String host, @Nullable Boolean responds, boolean slow) {}
