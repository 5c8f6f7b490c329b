package io.distfs.integration.simulation;

import io.distfs.client.vfs.InvalidationListener;
import io.distfs.client.vfs.Vfs;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.fs.Attributes;
import io.distfs.shared.fs.Credentials;
import io.distfs.shared.fs.FileName;
import io.distfs.shared.fs.NewMode;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.message.Footprint;
import io.distfs.shared.runtime.Scheduler;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * As much of a kernel as the leases have to deal with: it caches directory entries and attributes
 * for as long as the client allows, and serializes the changes of a directory or a file. The files
 * of {@link PagedFiles} also have pages and a cached size, under the mount's own policy.
 */
final class SimulatedKernel implements InvalidationListener {
  static final Credentials ROOT = Credentials.ROOT;
  static final int READ_ONLY = 0;
  static final int WRITE_ONLY = 1;
  static final int READ_WRITE = 2;
  static final int TRUNCATE = 01000;
  static final int APPEND = 02000;
  // Root needs no permissions, and the mode 0 stands for no value yet.
  static final NewMode FILE = NewMode.of(0100000);
  static final NewMode DIRECTORY = NewMode.of(040000);

  /** What a mount adds to the time of an entry, for callers that run late. */
  private static final long SLACK_NANOS = 100_000_000;

  final Vfs vfs;
  private final Scheduler clock = Scheduler.current();
  private final long cachedNanos;
  private final Map<Footprint.Entry, Cached> entries = new HashMap<>();
  private final Map<InodeId, Cached> attributes = new HashMap<>();
  private final Map<InodeId, Long> namedUntilNanos = new HashMap<>();
  private final Map<InodeId, ReentrantReadWriteLock> locks = new HashMap<>();

  private final List<InodeId> open = new ArrayList<>();

  private @Nullable KernelConnection pageCache;

  /** Attributes that were asked for before an invalidation are not cached. */
  private long invalidations;

  /** Linux stops its timeouts during a suspend. No client can mend that, so these run on. */
  private record Cached(Attributes inode, long untilBootNanos) {}

  SimulatedKernel(Vfs vfs, Duration cached) {
    this.vfs = vfs;
    this.cachedNanos = cached.toNanos();
  }

  /** The seed chooses whose behaviour it has. */
  KernelConnection pageCache() {
    if (pageCache == null) {
      List<Linux> kernels = List.of(Linux.values());
      Linux linux = kernels.get(clock.random().nextInt(kernels.size()));
      RunLog.note(() -> "the page cache is that of " + linux);
      pageCache = new KernelConnection(vfs, linux);
    }
    return pageCache;
  }

  /** The mount's own listener, if the file has pages. */
  private Optional<InvalidationListener> policyOf(InodeId inode) {
    return Optional.ofNullable(pageCache)
        .filter(cache -> cache.knows(inode))
        .map(cache -> cache.listener);
  }

  /** Null if there is no such entry. */
  @Nullable InodeId lookUp(InodeId directory, String name) {
    Lock shared = lockOf(directory).readLock();
    shared.lock();
    try {
      return find(new Footprint.Entry(directory, FileName.of(name)));
    } finally {
      shared.unlock();
    }
  }

  private @Nullable InodeId find(Footprint.Entry entry) {
    Cached cached = entries.get(entry);
    if (cached != null && clock.bootNanos() - cached.untilBootNanos < 0) {
      return cached.inode.inode();
    }
    entries.remove(entry);
    Attributes unleased = vfs.unleasedDirectory(entry.directory(), entry.name(), cachedNanos);
    if (unleased != null) {
      return unleased.inode();
    }
    Attributes found;
    try {
      found = vfs.lookup(entry.directory(), entry.name());
    } catch (FsException e) {
      if (e.errno() != Errno.ENOENT) {
        throw e;
      }
      return null;
    }
    // As the mount does: a recall either finds the entry noted, or is noticed by the second look.
    if (cachedNanos > 0 && vfs.believedNanos(found) > 0) {
      namedUntilNanos.put(found.inode(), clock.nanos() + cachedNanos + SLACK_NANOS);
      entries.put(entry, cache(found));
    }
    return found.inode();
  }

  private Cached cache(Attributes told) {
    long asked = clock.bootNanos();
    return new Cached(told, asked + Math.min(cachedNanos, vfs.believedNanos(told)));
  }

  Attributes stat(InodeId inode) {
    Cached cached = attributes.get(inode);
    if (cached != null && clock.bootNanos() - cached.untilBootNanos < 0) {
      return cached.inode;
    }
    long before = invalidations;
    Cached fresh = cache(vfs.getAttributes(inode));
    if (invalidations == before) {
      attributes.put(inode, fresh);
    }
    return fresh.inode;
  }

  /** Changes inodes or directories under their locks, and invalidates what it cached of them. */
  <T> T change(List<InodeId> inodes, Supplier<T> call) {
    List<Lock> held =
        inodes.stream().distinct().sorted().<Lock>map(inode -> lockOf(inode).writeLock()).toList();
    held.forEach(Lock::lock);
    try {
      return call.get();
    } finally {
      invalidations++;
      attributes.clear();
      entries.keySet().removeIf(entry -> inodes.contains(entry.directory()));
      held.forEach(Lock::unlock);
    }
  }

