package io.distfs.rules.row;

import io.distfs.shared.error.Errno;
import io.distfs.shared.fs.AccessListNames;
import io.distfs.shared.fs.ByteString;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;

/** The valid names of extended attributes, as in xattr(7). Stateless. */
public final class XattrNames {
  private static final byte[] USER = "user.".getBytes(StandardCharsets.US_ASCII);
  private static final byte[] TRUSTED = "trusted.".getBytes(StandardCharsets.US_ASCII);
  private static final byte[] SECURITY = "security.".getBytes(StandardCharsets.US_ASCII);

  private XattrNames() {}

  /** ERANGE for a name no filesystem has, EOPNOTSUPP for a namespace this one does not have. */
  public static void check(ByteString name) {
    int length = name.length();
    Refusal.when(length == 0 || length > Limits.XATTR_NAME_BYTES_MAX, Errno.ERANGE);
    ByteBuffer bytes = name.asBuffer();
    for (int i = 0; i < length; i++) {
      Refusal.when(bytes.get(i) == 0, Errno.EINVAL);
    }
    for (byte[] prefix : new byte[][] {USER, TRUSTED, SECURITY}) {
      if (startsWith(bytes, prefix)) {
        Refusal.when(length == prefix.length, Errno.EINVAL);
        return;
      }
    }
    Refusal.when(!AccessListNames.has(name), Errno.EOPNOTSUPP);
  }

  public static boolean isUser(ByteString name) {
    return startsWith(name.asBuffer(), USER);
  }

  private static boolean startsWith(ByteBuffer name, byte[] prefix) {
    return name.remaining() >= prefix.length
        && name.slice(name.position(), prefix.length).equals(ByteBuffer.wrap(prefix));
  }
}
