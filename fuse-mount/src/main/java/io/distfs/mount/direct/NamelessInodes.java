package io.distfs.mount.direct;

import io.distfs.client.vfs.NamelessReferences;
import io.distfs.client.vfs.Vfs;
import io.distfs.client.vfs.Vfs.OpenFile;
import io.distfs.mount.pagecache.KernelFiles;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.fs.AttributeChange;
import io.distfs.shared.fs.Attributes;
import io.distfs.shared.fs.Credentials;
import io.distfs.shared.id.InodeId;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * Inodes without a name that the kernel refers to: working folders, what is bind-mounted elsewhere,
 * open with O_PATH, or a fifo in use. It tells of none, so it is asked when an inode has lost its
 * last name, and its FORGET says when to ask again. Thread-safe.
 */
final class NamelessInodes implements NamelessReferences {
  /** O_WRONLY of fcntl.h. */
  private static final int WRITE_ONLY = 1;

  /** By then the kernel has come again. */
  private static final long RECENT_NANOS = 1_000_000_000;

  private final Vfs vfs;
  private final KernelFiles files;
  private final Notifications notifications;
  private final LongSupplier nanoClock;

  /** Those the kernel knew when it was asked last. */
  private final Set<InodeId> known = ConcurrentHashMap.newKeySet();

  /** Who was refused to open or cut a file, as it has no name. */
  private final Map<Caller, Long> refused = new ConcurrentHashMap<>();

  private record Caller(InodeId inode, int thread) {}

  NamelessInodes(Vfs vfs, KernelFiles files, Notifications notifications, LongSupplier nanoClock) {
    this.vfs = vfs;
    this.files = files;
    this.notifications = notifications;
    this.nanoClock = nanoClock;
  }

  @Override
  public Set<InodeId> among(Collection<InodeId> nameless, Set<InodeId> removedHere) {
    List<InodeId> asked = List.copyOf(nameless);
    known.addAll(asked); // first: a FORGET that comes meanwhile is not to be missed
    Set<InodeId> found = Set.of();
    try {
      found = notifications.known(asked, removedHere);
      return found;
    } finally {
      for (InodeId inode : asked) {
        if (!found.contains(inode)) {
          known.remove(inode);
        }
      }
    }
  }

  /** The kernel has forgotten an inode, or a lookup of it. Cheap. */
  void forgotten(InodeId inode) {
    if (!known.isEmpty() && known.remove(inode)) {
      vfs.forgotten(inode);
    }
  }

  /** open(2), by a name or by none. */
  OpenFile open(Exchange exchange, int flags) {
    InodeId inode = exchange.node();
    return change(
        exchange,
        () -> files.open(inode, flags, exchange.caller()),
        () -> vfs.openNameless(inode, flags, exchange.caller()));
  }

  /** truncate(2), by a name or by none. */
  Attributes truncate(Exchange exchange, AttributeChange change, Credentials caller) {
    InodeId inode = exchange.node();
    return change(
        exchange,
        () -> vfs.setAttributes(inode, change, caller),
        () -> {
          OpenFile file = vfs.openNameless(inode, WRITE_ONLY, caller);
          try {
            return vfs.setAttributes(inode, file, change, caller);
          } finally {
            vfs.release(file);
          }
        });
  }

  /**
   * Has a file opened or cut. The kernel may have come by a name that leads elsewhere by now: it is
   * refused once, looks the name up, and goes to what that leads to. Where the same thread comes
   * again with the same inode, it came by no name.
   */
  private <T> T change(Exchange exchange, Supplier<T> named, Supplier<T> nameless) {
    Caller caller = new Caller(exchange.node(), exchange.pid());
    Long before = refused.isEmpty() ? null : refused.remove(caller);
    try {
      return named.get();
    } catch (FsException e) {
      if (e.errno() != Errno.ESTALE) {
        throw e;
      }
      long now = nanoClock.getAsLong();
      if (before != null && now - before < RECENT_NANOS) {
        return nameless.get();
      }
      refused.values().removeIf(then -> now - then >= RECENT_NANOS);
      refused.put(caller, now);
      throw e;
    }
  }
}
