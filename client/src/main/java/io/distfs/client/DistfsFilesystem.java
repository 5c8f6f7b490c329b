package io.distfs.client;

import static io.distfs.shared.libc.OpenFlags.O_CREAT;
import static io.distfs.shared.libc.OpenFlags.O_EXCL;
import static io.distfs.shared.libc.OpenFlags.O_RDONLY;
import static io.distfs.shared.libc.OpenFlags.O_TRUNC;
import static io.distfs.shared.libc.OpenFlags.O_WRONLY;

import io.distfs.client.call.CompoundCall;
import io.distfs.client.machine.Machine;
import io.distfs.client.nio.Caller;
import io.distfs.client.vfs.ClientSettings;
import io.distfs.client.vfs.DistfsClient;
import io.distfs.client.vfs.Vfs;
import io.distfs.shared.Supported;
import io.distfs.shared.cluster.HostPort;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.fs.Attributes;
import io.distfs.shared.fs.Credentials;
import io.distfs.shared.fs.FileName;
import io.distfs.shared.fs.FileType;
import io.distfs.shared.fs.NewMode;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.libc.Accounts;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/**
 * A DistFS filesystem for programs that need no mount: files by their paths. Thread-safe; to be
 * closed after use.
 *
 * <p>Paths begin at the top of the filesystem, with or without a slash, and are UTF-8. Symbolic
 * links are followed. Errors are {@link FsException}s with the errno a system call would give:
 * ENOENT where nothing has that name, ETIMEDOUT where no server answers in time. Permission bits
 * are not checked, as the kernel does that for a mount; what is made belongs to the account of this
 * process, and follows its umask.
 *
 * <p>For more than this class does (locks, extended attributes, writing within a file), take {@link
 * DistfsClient}, which it stands on.
 */
@Supported
public final class DistfsFilesystem implements AutoCloseable {
  private static final int FILE_MODE = 0666;
  private static final int DIRECTORY_MODE = FileType.DIRECTORY.modeBits() | 0777;

  /** Others may make and remove a file while it is being opened, but not again and again. */
  private static final int OPEN_TRIES_MAX = 8;

  private final Vfs vfs;
  private final PathWalk walk;
  private final Credentials self;
  private final int umask;

  DistfsFilesystem(Vfs vfs, Credentials self, int umask) {
    this.vfs = vfs;
    this.walk = new PathWalk(vfs);
    this.self = self;
    this.umask = umask;
  }

  /**
   * Connects to a cluster. Servers on other machines have to know this machine's key: it has one
   * once it has mounted them.
   *
   * @param servers some or all of its servers, as {@code host:port}, with commas between them
   * @throws FsException EINVAL for what is no address, ETIMEDOUT if no server answers
   */
  public static DistfsFilesystem open(String servers) {
    String name = "library:" + ProcessHandle.current().pid(); // for the servers' logs
    Credentials self = new Credentials(Accounts.own(), Accounts.ownGroup(), List.of());
    int umask = umaskOfThisProcess();
    List<HostPort> all = HostPort.parseAll(servers);
    Machine machine = new Machine(Machine.usualKey(), all, ClientSettings.SERVER_USER_DEFAULT);
    return new DistfsFilesystem(
        DistfsClient.connect(ClientSettings.defaults(all, name).withMachine(machine)), self, umask);
  }

  private static int umaskOfThisProcess() {
    try {
      return Caller.ofThisProcess().umask();
    } catch (IOException e) {
      throw new FsException(Errno.EIO, "/proc is needed and cannot be read: " + e, e);
    }
  }

  /** Whether a path leads to something. */
  public boolean exists(String path) {
    try {
      Attributes _ = attributes(path);
      return true;
    } catch (FsException e) {
      if (e.errno() == Errno.ENOENT || e.errno() == Errno.ENOTDIR) {
        return false;
      }
      throw e;
    }
  }

  /** Size, type, owner and times, as stat(2). */
  public Attributes attributes(String path) {
    return vfs.getAttributes(walk.resolve(path).inode());
  }

  /**
   * The whole content of a file.
   *
   * @throws FsException EFBIG for 2 GiB or more: read those as a stream
   */
  public byte[] read(String path) {
    try (ReadStream in = openForReading(path)) {
      return in.readRest();
    }
  }

  /** The content of a file from its beginning, of any size. */
  public InputStream newInputStream(String path) {
    return openForReading(path);
  }

  private ReadStream openForReading(String path) {
    Attributes file = walk.resolve(path);
    requireRegular(path, file);
    return new ReadStream(vfs, vfs.open(file.inode(), O_RDONLY, self));
  }

