package io.distfs.shared.libc;

import static io.distfs.shared.libc.OpenFlags.O_CLOEXEC;
import static java.lang.foreign.ValueLayout.JAVA_BYTE;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;
import static java.lang.foreign.ValueLayout.JAVA_SHORT;

import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * A Unix socket that can pass open descriptors (unix(7), SCM_RIGHTS), which Java's channels cannot.
 * Every call throws FsException with its errno. One thread uses it; any may {@link #shutDown} it.
 */
public final class DescriptorSocket implements AutoCloseable {
  /** Of a message. */
  public static final int BYTES_MAX = 8192;

  /** Of a path, by the kernel's {@code sockaddr_un}. */
  public static final int PATH_BYTES_MAX = 107;

  private static final short AF_UNIX = 1;
  private static final int SOL_SOCKET = 1;
  private static final int SO_PEERCRED = 17;
  private static final int SCM_RIGHTS = 1;
  private static final int MSG_NOSIGNAL = 0x4000;
  private static final int MSG_CMSG_CLOEXEC = 0x40000000;
  private static final int SHUT_RDWR = 2;
  private static final int BACKLOG = 64;
  private static final int DESCRIPTORS_MAX = 2;

  /** {@code struct cmsghdr}: length, level and type; the descriptors follow. */
  private static final int CONTROL_HEADER_BYTES = 16;

  private final int descriptor;
  private final AtomicBoolean closed = new AtomicBoolean();

  /** The types of socket(2). */
  public enum Type {
    STREAM(1),
    DATAGRAM(2),
    PACKETS(5);

    private final int flags;

    Type(int number) {
      flags = number | O_CLOEXEC;
    }
  }

  /**
   * One message, without bytes at the end of the connection. The receiver closes its descriptors.
   */
  public record Packet(ByteBuffer bytes, List<Integer> descriptors) {}

  /** The process at the other end; its ID is 0 if it is outside this PID namespace. */
  public record Peer(int pid, int uid) {}

  /** Two connected sockets. */
  public record Pair(DescriptorSocket ours, DescriptorSocket theirs) {}

  /** Takes over an open socket. */
  public DescriptorSocket(int descriptor) {
    this.descriptor = descriptor;
  }

  public static Pair pair(Type type) {
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment ends = arena.allocate(JAVA_INT, 2);
      LibC.SOCKETPAIR.call(AF_UNIX, type.flags, 0, ends);
      return new Pair(
          new DescriptorSocket(ends.getAtIndex(JAVA_INT, 0)),
          new DescriptorSocket(ends.getAtIndex(JAVA_INT, 1)));
    }
  }

  /** Connects to a path; a leading '@' stands for the abstract namespace. */
  public static DescriptorSocket connect(Type type, String path) {
    return open(type, LibC.CONNECT, path);
  }

  /**
   * Listens for {@link Type#PACKETS}, in place of any socket at that path. Only root and this user
   * can connect.
   */
  public static DescriptorSocket listen(Path path) throws IOException {
    Files.createDirectories(
        Objects.requireNonNull(path.toAbsolutePath().getParent()),
        PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
    if (Files.isRegularFile(path) || Files.isDirectory(path)) {
      throw new IOException(path + " exists, and is not a socket");
    }
    Files.deleteIfExists(path);
    DescriptorSocket socket = open(Type.PACKETS, LibC.BIND, path.toString());
    try {
      Files.setPosixFilePermissions(path, PosixFilePermissions.fromString("rw-------"));
      LibC.LISTEN.call(socket.descriptor, BACKLOG);
      return socket;
    } catch (IOException | FsException e) {
      socket.close();
      throw e;
    }
  }

  private static DescriptorSocket open(Type type, LibC function, String path) {
    byte[] name = LibC.bytes(path);
    if (name.length > PATH_BYTES_MAX) {
      throw new FsException(
          Errno.ENAMETOOLONG, "the socket path " + path + " has over " + PATH_BYTES_MAX + " bytes");
    }
    if (path.startsWith("@")) {
      name[0] = 0;
    }
    DescriptorSocket socket = new DescriptorSocket(LibC.SOCKET.call(AF_UNIX, type.flags, 0));
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment address = arena.allocate((long) Short.BYTES + name.length, Short.BYTES);
      address.set(JAVA_SHORT, 0, AF_UNIX);
      address.asSlice(Short.BYTES).copyFrom(MemorySegment.ofArray(name));
      function.call(socket.descriptor, address, address.byteSize());
      return socket;
    } catch (FsException e) {
      socket.close();
      throw e;
    }
  }

  /** For a child to inherit. */
  public int descriptor() {
    return descriptor;
  }

  /** Waits for a connection; EINVAL after {@link #shutDown}. */
  public DescriptorSocket accept() {
    return new DescriptorSocket(LibC.ACCEPT4.callRestarting(descriptor, 0, 0, O_CLOEXEC));
  }

  public Peer peer() {
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment credentials = arena.allocate(JAVA_INT, 3);
      LibC.GETSOCKOPT.call(
          descriptor,
          SOL_SOCKET,
          SO_PEERCRED,
          credentials,
          arena.allocateFrom(JAVA_INT, (int) credentials.byteSize()));
      return new Peer(credentials.getAtIndex(JAVA_INT, 0), credentials.getAtIndex(JAVA_INT, 1));
    }
  }

  /** Sends copies of up to two descriptors with the bytes. */
  public void send(byte[] bytes, List<Integer> descriptors) {
    if (closed.get()) {
      throw new FsException(Errno.EBADF, "the socket is closed");
    }
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment control = MemorySegment.NULL;
      if (!descriptors.isEmpty()) {
        control = control(arena);
        ByteBuffer fields = control.asByteBuffer().order(ByteOrder.nativeOrder());
        fields
            .putLong(CONTROL_HEADER_BYTES + (long) descriptors.size() * Integer.BYTES)
            .putInt(SOL_SOCKET)
            .putInt(SCM_RIGHTS);
        descriptors.forEach(fields::putInt);
      }
      MemorySegment message = message(arena, arena.allocateFrom(JAVA_BYTE, bytes), control);
      LibC.SENDMSG.callRestarting(descriptor, message, MSG_NOSIGNAL);
    }
  }

  /** Whether {@link #receive} would return at once; waits for that up to the limit. */
  public boolean isReadable(Duration limit) {
    return FileDescriptors.poll(descriptor, FileDescriptors.POLLIN, limit) != 0;
  }

  /** Waits for a message, or for the end of the connection. */
  public Packet receive() {
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment data = arena.allocate(BYTES_MAX);
      MemorySegment control = control(arena);
      MemorySegment message = message(arena, data, control);
      int count = LibC.RECVMSG.callRestarting(descriptor, message, MSG_CMSG_CLOEXEC);
      List<Integer> descriptors = new ArrayList<>();
      for (long at = CONTROL_HEADER_BYTES; at < control.get(JAVA_LONG, 0); at += Integer.BYTES) {
        descriptors.add(control.get(JAVA_INT, at));
      }
      return new Packet(ByteBuffer.wrap(data.asSlice(0, count).toArray(JAVA_BYTE)), descriptors);
    }
  }

  private static MemorySegment control(Arena arena) {
    return arena.allocate(CONTROL_HEADER_BYTES + DESCRIPTORS_MAX * Integer.BYTES, Long.BYTES);
  }

  /** {@code struct msghdr}: name, vector and control, each with its length, and flags. */
  private static MemorySegment message(Arena arena, MemorySegment data, MemorySegment control) {
    MemorySegment vector = arena.allocateFrom(JAVA_LONG, data.address(), data.byteSize());
    return arena.allocateFrom(
        JAVA_LONG, 0, 0, vector.address(), 1, control.address(), control.byteSize(), 0);
  }

  /** Ends another thread's {@link #accept} or {@link #receive}. */
  public void shutDown() {
    if (!closed.get()) {
      LibC.SHUTDOWN.call(descriptor, SHUT_RDWR);
    }
  }

  @Override
  public void close() {
    if (closed.compareAndSet(false, true)) {
      FileDescriptors.close(descriptor);
    }
  }
}
