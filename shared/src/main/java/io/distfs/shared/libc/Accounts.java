package io.distfs.shared.libc;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_INT;

import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.proc.ProcessFiles;
import io.distfs.shared.setting.SettingsOwner;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.util.Locale;
import java.util.Optional;

/** The users and groups of this machine, including those of directory services. Stateless. */
public final class Accounts {
  /** The superuser's number. */
  public static final int ROOT = 0;

  /** One more is -1, which chown(2) takes for "unchanged". */
  private static final long ID_MAX = 0xFFFF_FFFEL;

  /** Both struct passwd and struct group begin with the name, the password and the ID. */
  private static final int ID_OFFSET = 16;

  private static final int ENTRY_BYTES = 48;

  /** For the strings of an entry, which include the name of every member of a group. */
  private static final int BUFFER_BYTES_MIN = 4 << 10;

  private static final int BUFFER_BYTES_MAX = 64 << 20;

  private record Entry(String name, long id) {}

  private Accounts() {}

  /**
   * The number of the account this process runs as.
   *
   * @throws FsException EIO if /proc is not there
   */
  public static int own() {
    return ofThisProcess("unix:uid");
  }

  /** The number of the group this process makes files for; errors as {@link #own}. */
  public static int ownGroup() {
    return ofThisProcess("unix:gid");
  }

  private static int ofThisProcess(String attribute) {
    try {
      return (Integer) Files.getAttribute(ProcessFiles.SELF.directory(), attribute);
    } catch (IOException e) {
      throw new FsException(Errno.EIO, "/proc is needed and cannot be read: " + e, e);
    }
  }

  /** Whether an account is the one of that name or, where no account has that name, number. */
  public static boolean is(int uid, String nameOrNumber) {
    return idOf(SettingsOwner.Kind.USER, nameOrNumber)
        .or(() -> number(nameOrNumber))
        .equals(Optional.of(Integer.toUnsignedLong(uid)));
  }

  /** The user or group with this number or name. EINVAL if there is none. */
  public static SettingsOwner parse(SettingsOwner.Kind kind, String text) {
    Optional<Long> id = number(text).or(() -> idOf(kind, text));
    if (id.isEmpty()) {
      throw new FsException(
          Errno.EINVAL,
          "no %s '%s' on this machine; give a name or a numeric ID"
              .formatted(kind.name().toLowerCase(Locale.ROOT), text));
    }
    return new SettingsOwner(kind, id.get());
  }

  /** The name of a user or group, or its number if it has none here. */
  public static String name(SettingsOwner account) {
    LibC function = account.kind() == SettingsOwner.Kind.USER ? LibC.GETPWUID_R : LibC.GETGRGID_R;
    return lookUp(function, account.id()).map(Entry::name).orElse(Long.toString(account.id()));
  }

  private static Optional<Long> number(String text) {
    return text.matches("[0-9]{1,10}")
        ? Optional.of(Long.parseLong(text)).filter(id -> id <= ID_MAX)
        : Optional.empty();
  }

  private static Optional<Long> idOf(SettingsOwner.Kind kind, String name) {
    LibC function = kind == SettingsOwner.Kind.USER ? LibC.GETPWNAM_R : LibC.GETGRNAM_R;
    return name.contains("\0")
        ? Optional.empty()
        : lookUp(function, name.getBytes(StandardCharsets.UTF_8)).map(Entry::id);
  }

  /** Empty after an error too: by getpwnam_r(3), several of them may mean "not found". */
  private static Optional<Entry> lookUp(LibC function, Object key) {
    for (int bytes = BUFFER_BYTES_MIN; bytes <= BUFFER_BYTES_MAX; bytes *= 4) {
      try (Arena arena = Arena.ofConfined()) {
        MemorySegment entry = arena.allocate(ENTRY_BYTES, Long.BYTES);
        MemorySegment found = arena.allocate(ADDRESS);
        long result = function.tryCallRestarting(key, entry, arena.allocate(bytes), bytes, found);
        if (result != -Errno.ERANGE.number()) {
          return found.get(ADDRESS, 0).address() == 0
              ? Optional.empty()
              : Optional.of(decode(entry));
        }
      }
    }
    return Optional.empty();
  }

  @SuppressWarnings("restricted") // the name is a C string
  private static Entry decode(MemorySegment entry) {
    return new Entry(
        entry.get(ADDRESS, 0).reinterpret(BUFFER_BYTES_MAX).getString(0),
        Integer.toUnsignedLong(entry.get(JAVA_INT, ID_OFFSET)));
  }
}
