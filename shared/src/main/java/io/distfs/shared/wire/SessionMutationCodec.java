package io.distfs.shared.wire;

import io.distfs.shared.id.InodeId;
import io.distfs.shared.id.SessionId;
import io.distfs.shared.message.Mutation;
import io.distfs.shared.message.Mutation.LateDelivery.Step;
import io.distfs.shared.message.SessionMode;
import java.util.List;

/** Bytes of the mutations of sessions, grants, orphans and reclaimed blocks. Stateless. */
final class SessionMutationCodec {
  /** In the order of their tags, from 1. */
  private static final List<Step> STEPS =
      List.of(Step.ENABLE, Step.READ, Step.CONFLICT, Step.RESUME, Step.FINISH);

  private SessionMutationCodec() {}

  static void write(WireWriter writer, Mutation.OpenSession open) {
    writer.uuid(open.nonce());
    BytesCodec.write(writer, "client", open.client(), WireLimits.TEXT_BYTES_MAX);
    if (open.scope() != null) {
      ScopeCodec.write(writer, open.scope());
    }
  }

  static Mutation.OpenSession readOpenScopedSession(WireReader reader) {
    Mutation.OpenSession open = readOpenSession(reader);
    return new Mutation.OpenSession(open.nonce(), open.client(), ScopeCodec.read(reader));
  }

  static Mutation.OpenSession readOpenSession(WireReader reader) {
    return new Mutation.OpenSession(
        reader.uuid(), BytesCodec.read(reader, "client", WireLimits.TEXT_BYTES_MAX));
  }

  static void write(WireWriter writer, Mutation.OpenBoundSession bound) {
    write(writer, bound.open());
    AccessCodec.write(writer, bound.key());
  }

  static Mutation.OpenBoundSession readOpenBoundSession(WireReader reader) {
    return new Mutation.OpenBoundSession(readOpenSession(reader), AccessCodec.readKey(reader));
  }

  static void write(WireWriter writer, Mutation.GrantInodes grant) {
    writer.u31("grant", grant.count(), Mutation.GRANT_MAX);
  }

  static Mutation.GrantInodes readGrantInodes(WireReader reader, boolean closesOldest) {
    return new Mutation.GrantInodes(reader.u31("grant", Mutation.GRANT_MAX), closesOldest);
  }

  static void write(WireWriter writer, Mutation.GrantBlocks grant) {
    writer.u31("grant", grant.count(), Mutation.GRANT_MAX);
    writer.i64(grant.closeBelow());
  }

  static Mutation.GrantBlocks readGrantBlocks(WireReader reader) {
    return new Mutation.GrantBlocks(reader.u31("grant", Mutation.GRANT_MAX), reader.i64());
  }

  static void write(WireWriter writer, Mutation.ReportHeld report) {
    writer.u63("orphan sequence", report.orphanSequence());
    writer.count32("held inodes", report.held().size(), Mutation.HELD_MAX);
    for (InodeId inode : report.held()) {
      IdCodec.write(writer, inode);
    }
  }

  static Mutation.ReportHeld readReportHeld(WireReader reader) {
    long orphanSequence = reader.u63("orphan sequence");
    int count = reader.count32("held inodes", Mutation.HELD_MAX, Long.BYTES);
    List<InodeId> held = Decoding.readAll(reader, count, IdCodec::readInode);
    return new Mutation.ReportHeld(orphanSequence, held);
  }

  static void write(WireWriter writer, Mutation.ExpireSession expire) {
    IdCodec.write(writer, expire.expired());
  }

  static Mutation.ExpireSession readExpireSession(WireReader reader) {
    return new Mutation.ExpireSession(IdCodec.readSession(reader));
  }

  static void write(WireWriter writer, Mutation.MarkStale mark) {
    IdCodec.write(writer, mark.session());
    writer.u63("clean sequence", mark.clean());
  }

  static Mutation.MarkStale readMarkStale(WireReader reader) {
    return new Mutation.MarkStale(IdCodec.readSession(reader), reader.u63("clean sequence"));
  }

  static void write(WireWriter writer, Mutation.LateDelivery late) {
    writer.u8(STEPS.indexOf(late.step()) + 1);
    IdCodec.write(writer, late.session());
    writer.count16("readers", late.readers().size(), Mutation.LateDelivery.READERS_MAX);
    late.readers().forEach(session -> IdCodec.write(writer, session));
  }

  static Mutation.LateDelivery readLateDelivery(WireReader reader) {
    int tag = reader.u8();
    if (tag < 1 || tag > STEPS.size()) {
      throw reader.unknown("step of a late delivery", tag);
    }
    SessionId session = IdCodec.readSession(reader);
    int count = reader.count16("readers", Mutation.LateDelivery.READERS_MAX, Long.BYTES);
    return new Mutation.LateDelivery(
        STEPS.get(tag - 1), session, Decoding.readAll(reader, count, IdCodec::readSession));
  }

  static void write(WireWriter writer, Mutation.CollectOrphans collect) {
    writer.u31("segments", collect.segmentsMax(), Integer.MAX_VALUE);
  }

  static Mutation.CollectOrphans readCollectOrphans(WireReader reader) {
    return new Mutation.CollectOrphans(reader.u31("segments", Integer.MAX_VALUE));
  }

  static void write(WireWriter writer, Mutation.ReclaimDone done) {
    IdCodec.write(writer, done.server());
    writer.u63("reclaimed up to", done.upTo());
  }

  static Mutation.ReclaimDone readReclaimDone(WireReader reader) {
    return new Mutation.ReclaimDone(IdCodec.readServer(reader), reader.u63("reclaimed up to"));
  }

  static Mutation.SetSessionMode readSetSessionMode(WireReader reader) {
    int tag = reader.u8();
    SessionMode mode = SessionMode.ofTag(tag);
    if (mode == null) {
      throw reader.unknown("session mode", tag);
    }
    return new Mutation.SetSessionMode(mode);
  }
}
