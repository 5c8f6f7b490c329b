package io.distfs.shared.wire;

import static io.distfs.shared.wire.Codecs.byTag;
import static io.distfs.shared.wire.Codecs.bytes32;
import static io.distfs.shared.wire.Codecs.list16;
import static io.distfs.shared.wire.Codecs.list32;
import static io.distfs.shared.wire.Codecs.numbered;
import static io.distfs.shared.wire.IdCodec.INODE;
import static io.distfs.shared.wire.IdCodec.KEY;
import static io.distfs.shared.wire.IdCodec.SERVER;
import static io.distfs.shared.wire.IdCodec.SESSION;

import io.distfs.shared.message.Mutation;
import io.distfs.shared.message.Mutation.AdoptSession;
import io.distfs.shared.message.Mutation.CollectOrphans;
import io.distfs.shared.message.Mutation.ExpireLeases;
import io.distfs.shared.message.Mutation.ExpireSession;
import io.distfs.shared.message.Mutation.GrantBlocks;
import io.distfs.shared.message.Mutation.GrantInodes;
import io.distfs.shared.message.Mutation.LateDelivery;
import io.distfs.shared.message.Mutation.MarkStale;
import io.distfs.shared.message.Mutation.OpenBoundSession;
import io.distfs.shared.message.Mutation.OpenSession;
import io.distfs.shared.message.Mutation.RaiseOrphanFloor;
import io.distfs.shared.message.Mutation.ReclaimDone;
import io.distfs.shared.message.Mutation.ReportHeld;
import io.distfs.shared.message.Mutation.ResumeSession;
import io.distfs.shared.message.Mutation.SetSessionMode;
import io.distfs.shared.message.Mutation.TakeLeases;
import io.distfs.shared.message.SessionMode;
import java.util.List;

/** Bytes of the mutations of sessions, grants, orphans and reclaimed blocks. Stateless. */
final class SessionMutationCodec {
  private static final Codec<LateDelivery.Step> STEP =
      numbered(
          "step of a late delivery",
          1,
          List.of(
              LateDelivery.Step.ENABLE,
              LateDelivery.Step.READ,
              LateDelivery.Step.CONFLICT,
              LateDelivery.Step.RESUME,
              LateDelivery.Step.FINISH));

  private SessionMutationCodec() {}

  static Codec<OpenSession> openSession(boolean isScoped) {
    return io ->
        new OpenSession(
            io.uuid(OpenSession::nonce),
            io.field(bytes32("client", WireLimits.TEXT_BYTES_MAX), OpenSession::client),
            isScoped ? io.present(ScopeCodec.SCOPE, OpenSession::scope) : null);
  }

  static OpenBoundSession openBoundSession(FieldIo<OpenBoundSession> io) {
    return new OpenBoundSession(
        io.field(openSession(false), OpenBoundSession::open), io.field(KEY, OpenBoundSession::key));
  }

  static ResumeSession resumeSession(FieldIo<ResumeSession> io) {
    return new ResumeSession(io.uuid(ResumeSession::nonce));
  }

  static SetSessionMode setSessionMode(FieldIo<SetSessionMode> io) {
    Codec<SessionMode> mode = byTag("session mode", SessionMode::tag, SessionMode::ofTag);
    return new SetSessionMode(io.field(mode, SetSessionMode::mode));
  }

  static Codec<ExpireSession> expireSession(boolean evicted) {
    return io -> new ExpireSession(io.field(SESSION, ExpireSession::expired), evicted);
  }

  static AdoptSession adoptSession(FieldIo<AdoptSession> io) {
    return new AdoptSession(io.field(SESSION, AdoptSession::ended), io.uuid(AdoptSession::nonce));
  }

  static Codec<GrantInodes> grantInodes(boolean closesOldest) {
    return io ->
        new GrantInodes(io.u31("grant", Mutation.GRANT_MAX, GrantInodes::count), closesOldest);
  }

  static GrantBlocks grantBlocks(FieldIo<GrantBlocks> io) {
    return new GrantBlocks(
        io.u31("grant", Mutation.GRANT_MAX, GrantBlocks::count), io.i64(GrantBlocks::closeBelow));
  }

  static TakeLeases takeLeases(FieldIo<TakeLeases> io) {
    return new TakeLeases(io.field(SESSION, TakeLeases::session));
  }

  static ExpireLeases expireLeases(FieldIo<ExpireLeases> io) {
    return new ExpireLeases(io.field(SESSION, ExpireLeases::session));
  }

  static MarkStale markStale(FieldIo<MarkStale> io) {
    return new MarkStale(
        io.field(SESSION, MarkStale::session), io.u63("clean sequence", MarkStale::clean));
  }

  static LateDelivery lateDelivery(FieldIo<LateDelivery> io) {
    return new LateDelivery(
        io.field(STEP, LateDelivery::step),
        io.field(SESSION, LateDelivery::session),
        io.field(list16("readers", LateDelivery.READERS_MAX, SESSION), LateDelivery::readers));
  }

  static ReportHeld reportHeld(FieldIo<ReportHeld> io) {
    return new ReportHeld(
        io.u63("orphan sequence", ReportHeld::orphanSequence),
        io.field(list32("held inodes", Mutation.HELD_MAX, INODE), ReportHeld::held));
  }

  static RaiseOrphanFloor raiseOrphanFloor(FieldIo<RaiseOrphanFloor> io) {
    return new RaiseOrphanFloor(io.u63("orphan sequence", RaiseOrphanFloor::orphanSequence));
  }

  static CollectOrphans collectOrphans(FieldIo<CollectOrphans> io) {
    return new CollectOrphans(io.u31("segments", CollectOrphans::segmentsMax));
  }

  static ReclaimDone reclaimDone(FieldIo<ReclaimDone> io) {
    return new ReclaimDone(
        io.field(SERVER, ReclaimDone::server), io.u63("reclaimed up to", ReclaimDone::upTo));
  }
}
