package io.distfs.shared.wire;

import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.fs.BlockInfo;
import io.distfs.shared.fs.ByteString;
import io.distfs.shared.fs.FileMap;
import io.distfs.shared.fs.InlineSegment;
import io.distfs.shared.fs.Segment;
import io.distfs.shared.message.Answer;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.zip.DeflaterOutputStream;
import java.util.zip.InflaterInputStream;

/**
 * Where a file lies, told by a mount as an extended attribute nobody can set, and that is not
 * listed: {@code user.distfs.map.OFFSET} speaks of what lies from there on. The kernel gives user
 * attributes only to who may read the file. Stateless.
 *
 * <p>The value is an {@link Answer.Map}, deflated so that it fits an attribute (64 KiB); inline
 * data is zeros in it.
 */
public final class LayoutAttribute {
  /** What follows is an offset in decimal. */
  public static final String PREFIX = "user.distfs.map.";

  /** The same, for {@code distfs info}: a mount of 0.4.0 gives locations only under this name. */
  public static final String LOCATED_PREFIX = PREFIX + "located.";

  private static final ByteString PREFIX_BYTES = ByteString.of(PREFIX);
  private static final ByteString LOCATED_PREFIX_BYTES = ByteString.of(LOCATED_PREFIX);

  /** Those of the greatest long; what is greater turns out negative. */
  private static final int DIGITS_MAX = 19;

  /** Of an answer with the most segments and replicas there can be; more is refused. */
  private static final int BYTES_MAX = 1 << 20;

  /**
   * Frame lengths and shard checksums hardly deflate, so fewer segments fit where blocks have them.
   */
  private static final int COMPRESSED_SEGMENTS_MAX = 256;

  private LayoutAttribute() {}

  /** The offset a name asks for, or -1 if it is another attribute's. */
  public static long offset(ByteString name) {
    ByteString prefix =
        startsWith(name, LOCATED_PREFIX_BYTES) ? LOCATED_PREFIX_BYTES : PREFIX_BYTES;
    int digits = name.length() - prefix.length();
    if (digits < 1 || digits > DIGITS_MAX || !startsWith(name, prefix)) {
      return -1;
    }
    long offset = 0;
    for (byte digit : name.slice(prefix.length(), name.length()).toByteArray()) {
      if (digit < '0' || digit > '9') {
        return -1;
      }
      offset = 10 * offset + digit - '0';
    }
    return Math.max(-1, offset);
  }

  private static boolean startsWith(ByteString name, ByteString prefix) {
    return name.length() >= prefix.length() && name.slice(0, prefix.length()).equals(prefix);
  }

  /** The value of the attribute. */
  public static ByteString encode(FileMap whole) {
    FileMap map = fitting(whole);
    List<Segment> segments = map.segments().stream().map(LayoutAttribute::blank).toList();
    ByteBuffer answer =
        AnswerCodec.MESSAGE.encode(
            new Answer.Map(new FileMap(map.attributes(), segments, map.blocks(), map.end())));
    byte[] bytes = new byte[answer.remaining()];
    answer.get(bytes);
    ByteArrayOutputStream deflated = new ByteArrayOutputStream();
    try (DeflaterOutputStream out = new DeflaterOutputStream(deflated)) {
      out.write(bytes);
    } catch (IOException e) {
      throw new FsException(Errno.EIO, "a file map cannot be deflated: " + e, e);
    }
    return ByteString.wrap(deflated.toByteArray());
  }

  private static FileMap fitting(FileMap map) {
    if (map.segments().size() <= COMPRESSED_SEGMENTS_MAX
        || map.blocks().stream()
            .allMatch(block -> block.encoding().isPlain() && !block.location().isMoved())) {
      return map;
    }
    // Blocks are listed in the order of their first extents.
    List<BlockInfo> blocks = map.blocks().stream().limit(COMPRESSED_SEGMENTS_MAX).toList();
    return new FileMap(
        map.attributes(),
        map.segments().subList(0, COMPRESSED_SEGMENTS_MAX),
        blocks,
        map.segments().get(COMPRESSED_SEGMENTS_MAX).offset());
  }

  private static Segment blank(Segment segment) {
    return segment instanceof InlineSegment inline
        ? new InlineSegment(inline.offset(), ByteString.wrap(new byte[inline.length()]))
        : segment;
  }

  /** What a value says; EBADMSG if it is none of these. */
  public static FileMap decode(byte[] value) {
    try (InflaterInputStream in = new InflaterInputStream(new ByteArrayInputStream(value))) {
      byte[] bytes = in.readNBytes(BYTES_MAX);
      if (AnswerCodec.MESSAGE.decode(ByteBuffer.wrap(bytes)) instanceof Answer.Map answer) {
        return answer.map();
      }
    } catch (IOException e) {
      throw new FsException(Errno.EBADMSG, "the mount's answer about a file is damaged: " + e, e);
    }
    throw new FsException(Errno.EBADMSG, "the mount's answer is not about a file");
  }
}
