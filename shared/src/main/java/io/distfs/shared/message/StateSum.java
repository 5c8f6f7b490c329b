package io.distfs.shared.message;

import io.distfs.shared.Supported;

/**
 * The sum of a server's whole replicated state as of one log entry; equal on all servers.
 *
 * @param index of the entry
 */
@Supported
public record StateSum(long index, long hash) {}
