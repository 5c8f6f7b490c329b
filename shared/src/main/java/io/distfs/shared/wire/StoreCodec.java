package io.distfs.shared.wire;

import static io.distfs.shared.wire.Codecs.fixedBytes;

import io.distfs.shared.fs.StorageClass;
import io.distfs.shared.store.ClusterKey;
import io.distfs.shared.store.Store;
import io.distfs.shared.store.StoreAccess;
import io.distfs.shared.store.StoreCredentials;
import io.distfs.shared.store.StoreOptions;
import io.distfs.shared.store.StoreOptions.Change;
import java.nio.charset.StandardCharsets;

/**
 * Bytes of an object store's definition. The extended form, from feature level 16, adds the options
 * and a session token. Stateless.
 */
final class StoreCodec {
  static final Codec<StorageClass.InStore> STORE_ID =
      io -> StorageClass.store(io.i64(StorageClass.InStore::number));
  static final Codec<ClusterKey> CLUSTER_KEY =
      io -> new ClusterKey(io.field(fixedBytes(ClusterKey.BYTES), ClusterKey::bytes));
  static final Codec<String> PEM =
      Codecs.text32("certificates", 64 << 10, StandardCharsets.ISO_8859_1);

  private static final Codec<String> SESSION_TOKEN =
      Codecs.text32("session token", StoreCredentials.TOKEN_CHARACTERS_MAX, StandardCharsets.UTF_8);

  private StoreCodec() {}

  static Codec<Store> store(boolean isExtended) {
    return io ->
        new Store(
            io.field(STORE_ID, Store::id),
            io.field(access(isExtended), Store::access),
            io.text("prefix", Store::prefix));
  }

  private static Codec<StoreAccess> access(boolean isExtended) {
    return io ->
        new StoreAccess(
            io.text("endpoint", StoreAccess::endpoint),
            io.text("region", StoreAccess::region),
            io.text("bucket", StoreAccess::bucket),
            io.flag("virtual host", StoreAccess::virtualHost),
            io.field(PEM, StoreAccess::caPem),
            io.field(credentials(isExtended), StoreAccess::credentials),
            isExtended
                ? io.field(StoreCodec::options, StoreAccess::options)
                : StoreOptions.DEFAULT);
  }

  static Codec<StoreCredentials> credentials(boolean isExtended) {
    return io ->
        new StoreCredentials(
            io.text("access key", StoreCredentials::accessKey),
            io.text("secret key", StoreCredentials::secretKey),
            isExtended ? io.field(SESSION_TOKEN, StoreCredentials::sessionToken) : "");
  }

  private static StoreOptions options(FieldIo<StoreOptions> io) {
    return new StoreOptions(
        io.flag("read-only", StoreOptions::isReadOnly),
        io.text("proxy", StoreOptions::proxy),
        io.u63("upload limit", StoreOptions::uploadBytesPerSecond),
        io.u63("download limit", StoreOptions::downloadBytesPerSecond),
        io.text("storage class", StoreOptions::storageClass));
  }

  static Change optionsChange(FieldIo<Change> io) {
    return new Change(
        io.optional("region", Codecs.text("region"), Change::region),
        io.optional("proxy", Codecs.text("proxy"), Change::proxy),
        io.optional("upload limit", Codecs.u63("upload limit"), Change::uploadBytesPerSecond),
        io.optional("download limit", Codecs.u63("download limit"), Change::downloadBytesPerSecond),
        io.optional("storage class", Codecs.text("storage class"), Change::storageClass));
  }
}
