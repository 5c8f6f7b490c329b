package io.distfs.rules.row;

import io.distfs.shared.fs.Timestamp;
import io.distfs.shared.id.SessionId;
import io.distfs.shared.key.KeyId;
import io.distfs.shared.message.Result;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * What remains of an expired session, so that its mount can redo the changes that it had not
 * committed. A row of {@link Table#SESSION}. Immutable.
 *
 * @param key the key that opened the session, or null
 * @param keyNumber that key's number, or 0. A key that is revoked and enrolled again has another
 * @param inodes its unused inode IDs, until a session adopts them
 */
public record Tombstone(
    UUID nonce,
    Timestamp ended,
    @Nullable KeyId key,
    int keyNumber,
    Result.Adopted progress,
    List<Grants.Range> inodes) {
  private static final int VERSION = 1;
  private static final int BYTES_USUAL = 128;

  public Tombstone {
    inodes = List.copyOf(inodes);
  }

  /** That of a session, whatever its age, or null. */
  public static @Nullable Tombstone read(MetaReader reader, SessionId session) {
    byte[] value = reader.get(Table.SESSION, rowKey(session));
    return value == null ? null : decode(value);
  }

  public static void delete(MetaTransaction rows, SessionId session) {
    rows.delete(Table.SESSION, rowKey(session));
  }

  public static Tombstone decode(byte[] value) {
    ValueReader in = new ValueReader("session tombstone", VERSION, value);
    UUID nonce = new UUID(in.i64(), in.i64());
    Timestamp ended = in.time();
    int keyNumber = in.i32();
    KeyId key = keyNumber == 0 ? null : new KeyId(in.bytes());
    Tombstone tombstone =
        new Tombstone(nonce, ended, key, keyNumber, OutcomeCodec.readAdopted(in), Grants.read(in));
    in.end();
    return tombstone;
  }

  public void store(MetaTransaction rows, SessionId session) {
    ValueWriter out = new ValueWriter(VERSION, BYTES_USUAL);
    out.i64(nonce.getMostSignificantBits()).i64(nonce.getLeastSignificantBits());
    out.time(ended).i32(keyNumber);
    if (key != null) {
      out.bytes(key.sha256());
    }
    OutcomeCodec.writeAdopted(out, progress);
    Grants.write(out, inodes);
    rows.put(Table.SESSION, rowKey(session), out.toBytes());
  }

  public Tombstone withoutInodes() {
    return new Tombstone(nonce, ended, key, keyNumber, progress, List.of());
  }

  public boolean isExpired(Timestamp now) {
    return now.seconds() - ended.seconds() >= Limits.TOMBSTONE_SECONDS;
  }

  private static byte[] rowKey(SessionId session) {
    return Keys.session(Keys.SESSION_TOMBSTONE_TAG, session);
  }
}
