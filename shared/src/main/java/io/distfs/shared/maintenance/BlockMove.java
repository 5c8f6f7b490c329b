package io.distfs.shared.maintenance;

import io.distfs.shared.fs.BlockInfo;
import io.distfs.shared.fs.Location;

/**
 * Orders a server to write a block in another form and to read that back. The response is the block
 * in that form.
 *
 * @param target with 0 for the checksums of shards
 */
public record BlockMove(BlockInfo source, Location target) {}
