package io.distfs.shared.message;

import io.distfs.shared.id.InodeId;

/** An inode as somebody knows it, by the version of its attributes. Immutable. */
public record InodeVersion(InodeId inode, long version) {}