  /** Makes a file, or replaces the content of the one there is; durable when this returns. */
  public void write(String path, byte[] content) {
    try (WriteStream out = openForWriting(path)) {
      out.write(content, 0, content.length);
    }
  }

  /** As {@link #write}, of any size; durable when the stream is closed without an error. */
  public OutputStream newOutputStream(String path) {
    return openForWriting(path);
  }

  private WriteStream openForWriting(String path) {
    for (int tries = 1; ; tries++) {
      try {
        return new WriteStream(vfs, openOrCreate(path));
      } catch (FsException e) {
        boolean changedMeanwhile = e.errno() == Errno.EEXIST || e.errno() == Errno.ESTALE;
        if (!changedMeanwhile || tries == OPEN_TRIES_MAX) {
          throw e;
        }
      }
    }
  }

  private Vfs.OpenFile openOrCreate(String path) {
    Attributes file;
    try {
      file = walk.resolve(path);
    } catch (FsException e) {
      if (e.errno() != Errno.ENOENT) {
        throw e;
      }
      PathWalk.Place place = walk.place(path);
      NewMode mode = new NewMode(FILE_MODE, umask);
      return vfs.create(place.parent(), place.name(), mode, O_WRONLY | O_CREAT | O_EXCL, self);
    }
    requireRegular(path, file);
    return vfs.open(file.inode(), O_WRONLY | O_TRUNC, self);
  }

  private static void requireRegular(String path, Attributes file) {
    FileType type = FileType.ofMode(file.mode());
    if (type == FileType.DIRECTORY) {
      throw new FsException(Errno.EISDIR, path + " is a directory");
    }
    if (type != FileType.REGULAR) {
      throw new FsException(Errno.EINVAL, path + " is not a regular file: " + type);
    }
  }

  /**
   * The names in a directory, in no order, without "." and "..". Bytes that are not UTF-8 are shown
   * as U+FFFD; such a name cannot be given back to this class.
   */
  public List<String> list(String path) {
    Vfs.OpenDirectory directory = vfs.openDirectory(walk.resolve(path).inode());
    try {
      List<String> names = new ArrayList<>();
      vfs.readDirectory(
          directory,
          0,
          (name, cookie, attributes) -> {
            if (!FileName.isDots(name)) {
              names.add(new String(name, StandardCharsets.UTF_8));
            }
            return true;
          });
      return names;
    } finally {
      vfs.releaseDirectory(directory);
    }
  }

  /** Makes a directory and those above it, as far as they are missing. */
  public void createDirectories(String path) {
    CompoundCall.run(() -> createMissing(path));
  }

  private void createMissing(String path) {
    StringBuilder here = new StringBuilder();
    for (String name : PathWalk.names(path)) {
      here.append('/').append(name);
      if (!exists(here.toString())) {
        createDirectory(here.toString());
      }
    }
    if (FileType.ofMode(attributes(path).mode()) != FileType.DIRECTORY) {
      throw new FsException(Errno.ENOTDIR, path + " is not a directory");
    }
  }

  private void createDirectory(String path) {
    PathWalk.Place place = walk.place(path);
    NewMode mode = new NewMode(DIRECTORY_MODE, umask);
    try {
      Attributes _ = vfs.makeNode(place.parent(), place.name(), mode, 0, self);
    } catch (FsException e) {
      if (e.errno() != Errno.EEXIST) { // another's, who was faster
        throw e;
      }
    }
  }

  /** Moves a file or directory; what has the new name is replaced, as by rename(2). */
  public void move(String from, String to) {
    PathWalk.Place source = walk.place(from);
    PathWalk.Place target = walk.place(to);
    vfs.rename(source.parent(), source.name(), target.parent(), target.name(), 0, self);
  }

  /** Removes a file, a symbolic link itself, or an empty directory. */
  public void delete(String path) {
    PathWalk.Place place = walk.place(path);
    InodeId parent = place.parent();
    if (FileType.ofMode(vfs.lookup(parent, place.name()).mode()) == FileType.DIRECTORY) {
      vfs.removeDirectory(parent, place.name(), self);
    } else {
      vfs.unlink(parent, place.name(), self);
    }
  }

  /**
   * Ends the session.
   *
   * @throws FsException EIO if something written by a stream that was not closed is lost
   */
  @Override
  public void close() {
    vfs.close();
    List<String> unsaved = vfs.unsavedFiles();
    if (!unsaved.isEmpty()) {
      throw new FsException(Errno.EIO, "not saved: " + String.join("; ", unsaved));
    }
  }
}
