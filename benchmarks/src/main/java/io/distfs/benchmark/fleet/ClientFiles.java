package io.distfs.benchmark.fleet;

import static io.distfs.shared.libc.OpenFlags.O_CREAT;
import static io.distfs.shared.libc.OpenFlags.O_RDONLY;
import static io.distfs.shared.libc.OpenFlags.O_WRONLY;

import io.distfs.client.access.AccessTimePolicy;
import io.distfs.client.journal.StateJournal;
import io.distfs.client.machine.Enrolment;
import io.distfs.client.machine.Machine;
import io.distfs.client.vfs.ClientSettings;
import io.distfs.client.vfs.InvalidationListener;
import io.distfs.client.vfs.ResumableClient;
import io.distfs.client.vfs.Vfs;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.fs.Attributes;
import io.distfs.shared.fs.Credentials;
import io.distfs.shared.fs.FileName;
import io.distfs.shared.fs.NewMode;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.transport.Identity;
import io.distfs.shared.transport.NettyRpcClient;
import io.distfs.shared.transport.ServerTrust;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Files by path on a client that uses leases and write-behind, as a mount does. Content follows
 * from a seed, and every read checks it. Thread-safe.
 */
final class ClientFiles implements AutoCloseable {
  private static final int REQUEST_BYTES = 128 << 10;

  /** Smaller than a mount's, since all clients share one machine. */
  private static final long BUFFER_BYTES = 16 << 20;

  /** Content is cut from this: generating each byte would cost more than the filesystem does. */
  private static final ByteBuffer NOISE = noise();

  private final Vfs vfs;

  /** As the kernel's dentries. No directory is moved or removed. */
  private final Map<Path, InodeId> directories = new ConcurrentHashMap<>();

  private static ByteBuffer noise() {
    byte[] bytes = new byte[8 * REQUEST_BYTES];
    new SplittableRandom(0).nextBytes(bytes);
    return ByteBuffer.wrap(bytes);
  }

  /** Registers the key that all clients of a run share: creating one takes a second. */
  static void enrol(Path directory, String token) {
    Enrolment.ensure(machine(directory), ServerProcess.ADDRESSES, () -> token);
  }

  private static Machine machine(Path directory) {
    return new Machine(
        directory.resolve("key.p12"), ServerProcess.ADDRESSES, ClientSettings.SERVER_USER_DEFAULT);
  }

  /** Opens a session from this client's own address, with the key in the directory. */
  ClientFiles(int client, Path directory) {
    Machine machine = machine(directory);
    String address = "10.98.%d.%d".formatted(client / 250, client % 250 + 1);
    NettyRpcClient rpc =
        new NettyRpcClient(
            new Identity(Identity.Role.CLIENT, null, null),
            ServerTrust.user(ClientSettings.SERVER_USER_DEFAULT),
            address,
            machine.tls());
    ClientSettings settings =
        new ClientSettings(
            ServerProcess.ADDRESSES,
            "client" + client,
            ClientSettings.OPERATION_DEADLINE_DEFAULT,
            ClientSettings.CACHE_TIMEOUT_DEFAULT,
            BUFFER_BYTES,
            BUFFER_BYTES,
            ClientSettings.READAHEAD_BYTES_MAX_DEFAULT,
            Duration.ofSeconds(1),
            AccessTimePolicy.DEFAULT,
            false,
            ClientSettings.SERVER_USER_DEFAULT,
            machine,
            true);
    vfs =
        ResumableClient.connectOver(rpc, settings, StateJournal.NONE, settings.operationDeadline())
            .monitored()
            .vfs();
    vfs.onInvalidate(
        new InvalidationListener() {
          @Override
          public void invalidated(InodeId inode, boolean isLost) {
            // There is no kernel cache to invalidate.
          }

          @Override
          public boolean takesRecalls() {
            return true;
          }
        });
  }

