package io.distfs.client.nio;

import static io.distfs.shared.libc.OpenFlags.O_APPEND;
import static io.distfs.shared.libc.OpenFlags.O_EXCL;
import static io.distfs.shared.libc.OpenFlags.O_RDWR;
import static io.distfs.shared.libc.OpenFlags.O_TRUNC;
import static io.distfs.shared.libc.OpenFlags.O_WRONLY;

import java.nio.file.CopyOption;
import java.nio.file.LinkOption;
import java.nio.file.OpenOption;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileAttribute;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;

/** Reads the options of the JDK's file operations, and rejects what its provider rejects. */
final class Options {
  private static final int OWNER_BITS = 0700;

  /** Leaves room for providers that wrap this one. */
  private static final int CALLERS_MAX = 32;

  private Options() {}

  /** How to open a file. Options that need writing are cleared without it. */
  record Open(
      boolean reads,
      boolean writes,
      boolean appends,
      boolean truncates,
      boolean creates,
      boolean isExclusive,
      boolean followsLinks,
      boolean deletes,
      boolean syncs,
      boolean syncsAll) {

    static Open of(Set<? extends OpenOption> options) {
      requireKnown(
          options, option -> option instanceof StandardOpenOption || option instanceof LinkOption);
      boolean appends = options.contains(StandardOpenOption.APPEND);
      boolean truncates = options.contains(StandardOpenOption.TRUNCATE_EXISTING);
      if (appends && (truncates || options.contains(StandardOpenOption.READ))) {
        throw new IllegalArgumentException("APPEND excludes READ and TRUNCATE_EXISTING");
      }
      boolean writes = appends || options.contains(StandardOpenOption.WRITE);
      boolean isExclusive = writes && options.contains(StandardOpenOption.CREATE_NEW);
      boolean deletes = options.contains(StandardOpenOption.DELETE_ON_CLOSE);
      return new Open(
          !writes || options.contains(StandardOpenOption.READ),
          writes,
          appends,
          writes && truncates,
          isExclusive || (writes && options.contains(StandardOpenOption.CREATE)),
          isExclusive,
          !isExclusive && !deletes && !options.contains(LinkOption.NOFOLLOW_LINKS),
          deletes,
          options.contains(StandardOpenOption.SYNC) || options.contains(StandardOpenOption.DSYNC),
          options.contains(StandardOpenOption.SYNC));
    }

    /** The flags of open(2) for a file that exists. */
    int flags() {
      int access = reads ? O_RDWR : O_WRONLY;
      return (writes ? access : 0) | (appends ? O_APPEND : 0) | (truncates ? O_TRUNC : 0);
    }

    int creationFlags() {
      return flags() | O_EXCL;
    }
  }

  /** How to copy or move. */
  record Copy(boolean replaces, boolean keepsAttributes, boolean followsLinks, boolean isAtomic) {
    static Copy ofCopy(CopyOption... options) {
      List<CopyOption> all = known(StandardCopyOption.ATOMIC_MOVE, options);
      return new Copy(
          all.contains(StandardCopyOption.REPLACE_EXISTING),
          all.contains(StandardCopyOption.COPY_ATTRIBUTES),
          !all.contains(LinkOption.NOFOLLOW_LINKS),
          false);
    }

    static Copy ofMove(CopyOption... options) {
      List<CopyOption> all = known(StandardCopyOption.COPY_ATTRIBUTES, options);
      return new Copy(
          all.contains(StandardCopyOption.REPLACE_EXISTING),
          true,
          false,
          all.contains(StandardCopyOption.ATOMIC_MOVE));
    }

    private static List<CopyOption> known(CopyOption excluded, CopyOption... options) {
      List<CopyOption> all = List.of(options);
      requireKnown(
          all,
          option ->
              !option.equals(excluded)
                  && (option instanceof StandardCopyOption || option instanceof LinkOption));
      return all;
    }
  }

  static boolean followsLinks(LinkOption... options) {
    return !List.of(options).contains(LinkOption.NOFOLLOW_LINKS);
  }

  /** The permission bits of a new file. */
  static int mode(int usual, FileAttribute<?>... attributes) {
    int mode = usual;
    for (FileAttribute<?> attribute : attributes) {
      if (!attribute.name().equals("posix:permissions")) {
        throw new UnsupportedOperationException(
            "'" + attribute.name() + "' cannot be set at creation");
      }
      mode = InodeAttributes.modeOf((Set<?>) attribute.value());
    }
    return mode;
  }

  /**
   * Leaves only the owner's bits if the caller is Files.createTempFile or createTempDirectory. They
   * ask only the JDK's own provider for that mode, and their arguments are like any other caller's.
   */
  static int narrowIfTemporary(int mode) {
    boolean isTemporary =
        StackWalker.getInstance()
            .walk(
                frames ->
                    frames
                        .limit(CALLERS_MAX)
                        .anyMatch(
                            frame -> frame.getClassName().equals("java.nio.file.TempFileHelper")));
    return isTemporary ? mode & OWNER_BITS : mode;
  }

  private static <T> void requireKnown(Collection<T> options, Predicate<T> isKnown) {
    for (T option : options) {
      if (!isKnown.test(Objects.requireNonNull(option))) {
        throw new UnsupportedOperationException("the option " + option + " is not supported here");
      }
    }
  }
}
