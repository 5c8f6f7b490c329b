package io.distfs.shared.libc;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemoryLayout;
import java.lang.foreign.MemorySegment;
import java.lang.invoke.MethodHandle;
import java.nio.charset.Charset;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * The functions of the C library that DistFS calls. Thread-safe.
 *
 * <p>An argument is a {@link Number}, a native {@link MemorySegment}, or a {@link String}, {@link
 * Path} or {@code byte[]}, which is copied to a C string. Nothing checks them against the
 * function's prototype.
 *
 * <p>All functions share one downcall handle, because linking each signature takes milliseconds of
 * a program's start. That works on Linux, on amd64 and arm64: an integer or pointer of any width
 * takes one register or stack slot, variadic or not, and a function ignores surplus arguments.
 */
public enum LibC {
  ACCEPT4,
  BIND,
  CHDIR,
  CHMOD,
  CLOSE,
  CONNECT,
  DUP3,
  FCHOWNAT,
  FCNTL,
  FDATASYNC,
  FLOCK,
  FTRUNCATE,
  GETGRGID_R(Result.ERROR_NUMBER),
  GETGRNAM_R(Result.ERROR_NUMBER),
  GETPAGESIZE,
  GETPID,
  GETPRIORITY(Result.SIGNED),
  GETPWNAM_R(Result.ERROR_NUMBER),
  GETPWUID_R(Result.ERROR_NUMBER),
  GETSID,
  GETSOCKOPT,
  IOCTL,
  LGETXATTR(Result.LONG),
  LINKAT,
  LISTEN,
  LSETXATTR,
  MADVISE,
  MEMFD_CREATE,
  MKDIRAT,
  MMAP(Result.LONG),
  MOUNT,
  MUNMAP,
  OPEN,
  OPENAT,
  POLL,
  POSIX_FALLOCATE(Result.ERROR_NUMBER),
  POSIX_SPAWN_FILE_ACTIONS_ADDDUP2(Result.ERROR_NUMBER),
  POSIX_SPAWN_FILE_ACTIONS_DESTROY(Result.ERROR_NUMBER),
  POSIX_SPAWN_FILE_ACTIONS_INIT(Result.ERROR_NUMBER),
  POSIX_SPAWNP(Result.ERROR_NUMBER),
  PREAD(Result.LONG),
  PTHREAD_KILL(Result.ERROR_NUMBER),
  PTHREAD_SELF(Result.LONG),
  PWRITE(Result.LONG),
  READ(Result.LONG),
  READV(Result.LONG),
  RECVMSG(Result.LONG),
  SCHED_GETSCHEDULER,
  SCHED_SETSCHEDULER,
  SENDMSG(Result.LONG),
  SETPRIORITY,
  SETSID,
  SETXATTR,
  SHUTDOWN,
  SIGINTERRUPT,
  SIGNAL(Result.LONG),
  SOCKET,
  SOCKETPAIR,
  STATFS,
  STATX,
  SYMLINKAT,
  SYNCFS,
  SYSCALL(Result.LONG),
  UMOUNT2,
  UNLINKAT,
  UNSHARE,
  UTIMENSAT,
  WAITPID,
  WRITE(Result.LONG),
  WRITEV(Result.LONG);

  /** syscall(2) takes a number and six arguments. */
  private static final int ARGUMENTS_MAX = 7;

  private static final int RESTARTS_MAX = 1000;

  private final Result result;

  @SuppressWarnings("ImmutableEnumChecker") // a cache, which every thread would fill alike
  private volatile @Nullable MemorySegment address;

  /** What a function returns. */
  private enum Result {
    /** An int, which is -1 if errno is set. The upper half of the register is undefined. */
    INT,
    /** As {@link #INT}, for a long, ssize_t or pointer. */
    LONG,
    /** 0, or the errno itself. */
    ERROR_NUMBER,
    /** An int of which no value shows a failure. */
    SIGNED
  }

  LibC() {
    this(Result.INT);
  }

  LibC(Result result) {
    this.result = result;
  }

  /**
   * Calls a function whose result fits an int.
   *
   * @throws FsException with the errno
   */
  public int call(Object... arguments) {
    return checked(tryCall(arguments));
  }

  /** As {@link #call}, but repeats the call after EINTR. */
  public int callRestarting(Object... arguments) {
    return checked(tryCallRestarting(arguments));
  }

