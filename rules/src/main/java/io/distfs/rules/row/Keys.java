package io.distfs.rules.row;

import io.distfs.shared.fs.ByteString;
import io.distfs.shared.fs.FileName;
import io.distfs.shared.fs.Segment;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.id.ServerId;
import io.distfs.shared.id.SessionId;
import io.distfs.shared.key.KeyId;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.UUID;

/**
 * Layout of the keys: big-endian numbers, so that byte order is the order of numbers.
 *
 * <p>A segment's key holds its <em>last</em> byte, not its first: a forward scan from (inode, x)
 * then begins with the very segment that covers x, if one does.
 */
@SuppressWarnings("MutablePublicArray") // They stay in this module, and each entry reads several.
public final class Keys {
  /** Below every key. */
  public static final byte[] FIRST = {};

  /** Above every key: no id, tag or counter begins with so many one bits. */
  public static final byte[] END = endOfAll();

  public static final byte[] META_FORMAT = {1};
  public static final byte[] META_APPLIED = {2};
  public static final byte[] META_COUNTERS = {3};
  public static final byte[] META_CLUSTER = {4};
  public static final int META_MEMBERS_TAG = 7;
  public static final byte[] META_MEMBERS = {META_MEMBERS_TAG};
  public static final int META_FORMER_TAG = 8;
  public static final byte[] META_FORMER = {META_FORMER_TAG};
  public static final int META_ACCESS_TAG = 9;
  static final byte[] META_ACCESS = {META_ACCESS_TAG};
  public static final int META_TOKEN_TAG = 10;
  public static final int META_KEY_TAG = 11;
  public static final int META_RESERVED_TAG = 14;
  public static final byte[] META_RESERVED = {META_RESERVED_TAG};
  public static final int META_LOG_ENDS_TAG = 15;
  public static final byte[] META_LOG_ENDS = {META_LOG_ENDS_TAG};
  public static final int META_SESSION_TERM_TAG = 16;
  static final byte[] META_SESSION_TERM = {META_SESSION_TERM_TAG};
  public static final int META_SERVER_STATES_TAG = 17;
  public static final byte[] META_SERVER_STATES = {META_SERVER_STATES_TAG};
  public static final int META_TRASH_TAG = 18;
  static final byte[] META_TRASH = {META_TRASH_TAG};
  public static final int META_ORPHAN_FLOOR_TAG = 19;
  static final byte[] META_ORPHAN_FLOOR = {META_ORPHAN_FLOOR_TAG};
  public static final int META_REPACK_GRANT_TAG = 40;
  public static final byte[] META_REPACK_GRANT = {META_REPACK_GRANT_TAG};
  public static final int META_RECLAIM_TAG = 5;
  public static final int META_SNAPSHOTS_TAG = 30;
  public static final byte[] META_SNAPSHOTS = {META_SNAPSHOTS_TAG};
  public static final int META_USAGE_TAG = 50;
  static final byte[] META_USAGE = {META_USAGE_TAG};

  public static final int META_LINK_INDEX_TAG = 31;
  public static final byte[] META_LINK_INDEX = {META_LINK_INDEX_TAG};
  public static final int META_MOVE_GRANT_TAG = 41;
  public static final byte[] META_MOVE_GRANT = {META_MOVE_GRANT_TAG};
  public static final int META_WALK_TAG = 60;
  public static final int META_REFERENCE_BACKFILL_TAG = 61;
  public static final int META_SPARSE_TAG = 62;
  public static final int META_CUT_TAG = 63;

  public static final int META_SAVINGS_TAG = 20;
  public static final int META_SCOPES_TAG = 21;
  static final byte[] META_SCOPES = {META_SCOPES_TAG};
  public static final int META_NONCE_TAG = 6;

  public static final int SESSION_STATE_TAG = 1;
  public static final int SESSION_IDENTITY_TAG = 2;
  public static final int SESSION_GRANTS_TAG = 3;
  public static final int SESSION_HELD_TAG = 4;
  public static final int SESSION_NAMED_TAG = 5;
  public static final int SESSION_LEASES_TAG = 6;
  public static final int SESSION_WRITTEN_TAG = 7;
  public static final int SESSION_REVOKED_TAG = 8;
  public static final int SESSION_MODE_TAG = 9;
  public static final int SESSION_LATE_TAG = 10;
  public static final int SESSION_READER_TAG = 11;
  public static final int SESSION_MISSED_TAG = 12;
  public static final int SESSION_UPLOAD_TAG = 13;
  public static final int SESSION_EXPIRED_TAG = 14;
  public static final int SESSION_OF_KEY_TAG = 15;
  public static final int SESSION_TOMBSTONE_TAG = 16;
  public static final int SESSION_TOMBSTONE_QUEUE_TAG = 17;
  public static final int SESSION_REMOVED_LINK_TAG = 18;
  public static final int SESSION_REMOVED_ORDER_TAG = 19;

  private Keys() {}

  public static byte[] of(long number) {
    byte[] key = new byte[Long.BYTES];
    BigEndian.putLong(key, 0, number);
    return key;
  }

  public static byte[] of(long first, long second) {
    byte[] key = new byte[2 * Long.BYTES];
    BigEndian.putLong(key, 0, first);
    BigEndian.putLong(key, Long.BYTES, second);
    return key;
  }

