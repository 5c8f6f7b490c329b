package io.distfs.rules.row;

import io.distfs.shared.cluster.HostPort;
import io.distfs.shared.fs.ByteString;
import io.distfs.shared.fs.Timestamp;
import io.distfs.shared.id.ServerId;
import io.distfs.shared.key.KeyHolder;
import io.distfs.shared.key.KeyId;
import io.distfs.shared.key.ScopedKey;
import io.distfs.shared.message.KnownKey;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** The keys of machines in {@link Table#META}; bytes in docs/internals/metadata.md. Stateless. */
public final class KeyCodec {
  private static final int VERSION = 1;
  private static final int BYTES = 64;

  private static final int REMOVED = 0;
  private static final int SERVER = 1;
  private static final int MOUNT = 2;
  private static final int SPONSORED_MOUNT = 3;
  private static final int READ_ONLY_MOUNT = 4;
  private static final int SCOPED_MOUNT = 5;
  private static final int SCOPED_READ_ONLY_MOUNT = 6;

  private KeyCodec() {}

  public static byte[] encode(KnownKey known) {
    ValueWriter out = new ValueWriter(VERSION, BYTES).i32(known.number());
    switch (known.holder()) {
      case null -> out.u8(REMOVED);
      case KeyHolder.Server server -> {
        HostPort address = Objects.requireNonNull(known.address(), "address of a server");
        out.u8(SERVER).u16(server.id().value());
        out.bytes(ByteString.of(address.host())).u16(address.port());
      }
      case KeyHolder.Mount(boolean readOnly, ScopedKey scoped) when scoped != null ->
          ScopeField.write(
              out.u8(readOnly ? SCOPED_READ_ONLY_MOUNT : SCOPED_MOUNT), scoped.scope());
      case KeyHolder.Mount mount when mount.readOnly() -> out.u8(READ_ONLY_MOUNT);
      case KeyHolder.Mount _ -> {
        ServerId sponsor = known.sponsor();
        if (sponsor == null) {
          out.u8(MOUNT);
        } else {
          out.u8(SPONSORED_MOUNT).u16(sponsor.value());
        }
      }
    }
    return out.time(known.since()).rest(ByteString.of(known.machine())).toBytes();
  }

  /**
   * The key of a row.
   *
   * @param row its key in the table
   */
  public static KnownKey decode(byte[] row, byte[] value) {
    Keys.checkLength(row, 1 + KeyId.BYTES);
    KeyId key = new KeyId(ByteString.wrap(Arrays.copyOfRange(row, 1, row.length)));
    ValueReader in = new ValueReader("key", VERSION, value);
    int number = in.i32();
    int kind = in.u8();
    KeyHolder holder = holder(kind, number, in);
    ServerId sponsor = kind == SPONSORED_MOUNT ? new ServerId(in.u16()) : null;
    HostPort address = holder instanceof KeyHolder.Server ? ClusterMapCodec.readAddress(in) : null;
    Timestamp since = in.time();
    String machine = new String(in.rest(), StandardCharsets.UTF_8);
    return new KnownKey(number, key, holder, address, machine, since, sponsor);
  }

  private static @Nullable KeyHolder holder(int kind, int number, ValueReader in) {
    return switch (kind) {
      case REMOVED -> null;
      case SERVER -> new KeyHolder.Server(new ServerId(in.u16()));
      case MOUNT, SPONSORED_MOUNT -> new KeyHolder.Mount();
      case READ_ONLY_MOUNT -> new KeyHolder.Mount(true);
      case SCOPED_MOUNT, SCOPED_READ_ONLY_MOUNT ->
          new KeyHolder.Mount(
              kind == SCOPED_READ_ONLY_MOUNT, new ScopedKey(number, ScopeField.read(in)));
      default -> throw new CorruptStateException("key of an unknown kind of holder: " + kind);
    };
  }
}