  void makeDirectory(Path path) {
    Attributes _ = vfs.makeNode(parent(path), name(path), NewMode.of(040755), 0, Credentials.ROOT);
  }

  /** Lists a directory with attributes. EIO unless it has so many entries. */
  void list(Path path, int expected) {
    List<Attributes> entries = new ArrayList<>();
    Vfs.OpenDirectory directory = vfs.openDirectory(find(path));
    try {
      vfs.readDirectory(directory, 0, (_, _, attributes) -> entries.add(attributes));
    } finally {
      vfs.releaseDirectory(directory);
    }
    int count = entries.size() - 2; // . and ..
    if (count != expected) {
      throw new FsException(Errno.EIO, path + " has " + count + " entries, not " + expected);
    }
  }

  /** Looks a new name up, as the kernel does, and returns its directory. */
  private InodeId lookUpNew(Path path) {
    InodeId parent = parent(path);
    try {
      if (!vfs.isKnownAbsent(parent, name(path))) {
        Attributes _ = vfs.lookup(parent, name(path));
      }
    } catch (FsException e) {
      if (e.errno() != Errno.ENOENT) {
        throw e;
      }
    }
    return parent;
  }

  Vfs.OpenFile create(Path path) {
    return vfs.create(
        lookUpNew(path), name(path), NewMode.of(0100644), O_CREAT | O_WRONLY, Credentials.ROOT);
  }

  /** Creates, fills and closes a file. */
  void write(Path path, int bytes, long seed) {
    Vfs.OpenFile file = create(path);
    try {
      fill(file, bytes, seed);
      vfs.flush(file);
    } finally {
      vfs.release(file);
    }
  }

  void fill(Vfs.OpenFile file, int bytes, long seed) {
    SplittableRandom random = new SplittableRandom(seed);
    for (int offset = 0; offset < bytes; offset += REQUEST_BYTES) {
      int _ = vfs.write(file, offset, next(random, bytes - offset));
    }
  }

  /** Reads a file. EIO unless it has the content of {@link #fill}. */
  void read(Path path, int bytes, long seed) {
    SplittableRandom random = new SplittableRandom(seed);
    ByteBuffer buffer = ByteBuffer.allocate(Math.min(bytes, REQUEST_BYTES));
    Vfs.OpenFile file = vfs.open(find(path), O_RDONLY, Credentials.ROOT);
    try {
      for (int offset = 0; offset < bytes; offset += REQUEST_BYTES) {
        int _ = vfs.read(file, offset, buffer.clear());
        if (!buffer.flip().equals(next(random, bytes - offset))) {
          throw new FsException(Errno.EIO, path + " has wrong content at offset " + offset);
        }
      }
    } finally {
      vfs.release(file);
    }
  }

  private static ByteBuffer next(SplittableRandom random, int bytesLeft) {
    return NOISE.slice(
        random.nextInt(NOISE.capacity() - REQUEST_BYTES), Math.min(bytesLeft, REQUEST_BYTES));
  }

  void rename(Path from, Path to) {
    vfs.rename(parent(from), name(from), lookUpNew(to), name(to), 0, Credentials.ROOT);
  }

  void remove(Path path) {
    vfs.unlink(parent(path), name(path), Credentials.ROOT);
  }

  /** Makes all changes durable, and reports any that was lost. */
  void sync() {
    vfs.syncAll();
  }

  private InodeId find(Path path) {
    return vfs.lookup(parent(path), name(path)).inode();
  }

  private InodeId parent(Path path) {
    Path parent = path.getParent();
    if (parent == null) {
      return InodeId.ROOT;
    }
    InodeId inode = directories.get(parent);
    if (inode == null) {
      inode = find(parent);
      directories.put(parent, inode);
    }
    return inode;
  }

  private static FileName name(Path path) {
    return FileName.of(path.getFileName().toString());
  }

  @Override
  public void close() {
    vfs.close();
  }
}