  public static byte[] of(InodeId inode) {
    return of(inode.value());
  }

  /** First key behind all those that begin with this inode. */
  public static byte[] after(InodeId inode) {
    return of(inode.value() + 1);
  }

  /** First key behind all those that begin with these bytes, which are not all ones. */
  public static byte[] afterPrefix(byte[] prefix) {
    byte[] after = prefix.clone();
    int last = after.length - 1;
    while (++after[last] == 0) {
      last--; // a carry
    }
    return after;
  }

  /** The least key above this one. */
  static byte[] successor(byte[] key) {
    return Arrays.copyOf(key, key.length + 1);
  }

  /** Above the key of the inode's delegation, and below those of its locks. */
  public static byte[] firstLock(InodeId inode) {
    return of(inode.value(), 0);
  }

  public static byte[] dentry(InodeId directory, FileName name) {
    return concat(directory.value(), name.bytes());
  }

  public static byte[] xattr(InodeId inode, ByteString name) {
    byte[] key = new byte[Long.BYTES + name.length()];
    BigEndian.putLong(key, 0, inode.value());
    name.copyTo(key, Long.BYTES);
    return key;
  }

  public static byte[] cookie(InodeId directory, long cookie) {
    return of(directory.value(), cookie);
  }

  public static byte[] segment(InodeId inode, Segment segment) {
    return of(inode.value(), segment.end() - 1);
  }

  public static byte[] session(int tag, SessionId session) {
    return tagged(tag, session.value());
  }

  /** The block ids of a grant that were named. */
  public static byte[] named(SessionId session, Grants.Range grant) {
    return tagged(SESSION_NAMED_TAG, session.value(), grant.first());
  }

  /** What one command of a session touched. */
  static byte[] written(SessionId session, long sequence) {
    return tagged(SESSION_WRITTEN_TAG, session.value(), sequence);
  }

  public static byte[] revoked(SessionId session, InodeId inode) {
    return tagged(SESSION_REVOKED_TAG, session.value(), inode.value());
  }

  public static byte[] held(SessionId session, InodeId inode) {
    return tagged(SESSION_HELD_TAG, session.value(), inode.value());
  }

  public static byte[] reclaim(ServerId server, long sequence) {
    return of(server.value(), sequence);
  }

  public static byte[] reclaimCounter(ServerId server) {
    return new byte[] {
      META_RECLAIM_TAG, (byte) (server.value() >>> Byte.SIZE), (byte) server.value()
    };
  }

  public static byte[] nonce(UUID nonce) {
    return tagged(META_NONCE_TAG, nonce.getMostSignificantBits(), nonce.getLeastSignificantBits());
  }

  public static byte[] token(int number) {
    return tagged(META_TOKEN_TAG, number);
  }

  /** The row of a machine's key. */
  public static byte[] key(KeyId key) {
    byte[] row = new byte[1 + KeyId.BYTES];
    row[0] = META_KEY_TAG;
    key.sha256().copyTo(row, 1);
    return row;
  }

  public static byte[] tagged(int tag, long number) {
    byte[] key = new byte[1 + Long.BYTES];
    key[0] = (byte) tag;
    BigEndian.putLong(key, 1, number);
    return key;
  }

  /** The number at this byte of a key. */
  public static long numberAt(byte[] key, int index) {
    if (key.length < index + Long.BYTES) {
      throw new CorruptStateException(
          "key of " + key.length + " bytes, want at least " + (index + Long.BYTES));
    }
    return BigEndian.getLong(key, index);
  }

  /** The bytes of a key behind its leading number. */
  public static byte[] tail(byte[] key) {
    if (key.length < Long.BYTES) {
      throw new CorruptStateException("key of " + key.length + " bytes, want a number and a name");
    }
    return Arrays.copyOfRange(key, Long.BYTES, key.length);
  }

  public static byte[] tagged(int tag, long first, long second, long third) {
    return ByteBuffer.allocate(1 + 3 * Long.BYTES)
        .put((byte) tag)
        .putLong(first)
        .putLong(second)
        .putLong(third)
        .array();
  }

  public static byte[] tagged(int tag, long first, long second) {
    byte[] key = new byte[1 + 2 * Long.BYTES];
    key[0] = (byte) tag;
    BigEndian.putLong(key, 1, first);
    BigEndian.putLong(key, 1 + Long.BYTES, second);
    return key;
  }

  private static byte[] concat(long number, byte[] bytes) {
    byte[] key = new byte[Long.BYTES + bytes.length];
    BigEndian.putLong(key, 0, number);
    System.arraycopy(bytes, 0, key, Long.BYTES, bytes.length);
    return key;
  }

  private static byte[] endOfAll() {
    byte[] end = new byte[2 * Long.BYTES];
    Arrays.fill(end, (byte) 0xFF);
    return end;
  }

  /** Reports a stored key of any other length as corruption. */
  public static void checkLength(byte[] key, int want) {
    if (key.length != want) {
      throw new CorruptStateException("key of " + key.length + " bytes, want " + want);
    }
  }

  public static String hex(byte[] key) {
    return HexFormat.of().formatHex(key);
  }
}
