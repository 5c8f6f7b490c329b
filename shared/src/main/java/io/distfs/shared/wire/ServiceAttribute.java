package io.distfs.shared.wire;

import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.fs.ByteString;
import io.distfs.shared.message.Answer;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/**
 * The unlisted attributes by which a mount serves commands of users who may not connect to the
 * servers. The kernel checks no file permission for {@code system.*}, so the mount does; it still
 * refuses to set one on a read-only mount. Internal. Stateless.
 *
 * <p>Numbers follow the name, each behind a dot. What is read is an encoded {@link Answer}.
 */
public enum ServiceAttribute {
  /** Read: {@link Answer.Node}, with the inode's ID, which in a snapshot is not its st_ino. */
  INODE(0),
  /** Read: {@link Answer.Limits} of the directory and the caller. */
  QUOTAS(0),
  /** Read: {@link Answer.Snapshots} of the directory, after a number. */
  SNAPSHOTS(1),
  /** Read: {@link Answer.Trash} of a directory of the trash, from a cookie. */
  TRASH(2),
  /**
   * Set: restores from a directory of the trash the entry with a cookie and inode. The value is its
   * new path, relative to this directory.
   */
  RESTORE(3),
  /**
   * Set: purges the caller's files that were removed here or below at least so many seconds ago.
   */
  EMPTY(1);

  private static final String PREFIX = "system.distfs.";
  private static final ByteBuffer PREFIX_BYTES = ByteString.of(PREFIX).asBuffer();
  private static final Pattern NUMBER = Pattern.compile("\\d{1,19}");

  private final int numbers;

  ServiceAttribute(int numbers) {
    this.numbers = numbers;
  }

  /** An attribute with its numbers. */
  public record Call(ServiceAttribute attribute, List<Long> numbers) {}

  /** The name that stands for this attribute with these numbers. */
  public String with(long... values) {
    return LongStream.of(values)
        .mapToObj(value -> "." + value)
        .collect(Collectors.joining("", PREFIX + name().toLowerCase(Locale.ROOT), ""));
  }

  /** Whether a name is reserved for these attributes. */
  public static boolean isReserved(ByteString name) {
    return name.length() > PREFIX.length()
        && name.asBuffer().slice(0, PREFIX.length()).equals(PREFIX_BYTES);
  }

  /** Reverses {@link #with}; EOPNOTSUPP for any other name. */
  public static Call parse(ByteString name) {
    String text = new String(name.toByteArray(), StandardCharsets.ISO_8859_1);
    List<Long> values = new ArrayList<>();
    for (String word : text.split("\\.", -1)) {
      if (NUMBER.matcher(word).matches()) {
        values.add(Long.parseUnsignedLong(word));
      }
    }
    long[] array = values.stream().mapToLong(Long::longValue).toArray();
    return Stream.of(values())
        .filter(one -> one.numbers == array.length && one.with(array).equals(text))
        .findAny()
        .map(one -> new Call(one, List.copyOf(values)))
        .orElseThrow(() -> new FsException(Errno.EOPNOTSUPP, "no attribute " + name));
  }
}
