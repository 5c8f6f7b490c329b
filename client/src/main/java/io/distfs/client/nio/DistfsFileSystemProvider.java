package io.distfs.client.nio;

import io.distfs.client.call.CompoundCall;
import io.distfs.client.path.Entry;
import io.distfs.client.vfs.Vfs;
import io.distfs.shared.cluster.HostPort;
import io.distfs.shared.error.FsException;
import io.distfs.shared.fs.Attributes;
import io.distfs.shared.fs.FileType;
import java.io.IOException;
import java.net.URI;
import java.nio.channels.FileChannel;
import java.nio.channels.SeekableByteChannel;
import java.nio.file.AccessMode;
import java.nio.file.CopyOption;
import java.nio.file.DirectoryStream;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileStore;
import java.nio.file.FileSystem;
import java.nio.file.FileSystemAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.FileSystemNotFoundException;
import java.nio.file.LinkOption;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributeView;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.FileAttributeView;
import java.nio.file.attribute.FileOwnerAttributeView;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.PosixFileAttributes;
import java.nio.file.attribute.UserDefinedFileAttributeView;
import java.nio.file.spi.FileSystemProvider;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * The provider for {@code distfs://HOST:PORT/PATH}, which {@link FileSystems} finds on the class
 * path. See docs/guide/java-client.md. Thread-safe.
 */
public final class DistfsFileSystemProvider extends FileSystemProvider {
  static final String SCHEME = "distfs";

  private static final int FILE_MODE = 0666;
  private static final int DIRECTORY_MODE = 0777;

  private static final Map<Class<?>, String> POSIX_VIEWS =
      Map.of(
          BasicFileAttributeView.class,
          "basic",
          FileOwnerAttributeView.class,
          "owner",
          PosixFileAttributeView.class,
          "posix");

  private final Map<HostPort, DistfsFileSystem> fileSystems = new ConcurrentHashMap<>();

  @Override
  public String getScheme() {
    return SCHEME;
  }

  @Override
  public FileSystem newFileSystem(URI uri, Map<String, ?> environment) throws IOException {
    return newFileSystem(uri, environment, Caller.ofThisProcess());
  }

  /** Internal: acts as another user than the process. */
  public FileSystem newFileSystem(URI uri, Map<String, ?> environment, Caller caller)
      throws IOException {
    HostPort server = serverOf(uri);
    if (!fileSystems.containsKey(server)) {
      DistfsFileSystem created = connect(server, environment, caller);
      if (fileSystems.putIfAbsent(server, created) == null) {
        return created;
      }
      created.close();
    }
    throw new FileSystemAlreadyExistsException(
        uri + " is open; FileSystems.getFileSystem returns it");
  }

  private DistfsFileSystem connect(HostPort server, Map<String, ?> environment, Caller caller)
      throws IOException {
    Vfs vfs = Connection.open(server, environment);
    try {
      return new DistfsFileSystem(this, server, vfs, caller);
    } catch (FsException e) {
      vfs.close();
      throw Failures.of(e, server.toString(), null);
    }
  }

  @Override
  public FileSystem getFileSystem(URI uri) {
    return existing(uri);
  }

  @Override
  public Path getPath(URI uri) {
    return DistfsPath.ofUri(existing(uri), uri);
  }

  private DistfsFileSystem existing(URI uri) {
    DistfsFileSystem open = fileSystems.get(serverOf(uri));
    if (open == null) {
      throw new FileSystemNotFoundException(
          uri + " is not open; call FileSystems.newFileSystem first");
    }
    return open;
  }

  void forget(HostPort server, DistfsFileSystem closed) {
    fileSystems.remove(server, closed);
  }

  private static HostPort serverOf(URI uri) {
    String authority = uri.getAuthority();
    if (!SCHEME.equalsIgnoreCase(uri.getScheme())
        || authority == null
        || authority.contains("@")
        || uri.getQuery() != null
        || uri.getFragment() != null) {
      throw new IllegalArgumentException("the URI must have the form distfs://HOST:PORT/PATH");
    }
    try {
      return HostPort.parse(authority);
    } catch (FsException e) {
      throw new IllegalArgumentException(
          e.detail() + "; further servers go into the environment", e);
    }
  }

  @Override
  public FileChannel newFileChannel(
      Path path, Set<? extends OpenOption> options, FileAttribute<?>... attributes)
      throws IOException {
    return open(DistfsPath.cast(path), Options.Open.of(options), attributes, true);
  }

  /** The JDK builds streams on this, and an interrupt closes no stream of its own provider. */
  @Override
  public SeekableByteChannel newByteChannel(
      Path path, Set<? extends OpenOption> options, FileAttribute<?>... attributes)
      throws IOException {
    return open(DistfsPath.cast(path), Options.Open.of(options), attributes, false);
  }

  private static FileChannel open(
      DistfsPath path, Options.Open how, FileAttribute<?>[] attributes, boolean isInterruptible)
      throws IOException {
    int mode =
        Options.mode(
            how.isExclusive() ? Options.narrowIfTemporary(FILE_MODE) : FILE_MODE, attributes);
    if (how.isExclusive() && path.endsWith(".")) {
      throw new FileAlreadyExistsException(path.toString());
    }
    return DistfsChannel.open(path, how, mode, isInterruptible);
  }

  @Override
  public DirectoryStream<Path> newDirectoryStream(
      Path directory, DirectoryStream.Filter<? super Path> filter) throws IOException {
    return Listing.open(DistfsPath.cast(directory), filter);
  }

  @Override
  public void createDirectory(Path directory, FileAttribute<?>... attributes) throws IOException {
    Attributes _ =
        tree(directory)
            .makeNode(
                DistfsPath.cast(directory),
                FileType.DIRECTORY.modeBits()
                    | Options.mode(Options.narrowIfTemporary(DIRECTORY_MODE), attributes),
                0);
  }

  @Override
  public void createSymbolicLink(Path link, Path target, FileAttribute<?>... attributes)
      throws IOException {
    if (attributes.length > 0) {
      throw new UnsupportedOperationException("a symbolic link takes no attributes at creation");
    }
    Attributes _ = tree(link).makeSymlink(DistfsPath.cast(link), DistfsPath.cast(target).bytes());
  }

  @Override
  public void createLink(Path link, Path existing) throws IOException {
    if (!tree(link).equals(tree(existing))) {
      throw new FileSystemException(
          link.toString(), existing.toString(), "the paths belong to two filesystems");
    }
    tree(link).link(DistfsPath.cast(link), DistfsPath.cast(existing));
  }

  @Override
  public Path readSymbolicLink(Path link) throws IOException {
    DistfsPath own = DistfsPath.cast(link);
    return DistfsPath.of(own.getFileSystem(), tree(own).readLink(own).toByteArray());
  }

  @Override
  public void delete(Path path) throws IOException {
    tree(path).delete(DistfsPath.cast(path));
  }

  @Override
  public void copy(Path source, Path target, CopyOption... options) throws IOException {
    Options.Copy how = Options.Copy.ofCopy(options);
    CompoundCall.run(() -> Transfers.copy(DistfsPath.cast(source), DistfsPath.cast(target), how));
  }

  @Override
  public void move(Path source, Path target, CopyOption... options) throws IOException {
    Options.Copy how = Options.Copy.ofMove(options);
    CompoundCall.run(() -> Transfers.move(DistfsPath.cast(source), DistfsPath.cast(target), how));
  }

  @Override
  public boolean isSameFile(Path one, Path other) throws IOException {
    return one.equals(other)
        || (Objects.requireNonNull(other) instanceof DistfsPath own
            && keyOf(DistfsPath.cast(one)).equals(keyOf(own)));
  }

  private static Object keyOf(DistfsPath path) throws IOException {
    return path.getFileSystem().keyOf(tree(path).at(path, true, Entry::existing));
  }

  @Override
  public boolean isHidden(Path path) {
    Path name = DistfsPath.cast(path).getFileName();
    return name != null && name.toString().startsWith(".");
  }

  @Override
  public FileStore getFileStore(Path path) throws IOException {
    DistfsPath own = DistfsPath.cast(path);
    Attributes directory =
        tree(own)
            .at(
                own,
                true,
                entry ->
                    entry.existing().type() == FileType.DIRECTORY
                        ? entry.existing()
                        : entry.parent());
    return new DistfsStore(own, directory.inode());
  }

  @Override
  public void checkAccess(Path path, AccessMode... modes) throws IOException {
    tree(path).checkAccess(DistfsPath.cast(path), modes);
  }

  @Override
  public <V extends FileAttributeView> @Nullable V getFileAttributeView(
      Path path, Class<V> type, LinkOption... options) {
    DistfsPath own = DistfsPath.cast(path);
    boolean follows = Options.followsLinks(options);
    if (type == UserDefinedFileAttributeView.class) {
      return type.cast(new UserView(own, follows));
    }
    String name = POSIX_VIEWS.get(type);
    return name == null ? null : type.cast(new PosixView(name, own, follows));
  }

  @Override
  public <A extends BasicFileAttributes> A readAttributes(
      Path path, Class<A> type, LinkOption... options) throws IOException {
    if (!type.isAssignableFrom(PosixFileAttributes.class)) {
      throw new UnsupportedOperationException(type.getSimpleName() + " are not available");
    }
    return type.cast(
        new PosixView("posix", DistfsPath.cast(path), Options.followsLinks(options))
            .readAttributes());
  }

  @Override
  public Map<String, Object> readAttributes(Path path, String attributes, LinkOption... options)
      throws IOException {
    return NamedAttributes.read(DistfsPath.cast(path), attributes, Options.followsLinks(options));
  }

  @Override
  public void setAttribute(Path path, String attribute, Object value, LinkOption... options)
      throws IOException {
    NamedAttributes.write(DistfsPath.cast(path), attribute, value, Options.followsLinks(options));
  }

  private static Tree tree(Path path) {
    return DistfsPath.cast(path).getFileSystem().tree();
  }
}
