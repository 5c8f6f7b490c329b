package io.distfs.client.vfs;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.distfs.client.journal.StateJournal;
import io.distfs.client.journal.StateRecord;
import io.distfs.shared.cache.LruMap;
import io.distfs.shared.fs.Attributes;
import io.distfs.shared.fs.FileType;
import io.distfs.shared.fs.SnapshotInfo;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.id.InodeNumbers;
import io.distfs.shared.id.SnapshotIds;
import io.distfs.shared.runtime.Scheduler;
import java.nio.ByteBuffer;
import java.util.UUID;
import java.util.concurrent.locks.ReentrantLock;

/**
 * Gives inodes their {@link InodeNumbers}. It learns each snapshot's name as a path or a listing
 * passes {@code .snapshots}, so it asks no server. Thread-safe.
 */
final class SnapshotNumbers {
  private static final int SNAPSHOTS_MAX = 2 * SnapshotInfo.COUNT_MAX;

  private final ReentrantLock lock = Scheduler.current().newLock();

  /** By slot. A number must not change while a kernel caches it, so the first hash stays. */
  @GuardedBy("lock")
  private final LruMap<Integer, Long> hashes;

  private final StateJournal journal;

  SnapshotNumbers(StateJournal journal) {
    this.journal = journal;
    this.hashes =
        new LruMap<>(
            SNAPSHOTS_MAX,
            LruMap.Use.ACCESS,
            (slot, _) -> journal.remove(StateRecord.SnapshotHash.key(slot)));
  }

  /** A walk that is inside a snapshot passes its name no second time. */
  void inherit(StateRecord.SnapshotHash left) {
    lock.lock();
    try {
      hashes.put(left.slot(), left.hash());
    } finally {
      lock.unlock();
    }
  }

  /** Whether a directory is a {@code .snapshots}. */
  static boolean isList(InodeId directory) {
    return SnapshotIds.isVirtual(directory) && SnapshotIds.slot(directory) == 0;
  }

  /** An entry of a {@code .snapshots} was found. */
  void named(InodeId list, byte[] name, Attributes root) {
    if (SnapshotIds.isVirtual(root.inode()) && !isList(root.inode())) {
      long _ = hash(SnapshotIds.slot(root.inode()), list.value(), name);
    }
  }

  /** A sink that also passes the entries of a {@code .snapshots} to {@link #named}. */
  Vfs.EntrySink watching(InodeId directory, Vfs.EntrySink sink) {
    if (!isList(directory)) {
      return sink;
    }
    return (name, cookie, attributes) -> {
      named(directory, name, attributes);
      return sink.accept(name, cookie, attributes);
    };
  }

  long of(Attributes attributes) {
    InodeId inode = attributes.inode();
    if (!SnapshotIds.isVirtual(inode) || isList(inode)) {
      return inode.value();
    }
    int slot = SnapshotIds.slot(inode);
    return attributes.type() == FileType.DIRECTORY
        // One that is reached by a file handle has no name to go by.
        ? InodeNumbers.ofDirectory(inode, hash(slot, slot, new byte[0]))
        : InodeNumbers.ofFile(inode, attributes.version());
  }

  private long hash(int slot, long place, byte[] name) {
    lock.lock();
    try {
      Long known = hashes.get(slot);
      if (known != null) {
        return known;
      }
      byte[] path = ByteBuffer.allocate(Long.BYTES + name.length).putLong(place).put(name).array();
      long hash = UUID.nameUUIDFromBytes(path).getLeastSignificantBits();
      hashes.put(slot, hash);
      journal.put(new StateRecord.SnapshotHash(slot, hash));
      return hash;
    } finally {
      lock.unlock();
    }
  }
}
