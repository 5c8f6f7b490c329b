package io.distfs.shared.inspect;

import io.distfs.shared.id.InodeId;
import io.distfs.shared.message.HeldLock;
import org.jspecify.annotations.Nullable;

/**
 * A call on a mount that is waiting, or was slow. Immutable.
 *
 * @param inode the file, or the directory of the entry, that it concerns
 * @param lock the lock that it wants
 * @param leaseHolder the session whose lease it needs
 */
public record SlowCall(
    String op,
    Caller caller,
    InodeId inode,
    long millis,
    WaitReason reason,
    @Nullable HeldLock lock,
    @Nullable Holder leaseHolder) {}
