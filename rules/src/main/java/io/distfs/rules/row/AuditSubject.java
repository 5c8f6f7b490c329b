package io.distfs.rules.row;

import io.distfs.shared.fs.ByteString;
import java.util.List;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/**
 * What an audited command asks for. It holds values, not sentences, because every version must
 * store the same bytes. It never holds a secret. Immutable.
 *
 * @param directory the inode that the command names; 0 for none
 * @param name the kind says which; empty if it has none
 * @param numbers the kind says which
 */
public record AuditSubject(Kind kind, long directory, ByteString name, List<Long> numbers) {
  /** Room for an owner and for two numbers of every setting that a tag can name. */
  private static final int NUMBERS_MAX = 2 + 2 * 256;

  public AuditSubject {
    numbers = List.copyOf(numbers);
  }

  /** The tags, and the meaning of each kind's name and numbers, are part of the format. */
  public enum Kind {
    /** The snapshot's name. */
    SNAPSHOT_CREATE(1, 0),
    /** The snapshot's name. */
    SNAPSHOT_DELETE(2, 0),
    /** The tag of the owner's kind and its ID, then the tag and value of each setting. */
    SETTINGS(3, 2),
    /** The least age in seconds; for a part of the trash also the user. */
    TRASH_EMPTY(4, 1),
    /** The role's number, seconds of validity, uses. */
    TOKEN_CREATE(5, 3),
    /** The token. */
    TOKEN_REVOKE(6, 1),
    /** The machine's name; the token, or 0. */
    MOUNT_KEY_ADD(7, 1),
    /** The machine's name; the server. */
    SERVER_KEY_ADD(8, 1),
    /** The machine's name; the key, or 0 if it is unknown. */
    KEY_REMOVE(9, 1),
    /** The machine's name; the token and the replaced server, each or 0. */
    SERVER_JOIN(10, 2),
    /** The host's name; its port. */
    SERVER_REPLACE(11, 1),
    SERVER_PAIR(12, 0),
    /** The replication factor; 0 for automatic. */
    SERVER_COPIES(13, 1),
    /** The server. */
    SERVER_CANCEL_JOIN(14, 1),
    /** The server; 1 to start, 0 to cancel. */
    SERVER_DRAIN(15, 2),
    /** The server, seconds. */
    SERVER_QUIET(16, 2),
    /** The server. */
    SERVER_REMOVE(17, 1),
    /** The store's name. */
    STORE_ADD(18, 0),
    /** The store's name. */
    STORE_UPDATE(19, 0),
    /** The store's name. */
    STORE_REMOVE(20, 0),
    /** The store's name. */
    STORE_ADOPT(21, 0),
    STORE_KEY_SHOW(22, 0),
    /** The store's name; the seconds and the salt of the backup's ID. */
    BACKUP_DELETE(23, 2),
    /** The feature level. */
    UPGRADE(24, 1);

    private final int tag;
    private final int numbersMin;

    Kind(int tag, int numbersMin) {
      this.tag = tag;
      this.numbersMin = numbersMin;
    }

    private static Kind ofTag(int tag) {
      return Stream.of(values())
          .filter(kind -> kind.tag == tag)
          .findAny()
          .orElseThrow(() -> new CorruptStateException("audit row of the unknown kind " + tag));
    }
  }

  /** Without a directory or a name. */
  public static AuditSubject of(Kind kind, long... numbers) {
    return named(kind, "", numbers);
  }

  /** Without a directory. */
  public static AuditSubject named(Kind kind, String name, long... numbers) {
    return new AuditSubject(kind, 0, ByteString.of(name), LongStream.of(numbers).boxed().toList());
  }

  void write(ValueWriter out) {
    out.u8(kind.tag).i64(directory).bytes(name).i32(numbers.size());
    numbers.forEach(out::i64);
  }

  static AuditSubject read(ValueReader in) {
    Kind kind = Kind.ofTag(in.u8());
    long directory = in.i64();
    ByteString name = in.bytes();
    int count = in.count(NUMBERS_MAX);
    if (count < kind.numbersMin) {
      throw new CorruptStateException(
          "audit row of %s with %d numbers, want %d".formatted(kind, count, kind.numbersMin));
    }
    return new AuditSubject(
        kind, directory, name, LongStream.generate(in::i64).limit(count).boxed().toList());
  }
}
