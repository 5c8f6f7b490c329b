package io.distfs.server.compaction;

import io.distfs.shared.fs.Extent;
import io.distfs.shared.id.InodeId;

/** An extent with its file. */
public record OwnedExtent(InodeId inode, Extent extent) {}
