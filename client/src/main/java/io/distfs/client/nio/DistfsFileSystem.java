package io.distfs.client.nio;

import io.distfs.client.vfs.ClientIdentity;
import io.distfs.client.vfs.InvalidationListener;
import io.distfs.client.vfs.Vfs;
import io.distfs.shared.cluster.HostPort;
import io.distfs.shared.error.FsException;
import io.distfs.shared.fs.Attributes;
import io.distfs.shared.id.ClusterId;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.runtime.Scheduler;
import io.distfs.shared.runtime.ThreadKind;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.ClosedFileSystemException;
import java.nio.file.FileStore;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Path;
import java.nio.file.PathMatcher;
import java.nio.file.WatchService;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** One session with a cluster. Thread-safe. */
final class DistfsFileSystem extends FileSystem {
  private static final Logger LOG = LoggerFactory.getLogger(DistfsFileSystem.class);

  private final DistfsFileSystemProvider provider;
  private final HostPort server;
  private final Vfs vfs;
  private final ClientIdentity identity;
  private final Tree tree;
  private final LockTable locks = new LockTable();
  private final Principals principals = new Principals();
  private final Set<Closeable> opened = ConcurrentHashMap.newKeySet();
  private final AtomicBoolean isClosed = new AtomicBoolean();

  /** It only flushes: the program's own shutdown hooks may still use the filesystem. */
  private final Thread atExit =
      Scheduler.current().newThread(ThreadKind.PLATFORM, "distfs-exit", this::flush);

  private record FileKey(ClusterId cluster, InodeId inode) {}

  /** Takes leases, so that the client's caches are coherent. There are none above it. */
  private static final class NoCaches implements InvalidationListener {
    @Override
    public void invalidated(InodeId inode, boolean isLost) {}

    @Override
    public boolean takesRecalls() {
      return true;
    }
  }

  /** Takes the client over. */
  DistfsFileSystem(DistfsFileSystemProvider provider, HostPort server, Vfs vfs, Caller caller) {
    this.provider = provider;
    this.server = server;
    this.vfs = vfs;
    identity = ClientIdentity.of(vfs, caller.credentials());
    tree = new Tree(this, vfs, new Caller(identity.credentials(), caller.umask()));
    vfs.onInvalidate(new NoCaches());
    try {
      Runtime.getRuntime().addShutdownHook(atExit);
    } catch (IllegalStateException e) {
      LOG.debug("{} was opened while the JVM shuts down", this, e);
    }
  }

  static UnsupportedOperationException noWatchService() {
    return new UnsupportedOperationException("DistFS has no WatchService; poll the directory");
  }

  Tree tree() {
    return tree;
  }

  LockTable locks() {
    return locks;
  }

  Object keyOf(Attributes inode) {
    return new FileKey(identity.cluster(), inode.inode());
  }

  void requireOpen() {
    if (!isOpen()) {
      throw new ClosedFileSystemException();
    }
  }

  /** Has a channel or stream closed with the filesystem. */
  <T extends Closeable> T track(T resource) throws IOException {
    opened.add(resource);
    if (!isOpen()) {
      resource.close();
      throw new ClosedFileSystemException();
    }
    return resource;
  }

  void untrack(Closeable resource) {
    opened.remove(resource);
  }

  private void flush() {
    try {
      vfs.syncAll();
    } catch (FsException e) {
      LOG.error("writes to {} may be lost at the JVM's exit: {}", this, e.getMessage());
    }
  }

  @Override
  public void close() throws IOException {
    if (isClosed.getAndSet(true)) {
      return;
    }
    provider.forget(server, this);
    List<String> losses = new ArrayList<>();
    for (Closeable resource : opened) {
      try {
        resource.close();
      } catch (IOException e) {
        losses.add(String.valueOf(e.getMessage()));
      }
    }
    vfs.close();
    try {
      boolean _ = Runtime.getRuntime().removeShutdownHook(atExit);
    } catch (IllegalStateException e) {
      LOG.debug("{} was closed while the JVM shuts down", this, e);
    }
    losses.addAll(vfs.unsavedFiles());
    if (!losses.isEmpty()) {
      throw new IOException("not saved: " + String.join("; ", losses));
    }
  }

  @Override
  public DistfsFileSystemProvider provider() {
    return provider;
  }

  @Override
  public boolean isOpen() {
    return !isClosed.get();
  }

  @Override
  public boolean isReadOnly() {
    return identity.isReadOnly();
  }

  @Override
  public String getSeparator() {
    return "/";
  }

  @Override
  public Iterable<Path> getRootDirectories() {
    return List.of(getPath("/"));
  }

  @Override
  public Iterable<FileStore> getFileStores() {
    return List.of(new DistfsStore(DistfsPath.parse(this, "/"), vfs.root()));
  }

  @Override
  public Set<String> supportedFileAttributeViews() {
    return NamedAttributes.VIEWS;
  }

  @Override
  public Path getPath(String first, String... more) {
    return DistfsPath.parse(
        this,
        Stream.concat(Stream.of(first), Stream.of(more))
            .filter(part -> !part.isEmpty())
            .collect(Collectors.joining("/")));
  }

  /** The default provider's matchers look only at the text of a path. */
  @Override
  public PathMatcher getPathMatcher(String syntaxAndPattern) {
    return FileSystems.getDefault().getPathMatcher(syntaxAndPattern);
  }

  @Override
  public Principals getUserPrincipalLookupService() {
    return principals;
  }

  @Override
  public WatchService newWatchService() {
    throw noWatchService();
  }

  /** Its URI, without a path. */
  @Override
  public String toString() {
    return DistfsFileSystemProvider.SCHEME + "://" + server;
  }
}
