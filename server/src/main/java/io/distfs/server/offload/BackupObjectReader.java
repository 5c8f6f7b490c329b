package io.distfs.server.offload;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.distfs.server.object.ObjectStore;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.store.ClusterKey;
import io.distfs.shared.store.ObjectLayout;
import io.distfs.shared.store.ObjectRequest;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.regex.Pattern;

/** Reads and decrypts objects of backups. It needs no cluster. Thread-safe; blocks. */
public record BackupObjectReader(Bucket bucket) {
  private static final Pattern NAME = Pattern.compile("[0-9a-f-]{36}/backup/[a-z]+/[0-9A-Za-z-]*");
  private static final int FRAME = ObjectLayout.FRAME_BYTES;

  /**
   * The bytes are the plaintext if it is intact. Otherwise they are empty, or the store's cause.
   */
  public record Found(ObjectRequest.Finding finding, ByteBuffer bytes) {
    private Found(ObjectRequest.Finding finding) {
      this(finding, ByteBuffer.allocate(0));
    }
  }

  /** With the key, unless the request has one. */
  public Found read(ObjectRequest.Read read, Supplier<ClusterKey> key) {
    boolean isWhole = read.objectBytes() == 0;
    int from = read.from() / FRAME * FRAME;
    int to =
        isWhole
            ? ObjectRequest.BYTES_MAX
            : Math.min(read.objectBytes(), Math.ceilDiv(read.to(), FRAME) * FRAME);
    String name = valid(read.name());
    int offset = ObjectLayout.sealedBytes(from);
    ByteBuffer sealed;
    try {
      sealed =
          bucket
              .readOrGiveUp(
                  name,
                  offset,
                  () ->
                      Optional.ofNullable(
                          bucket.readSealed(name, offset, ObjectLayout.sealedBytes(to - from))))
              .orElse(null);
    } catch (FsException e) {
      if (e.errno() != Errno.EIO) {
        throw e;
      }
      return new Found(ObjectRequest.Finding.DAMAGED, UTF_8.encode(e.detail()));
    }
    if (sealed == null) {
      return new Found(ObjectRequest.Finding.MISSING);
    }
    // No object is empty, and an empty one would have no tag to fail.
    int bytes =
        isWhole ? Math.max(1, ObjectLayout.plainBytes(sealed.remaining())) : read.objectBytes();
    var cipher = new ObjectCipher(Objects.requireNonNullElseGet(read.key(), key), name, bytes);
    try {
      ByteBuffer plain = cipher.open(from, Math.min(to, bytes), sealed);
      return new Found(
          ObjectRequest.Finding.INTACT,
          isWhole ? plain : plain.slice(read.from() - from, read.to() - read.from()));
    } catch (FsException _) {
      return new Found(ObjectRequest.Finding.DAMAGED);
    }
  }

  /** One page of a listing. */
  public ObjectRequest.Page list(ObjectRequest.ListObjects list) {
    ObjectStore.Page page =
        bucket.list(valid(list.start()), list.token().isEmpty() ? null : list.token());
    Map<String, Long> sizes = new TreeMap<>();
    page.entries().forEach(entry -> sizes.put(entry.key(), entry.bytes()));
    return new ObjectRequest.Page(sizes, Objects.requireNonNullElse(page.next(), ""));
  }

  /** The directories directly below the prefix. */
  public ObjectRequest.Page clusters() {
    Map<String, Long> names = new TreeMap<>();
    bucket.directories().forEach(name -> names.put(name, 0L));
    return new ObjectRequest.Page(names, "");
  }

  static String valid(String name) {
    if (!NAME.matcher(name).matches()) {
      throw new FsException(Errno.EINVAL, name + " is not the name of a backup's object");
    }
    return name;
  }
}
