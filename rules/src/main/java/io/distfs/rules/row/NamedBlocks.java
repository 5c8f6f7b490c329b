package io.distfs.rules.row;

import io.distfs.shared.error.Errno;
import io.distfs.shared.fs.ByteString;
import io.distfs.shared.id.BlockId;
import io.distfs.shared.id.SessionId;
import org.jspecify.annotations.Nullable;

/**
 * Which ids of a session's open block grants a command has named: one bit each, in {@link
 * Table#SESSION}. An id is named once and never again, not even after its block was freed: servers
 * may still have the old block, and a reclaim record that would delete the new one. Confined to one
 * command.
 */
public final class NamedBlocks {
  private static final int VERSION = 1;

  private final MetaTransaction transaction;
  private final SessionId session;
  private final Grants grants;

  public NamedBlocks(MetaTransaction transaction, SessionId session) {
    this.transaction = transaction;
    this.session = session;
    this.grants = new Records(transaction).grants(session);
  }

  /** Takes an id: EINVAL outside the open grants, or the second time. */
  public void use(BlockId block) {
    Grants.Range grant = grants.blockRange(block.value());
    if (grant == null) {
      throw new Refusal(Errno.EINVAL);
    }
    byte[] key = Keys.named(session, grant);
    byte[] bits = bits(transaction.get(Table.SESSION, key), grant);
    Refusal.when(isSet(bits, grant, block), Errno.EINVAL);
    int index = Math.toIntExact(block.value() - grant.first());
    bits[index / Byte.SIZE] |= (byte) (1 << index % Byte.SIZE);
    byte[] value = new ValueWriter(VERSION, bits.length).rest(ByteString.wrap(bits)).toBytes();
    transaction.put(Table.SESSION, key, value);
  }

  /** Whether an ID lies in an open grant of the session, and no command has named it. */
  public static boolean isUnused(MetaReader reader, SessionId session, BlockId block) {
    Grants.Range grant = new Records(reader).grants(session).blockRange(block.value());
    return grant != null
        && !isSet(bits(reader.get(Table.SESSION, Keys.named(session, grant)), grant), grant, block);
  }

  /** A grant is closed: no id of it can be named any more. */
  public void forget(Grants.Range grant) {
    transaction.delete(Table.SESSION, Keys.named(session, grant));
    MovedUploads.forget(transaction, session, grant);
  }

  /** The bits of a grant; none are set if there is no record. */
  public static byte[] bits(byte @Nullable [] value, Grants.Range grant) {
    int bytes = (grant.count() + Byte.SIZE - 1) / Byte.SIZE;
    if (value == null) {
      return new byte[bytes];
    }
    byte[] bits = new ValueReader("named blocks", VERSION, value).rest();
    if (bits.length != bytes) {
      throw new CorruptStateException(
          "named blocks of " + bits.length + " bytes for a grant of " + grant.count());
    }
    return bits;
  }

  public static boolean isSet(byte[] bits, Grants.Range grant, BlockId block) {
    int index = Math.toIntExact(block.value() - grant.first());
    return (bits[index / Byte.SIZE] >> index % Byte.SIZE & 1) != 0;
  }
}
