package io.distfs.server.block;

import io.distfs.shared.fs.Checksums;
import java.nio.ByteBuffer;

/**
 * What one replica holds, unverified: any part of it may be damaged.
 *
 * @param checksums as stored, of the whole block
 * @param data of the range that was requested, from position 0
 */
public record RawReplica(Checksums checksums, ByteBuffer data) {}
