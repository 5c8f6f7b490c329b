package io.distfs.mount.pagecache;

import io.distfs.client.call.Waiting;
import io.distfs.client.vfs.Vfs;
import io.distfs.mount.adapter.DirectoryNodes;
import io.distfs.mount.adapter.FuseSettings;
import io.distfs.shared.fs.Attributes;
import io.distfs.shared.fs.FileName;
import io.distfs.shared.fs.FileType;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.message.Footprint;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * How long the kernel may answer by itself with what it is told: for its time-outs, and under
 * leases never for longer than the mount itself may. Thread-safe.
 */
public final class Beliefs {
  private final Vfs vfs;
  private final long attributeNanos;
  private final long entryNanos;
  private final boolean unshared;
  private final ToldNames told;
  private final CachedFiles files;
  private final KernelNotifier kernel;
  private final DirectoryNodes directories;

  /** The node ID of an entry in a response, and how long its name and attributes stay valid. */
  public record Entry(long node, long entryNanos, long attributeNanos) {}

  /** Where it notes the names and sizes that the kernel is told. */
  record Ledgers(ToldNames names, CachedFiles files, KernelNotifier kernel) {}

  Beliefs(Vfs vfs, FuseSettings settings, Ledgers ledgers, DirectoryNodes directories) {
    this.directories = directories;
    this.vfs = vfs;
    this.attributeNanos = settings.attributeTimeout().toNanos();
    this.entryNanos = settings.entryTimeout().toNanos();
    this.unshared = settings.unshared();
    this.told = ledgers.names;
    this.files = ledgers.files;
    this.kernel = ledgers.kernel;
  }

  /** Attributes for a thread. */
  public long attributeNanos(int thread, Attributes attributes) {
    noteSize(thread, attributes);
    return attributeNanos(attributes, believedNanos(attributes));
  }

  private long attributeNanos(Attributes attributes, long believedNanos) {
    return !isDirectory(attributes) || directories.admitsCaching(attributes.inode())
        ? Math.min(attributeNanos, believedNanos)
        : 0;
  }

  /**
   * What a thread has looked up or created in the parent node. May wait for a second.
   *
   * @param name null if the adapter cannot expire dentries
   */
  public Entry lookedUp(
      long parent, @Nullable FileName name, EntryResponse response, Attributes attributes) {
    return entry(parent, name, response, node(parent, response.thread, attributes), attributes);
  }

  /** As {@link #lookedUp}, for what the kernel must not cache. */
  public Entry uncached(long parent, int thread, Attributes attributes) {
    noteSize(thread, attributes);
    return new Entry(node(parent, thread, attributes), 0, 0);
  }

  private long node(long parent, int thread, Attributes attributes) {
    if (!isDirectory(attributes)) {
      return directories.ids().node(attributes.inode());
    }
    DirectoryNodes.Placement placement = directories.lookedUp(parent, attributes.inode(), thread);
    if (placement.delayNanos() > 0) {
      Waiting.pause(Duration.ofNanos(placement.delayNanos()));
    }
    return placement.node();
  }

  /**
   * Attributes for an {@link #uncached} entry that needs no query, or null. The kernel sends
   * GETATTR before it searches or stats the directory. Its other checks see attributes that are no
   * older than those behind a cached dentry.
   */
  public @Nullable Attributes unleasedDirectory(InodeId parent, FileName name) {
    return vfs.unleasedDirectory(parent, name, entryNanos);
  }

  /** An entry of a listing. */
  public Entry listed(long parent, FileName name, EntryResponse response, Attributes attributes) {
    long node =
        isDirectory(attributes)
            ? directories.listed(parent, attributes.inode())
            : directories.ids().node(attributes.inode());
    return entry(parent, name, response, node, attributes);
  }

  /** A response is about to confirm a rename. */
  public void renamed(Footprint.Entry from, Footprint.Entry to, EntryResponse response) {
    if (!unshared) {
      told.renamed(from, told.dentry(to.directory(), to.name(), response));
    }
  }

  /** A node without a name: an O_TMPFILE, what a file handle names, or its parent. */
  public Entry byHandle(long node, int thread, Attributes attributes) {
    if (isDirectory(attributes)) {
      directories.referenced(node);
    }
    noteSize(thread, attributes);
    return new Entry(node, 0, attributeNanos(attributes, nanosWithName(attributes, null)));
  }

  private Entry entry(
      long parent,
      @Nullable FileName name,
      EntryResponse response,
      long node,
      Attributes attributes) {
    InodeId directory = directories.ids().inode(parent);
    boolean isNamed =
        told.admitsCaching(directory, attributes.type()) && directories.admitsCaching(directory);
    noteSize(response.thread, attributes);
    long believed =
        nanosWithName(attributes, isNamed ? told.dentry(directory, name, response) : null);
    return new Entry(
        node, isNamed ? Math.min(entryNanos, believed) : 0, attributeNanos(attributes, believed));
  }

  /** A size that a truncation has overtaken would expose the padding of the last page. */
  private void noteSize(int thread, Attributes attributes) {
    if (!files.told(thread, attributes)) {
      kernel.attributesChanged(attributes.inode()); // so the kernel does not cache the response
    }
  }

  private static boolean isDirectory(Attributes attributes) {
    return attributes.type() == FileType.DIRECTORY;
  }

  /**
   * For how long attributes that come with a name may be believed, and the name if it may. Whoever
   * gives the lease back meanwhile finds this among what was told, or is noticed here.
   */
  private long nanosWithName(Attributes attributes, ToldNames.@Nullable Dentry dentry) {
    long believed = believedNanos(attributes);
    if (believed == 0 || believed == Long.MAX_VALUE) {
      return believed;
    }
    told.add(attributes.inode(), attributes.type(), dentry);
    return believedNanos(attributes);
  }

  /** For a negative entry. No recall invalidates one, so only an unshared mount caches it. */
  public long absenceNanos(InodeId parent) {
    return unshared && directories.admitsCaching(parent) ? entryNanos : 0;
  }

  private long believedNanos(Attributes attributes) {
    return unshared ? Long.MAX_VALUE : vfs.believedNanos(attributes);
  }

  /**
   * A FUSE response that creates, renews or moves dentries. The kernel does that in the calling
   * thread, once it runs again. Thread-safe.
   */
  public static final class EntryResponse {
    final int thread;
    private final AtomicInteger entryCount = new AtomicInteger();
    private volatile @Nullable Long sentNanos;

    /** For a thread; 0 if it is in another PID namespace. */
    public EntryResponse(int thread) {
      this.thread = thread;
    }

    void countEntry() {
      entryCount.incrementAndGet();
    }

    int entryCount() {
      return entryCount.get();
    }

    /** The write to the device has returned, and so has woken the caller. */
    public void sent() {
      sentNanos = CachedFile.now();
    }

    boolean isSentFor(Duration age) {
      Long sent = sentNanos;
      return sent != null && CachedFile.now() - sent >= age.toNanos();
    }
  }
}
