package io.distfs.shared.wire;

import static io.distfs.shared.wire.Codecs.list16;

import io.distfs.shared.fs.Credentials;
import java.util.List;

/** Bytes of a caller's uid, gid and supplementary groups. Stateless. */
final class CredentialsCodec {
  static final Codec<Credentials> CREDENTIALS = CredentialsCodec::credentials;

  private static final Codec<List<Integer>> GROUPS =
      list16("groups", Credentials.GROUPS_MAX, Codecs.I32);

  private CredentialsCodec() {}

  private static Credentials credentials(FieldIo<Credentials> io) {
    return new Credentials(
        io.i32(Credentials::uid), io.i32(Credentials::gid), io.field(GROUPS, Credentials::groups));
  }
}
