package io.distfs.rules.row;

import io.distfs.shared.fs.ByteString;
import io.distfs.shared.fs.StorageClass;
import io.distfs.shared.store.Store;
import io.distfs.shared.store.StoreAccess;
import io.distfs.shared.store.StoreCredentials;
import io.distfs.shared.store.StoreOptions;
import java.nio.charset.StandardCharsets;
import java.util.stream.Stream;

/**
 * The row of an object store. Immutable.
 *
 * @param adopted how many of the {@linkplain StateFacts#formerClusters former clusters} were
 *     declared gone
 * @param scrubbedSeconds the store's <i>stamp</i>: when the leader last found that the bucket was
 *     not ahead, or the store was added. Version 0.3.0 sets it at the end of a scrub
 */
public record StoreRecord(Store store, int adopted, long scrubbedSeconds) {
  private static final int VERSION = 1;
  private static final int BYTES_USUAL = 256;

  public byte[] encode() {
    StoreAccess access = store.access();
    ValueWriter out =
        new ValueWriter(VERSION, BYTES_USUAL)
            .i64(store.id().number())
            .u8(access.virtualHost() ? 1 : 0);
    Stream.of(
            access.endpoint(),
            access.region(),
            access.bucket(),
            access.caPem(),
            access.credentials().accessKey(),
            access.credentials().secretKey(),
            store.prefix())
        .map(ByteString::of)
        .forEach(out::bytes);
    out.i32(adopted).i64(scrubbedSeconds);
    if (access.isExtended()) {
      StoreOptions options = access.options();
      out.bytes(ByteString.of(access.credentials().sessionToken()))
          .u8(options.isReadOnly() ? 1 : 0)
          .bytes(ByteString.of(options.proxy()))
          .i64(options.uploadBytesPerSecond())
          .i64(options.downloadBytesPerSecond())
          .bytes(ByteString.of(options.storageClass()));
    }
    return out.toBytes();
  }

  static StoreRecord decode(byte[] value) {
    ValueReader in = new ValueReader("store", VERSION, value);
    if (!(StorageClass.find(in.i64()) instanceof StorageClass.InStore id)) {
      throw new CorruptStateException("a store has no valid name");
    }
    boolean virtualHost = in.u8() != 0;
    var access =
        new StoreAccess(
            text(in),
            text(in),
            text(in),
            virtualHost,
            text(in),
            new StoreCredentials(text(in), text(in)));
    String prefix = text(in);
    int adopted = in.i32();
    long stamp = in.i64();
    var store = new Store(id, in.hasMore() ? extended(access, in) : access, prefix);
    in.end();
    return new StoreRecord(store, adopted, stamp);
  }

  private static StoreAccess extended(StoreAccess base, ValueReader in) {
    return new StoreAccess(
        base.endpoint(),
        base.region(),
        base.bucket(),
        base.virtualHost(),
        base.caPem(),
        new StoreCredentials(
            base.credentials().accessKey(), base.credentials().secretKey(), text(in)),
        new StoreOptions(in.u8() != 0, text(in), in.i64(), in.i64(), text(in)));
  }

  private static String text(ValueReader in) {
    return new String(in.bytes().toByteArray(), StandardCharsets.UTF_8);
  }
}
