package io.distfs.shared.wire;

import static io.distfs.shared.wire.ClusterMapCodec.ADDRESS;
import static io.distfs.shared.wire.IdCodec.KEY;
import static io.distfs.shared.wire.IdCodec.SERVER;
import static io.distfs.shared.wire.IdCodec.SHA256;

import io.distfs.shared.cluster.HostPort;
import io.distfs.shared.id.ServerId;
import io.distfs.shared.key.KeyId;
import io.distfs.shared.message.MemberChange;
import io.distfs.shared.message.MemberChange.Join;
import io.distfs.shared.message.MemberChange.KeepSessions;
import io.distfs.shared.message.MemberChange.LogEnd;
import io.distfs.shared.message.MemberChange.Move;
import io.distfs.shared.message.MemberChange.NoteLogs;
import io.distfs.shared.message.MemberChange.Pair;
import io.distfs.shared.message.MemberChange.Remove;
import io.distfs.shared.message.MemberChange.SetCopies;
import io.distfs.shared.message.MemberChange.ShownToken;
import io.distfs.shared.message.Mutation.AdmitServer;
import java.util.UUID;

/** Bytes of the changes of the cluster's membership. Stateless. */
public final class MemberCodec {
  public static final WireCodec<AdmitServer> ADMIT =
      WireCodec.of("request to be admitted", MemberCodec::admitServer);

  /** The response to {@link #ADMIT}. */
  public static final WireCodec<ServerId> NUMBER = WireCodec.of("number of a server", SERVER);

  static final Union<MemberChange> CHANGE =
      Union.of("change of servers", MemberChange.class)
          .add(1, Join.class, MemberCodec::join)
          .add(2, Pair.class, _ -> new Pair())
          .add(3, SetCopies.class, io -> new SetCopies(io.u8(SetCopies::copies)))
          .add(4, Move.class, MemberCodec::move)
          .add(5, NoteLogs.class, MemberCodec::noteLogs)
          .add(6, KeepSessions.class, MemberCodec::keepSessions)
          .add(7, Remove.class, io -> new Remove(io.field(SERVER, Remove::server)))
          .build();

  private MemberCodec() {}

  static AdmitServer admitServer(FieldIo<AdmitServer> io) {
    return new AdmitServer(io.uuid(AdmitServer::folder), io.field(ADDRESS, AdmitServer::address));
  }

  private static Join join(FieldIo<Join> io) {
    KeyId key = io.field(KEY, Join::key);
    UUID folder = io.uuid(Join::folder);
    HostPort here = io.field(ADDRESS, Join::here);
    HostPort address = io.field(ADDRESS, Join::address);
    String machine = io.text("machine", Join::machine);
    return io.tagged(
        fields -> {
          ShownToken token = fields.optional(1, "token", MemberCodec::token, Join::token);
          ServerId replaces = fields.optional(2, "replaced server", SERVER, Join::replaces);
          return new Join(token, key, folder, here, address, machine, replaces);
        });
  }

  private static ShownToken token(FieldIo<ShownToken> io) {
    return new ShownToken(io.i32(ShownToken::number), io.field(SHA256, ShownToken::secretSha256));
  }

  private static Move move(FieldIo<Move> io) {
    return new Move(io.field(SERVER, Move::server), io.field(ADDRESS, Move::here));
  }

  private static NoteLogs noteLogs(FieldIo<NoteLogs> io) {
    return new NoteLogs(
        io.field(ClusterMapCodec.perServer("servers", MemberCodec::logEnd), NoteLogs::ends));
  }

  private static LogEnd logEnd(FieldIo<LogEnd> io) {
    return new LogEnd(io.field(SERVER, LogEnd::server), io.u63("log index", LogEnd::index));
  }

  private static KeepSessions keepSessions(FieldIo<KeepSessions> io) {
    return new KeepSessions(io.u63("milliseconds", KeepSessions::millis));
  }
}