  /** Whether it has looked into a directory, or changed it. */
  boolean hasUsed(InodeId directory) {
    return locks.containsKey(directory);
  }

  private ReentrantReadWriteLock lockOf(InodeId inode) {
    return locks.computeIfAbsent(inode, _ -> new ReentrantReadWriteLock());
  }

  void unlink(InodeId directory, String name) {
    boolean _ =
        change(
            List.of(directory),
            () -> {
              requireEntry(directory, name);
              vfs.unlink(directory, FileName.of(name), ROOT, 1);
              return true;
            });
  }

  void rename(InodeId from, String name, InodeId to, String newName) {
    rename(from, name, to, newName, 0);
  }

  void rename(InodeId from, String name, InodeId to, String newName, int flags) {
    boolean _ =
        change(
            List.of(from, to),
            () -> {
              requireEntry(from, name);
              InodeId _ = lookUp(to, newName);
              vfs.rename(from, FileName.of(name), to, FileName.of(newName), flags, ROOT);
              return true;
            });
  }

  InodeId requireEntry(InodeId directory, String name) {
    InodeId inode = lookUp(directory, name);
    if (inode == null) {
      throw new FsException(Errno.ENOENT, name + " in " + directory);
    }
    return inode;
  }

  /** Uses a file and closes it. */
  <T> T use(Vfs.OpenFile file, Function<Vfs.OpenFile, T> work) {
    open.add(file.inode());
    try {
      T result = work.apply(file);
      vfs.closeDescriptor(file, 0);
      return result;
    } finally {
      open.remove(file.inode());
      vfs.release(file);
    }
  }

  boolean hasOpenBeside(InodeId file) {
    return open.stream().anyMatch(other -> !other.equals(file));
  }

  /** A negative offset appends. */
  int write(Vfs.OpenFile file, long offset, byte[] bytes) {
    return change(List.of(file.inode()), () -> vfs.write(file, offset, ByteBuffer.wrap(bytes)));
  }

  /** Up to so many bytes. */
  byte[] read(Vfs.OpenFile file, long offset, int length) {
    ByteBuffer bytes = ByteBuffer.allocate(length);
    int _ = vfs.read(file, offset, bytes);
    return Arrays.copyOf(bytes.array(), bytes.position());
  }

  /** All of a file that nobody changes. */
  byte[] content(InodeId inode) {
    return use(
        vfs.open(inode, READ_ONLY, ROOT), file -> read(file, 0, (int) stat(inode).size() + 1));
  }

  SortedMap<String, Attributes> list(InodeId directory) {
    NavigableMap<String, Attributes> all = new TreeMap<>();
    readDirectory(
        directory,
        stream -> vfs.readDirectory(stream, 0, (name, _, child) -> take(name, child, all::put)));
    return all;
  }

  /** As a mount lists: the client decides which entries come with attributes. */
  void listNames(InodeId directory, BiConsumer<String, InodeId> entries) {
    readDirectory(
        directory,
        stream ->
            vfs.readDirectory(
                stream,
                0,
                (name, _, child) -> take(name, child.inode(), entries),
                (name, _, inode, _) -> take(name, inode, entries)));
  }

  private static <T> boolean take(byte[] name, T target, BiConsumer<String, T> entries) {
    if (!FileName.isDots(name)) {
      entries.accept(new String(name, StandardCharsets.UTF_8), target);
    }
    return true;
  }

  private void readDirectory(InodeId directory, Consumer<Vfs.OpenDirectory> read) {
    Vfs.OpenDirectory stream = vfs.openDirectory(directory);
    try {
      vfs.beginListing(directory, () -> 1);
      read.accept(stream);
    } finally {
      vfs.releaseDirectory(stream);
    }
  }

  @Override
  public boolean takesRecalls() {
    return true;
  }

  @Override
  public void invalidated(InodeId inode, boolean isLost) {
    invalidateAttributes(inode);
    policyOf(inode).ifPresent(policy -> policy.invalidated(inode, isLost));
  }

  private void invalidateAttributes(InodeId inode) {
    invalidations++;
    attributes.remove(inode);
  }

  @Override
  public void beforeRecall(InodeId inode) {
    policyOf(inode).ifPresent(policy -> policy.beforeRecall(inode));
  }

  @Override
  public long recalled(InodeId inode) {
    invalidateAttributes(inode);
    policyOf(inode).ifPresent(policy -> policy.recalled(inode));
    Long until = namedUntilNanos.get(inode);
    return until == null ? 0 : Math.max(0, until - clock.nanos());
  }

  @Override
  public OptionalLong attributesRecalled(InodeId inode) {
    if (open.contains(inode)) {
      return OptionalLong.of(recalled(inode));
    }
    return policyOf(inode)
        .map(policy -> policy.attributesRecalled(inode))
        .orElse(OptionalLong.empty());
  }

  @Override
  public void doubted(InodeId inode, boolean contentToo) {
    invalidateAttributes(inode);
    policyOf(inode).ifPresent(policy -> policy.doubted(inode, contentToo));
  }

  @Override
  public void doubted(InodeId parent, FileName name) {
    entries.remove(new Footprint.Entry(parent, name));
  }
}