  /** As {@link #tryCall}, but repeats the call after EINTR. */
  long tryCallRestarting(Object... arguments) {
    long value = tryCall(arguments);
    for (int i = 0; i < RESTARTS_MAX && value == -Errno.EINTR.number(); i++) {
      value = tryCall(arguments);
    }
    return value;
  }

  /** Returns the function's result, or the negated errno. */
  public long tryCall(Object... arguments) {
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment[] words = new MemorySegment[ARGUMENTS_MAX];
      Arrays.fill(words, MemorySegment.NULL);
      for (int i = 0; i < arguments.length; i++) {
        words[i] = word(arena, arguments[i]);
      }
      MemorySegment state = arena.allocate(Downcall.STATE);
      long value = Downcall.invoke(address(), state, words);
      return switch (result) {
        case INT -> (int) value == -1 ? -Downcall.errno(state) : (int) value;
        case LONG -> value == -1 ? -Downcall.errno(state) : value;
        case ERROR_NUMBER -> -(int) value;
        case SIGNED -> (int) value;
      };
    }
  }

  /** The errno in a negative result of {@link #tryCall}. */
  public static Errno errno(long failure) {
    return Errno.of((int) -failure);
  }

  int checked(long value) {
    if (value >= 0 || result == Result.SIGNED) {
      return Math.toIntExact(value);
    }
    Errno errno = errno(value);
    // Errno has only the numbers that a filesystem returns, and gives EIO for the others.
    String cause = errno.number() == -value ? errno.words() : "errno " + -value;
    throw new FsException(errno, symbol() + ": " + cause);
  }

  /** Looked up on first use, so that an old C library fails only the callers of what it lacks. */
  public MemorySegment address() {
    MemorySegment found = address;
    if (found == null) {
      found = Linker.nativeLinker().defaultLookup().findOrThrow(symbol());
      address = found;
    }
    return found;
  }

  private String symbol() {
    return name().toLowerCase(Locale.ROOT);
  }

  /** Numbers pass as pointers, not the reverse: the linker keeps a segment's arena open. */
  private static MemorySegment word(Arena arena, Object argument) {
    return switch (argument) {
      case Number number -> MemorySegment.ofAddress(number.longValue());
      case MemorySegment memory -> memory;
      case byte[] bytes -> terminated(arena, bytes);
      case String text -> string(arena, text);
      case Path path -> string(arena, path.toString());
      default -> throw new IllegalArgumentException("no C type for " + argument.getClass());
    };
  }

  /** A path's bytes, in the encoding Java itself reads paths with. */
  public static byte[] bytes(String path) {
    return path.getBytes(Charset.forName(System.getProperty("sun.jnu.encoding")));
  }

  /** A C string of {@link #bytes}. */
  public static MemorySegment string(Arena arena, String text) {
    return terminated(arena, bytes(text));
  }

  private static MemorySegment terminated(Arena arena, byte[] bytes) {
    return arena.allocate(bytes.length + 1L).copyFrom(MemorySegment.ofArray(bytes));
  }

  /** For what a method handle is declared to throw, which no downcall does. */
  static RuntimeException unexpected(Throwable thrown) {
    if (thrown instanceof Error error) {
      throw error;
    }
    if (thrown instanceof RuntimeException exception) {
      return exception;
    }
    return new IllegalStateException("a downcall throws nothing", thrown);
  }

  /** A class of its own, so that the first call links it. */
  private static final class Downcall {
    static final MemoryLayout STATE = Linker.Option.captureStateLayout();

    private static final long ERRNO =
        STATE.byteOffset(MemoryLayout.PathElement.groupElement("errno"));

    @SuppressWarnings("restricted") // as safe as the arguments fit the function
    private static final MethodHandle HANDLE =
        Linker.nativeLinker()
            .downcallHandle(
                FunctionDescriptor.of(
                    JAVA_LONG, ADDRESS, ADDRESS, ADDRESS, ADDRESS, ADDRESS, ADDRESS, ADDRESS),
                Linker.Option.captureCallState("errno"),
                Linker.Option.firstVariadicArg(0));

    private Downcall() {}

    static long invoke(MemorySegment function, MemorySegment state, MemorySegment[] words) {
      try {
        return (long)
            HANDLE.invokeExact(
                function, state, words[0], words[1], words[2], words[3], words[4], words[5],
                words[6]);
      } catch (Throwable e) {
        throw unexpected(e);
      }
    }

    static int errno(MemorySegment state) {
      return state.get(JAVA_INT, ERRNO);
    }
  }
}
