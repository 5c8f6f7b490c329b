package io.distfs.rules.row;

import io.distfs.shared.cluster.ClusterMap;
import io.distfs.shared.cluster.ServerInfo;
import io.distfs.shared.error.FsException;
import io.distfs.shared.fs.ByteString;
import io.distfs.shared.id.ServerId;
import java.util.ArrayList;
import java.util.List;

/** {@link Members} in {@link Table#META}; bytes in docs/internals/metadata.md. Stateless. */
public final class MembersCodec {
  private static final int VERSION = 1;

  /** In which fields with tags follow. */
  private static final int VERSION_WITH_FIELDS = 2;

  private static final int PAIR = 1;
  private static final int COPIES = 2;
  private static final int NOBODY = 0;
  private static final int WAITING_BYTES = 64;

  private MembersCodec() {}

  public static byte[] encode(Members members) {
    boolean withFields = members.pair() || members.copies() > 0;
    int version = withFields ? VERSION_WITH_FIELDS : VERSION;
    ValueWriter out = new ValueWriter(version, WAITING_BYTES * (1 + members.waiting().size()));
    out.u16(members.newest()).i32(members.waiting().size());
    for (Members.Waiting each : members.waiting()) {
      ClusterMapCodec.writeServer(out, each.server());
      ServerId replaces = each.replaces();
      out.u16(replaces == null ? NOBODY : replaces.value());
      out.u8(0); // so many fields with tags: there are none yet
    }
    if (withFields) {
      out.u8((members.pair() ? 1 : 0) + (members.copies() > 0 ? 1 : 0));
      writeField(out, PAIR, members.pair() ? 1 : 0);
      writeField(out, COPIES, members.copies());
    }
    return out.toBytes();
  }

  private static void writeField(ValueWriter out, int tag, int value) {
    if (value != 0) {
      out.u8(tag).bytes(ByteString.wrap(new byte[] {(byte) value}));
    }
  }

  public static Members decode(byte[] value) {
    boolean withFields = value.length > 0 && value[0] == VERSION_WITH_FIELDS;
    int version = withFields ? VERSION_WITH_FIELDS : VERSION;
    ValueReader in = new ValueReader("members", version, value);
    try {
      int newest = in.u16();
      int count = in.count(ClusterMap.SERVERS_MAX);
      List<Members.Waiting> waiting = new ArrayList<>(count);
      for (int i = 0; i < count; i++) {
        ServerInfo server = ClusterMapCodec.readServer(in);
        int replaces = in.u16();
        waiting.add(
            new Members.Waiting(server, replaces == NOBODY ? null : new ServerId(replaces)));
        ClusterMapCodec.skipFields(in);
      }
      int[] fields = new int[COPIES + 1];
      for (int left = withFields ? in.u8() : 0; left > 0; left--) {
        int tag = in.u8();
        ByteString field = in.bytes();
        if (tag < fields.length) {
          fields[tag] = field.toByteArray()[0];
        }
      }
      in.end();
      return new Members(newest, waiting, fields[PAIR] != 0, fields[COPIES]);
    } catch (FsException | IllegalArgumentException e) {
      throw new CorruptStateException("stored members: " + e.getMessage());
    }
  }
}
