package io.distfs.shared.inspect;

import io.distfs.shared.id.SessionId;
import io.distfs.shared.wire.BytesCodec;
import io.distfs.shared.wire.Decoding;
import io.distfs.shared.wire.IdCodec;
import io.distfs.shared.wire.LockCodec;
import io.distfs.shared.wire.ScopeCodec;
import io.distfs.shared.wire.WireReader;
import io.distfs.shared.wire.WireWriter;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;

/** The messages of kinds INSPECT, MOUNT_REPORT, SERVER_LOAD and EVICT. Stateless. */
public final class InspectCodec {
  private static final int SESSIONS = 1;
  private static final int LOCKED_FILES = 2;
  private static final int ONE_FILE = 3;
  private static final int RECALL_DELEGATION = 4;
  private static final int SESSIONS_WITH_SCOPES = 5;

  private InspectCodec() {}

  public static ByteBuffer encodeRequest(InspectRequest request) {
    WireWriter out = new WireWriter();
    switch (request) {
      case InspectRequest.Sessions sessions -> {
        out.u8(sessions.withScopes() ? SESSIONS_WITH_SCOPES : SESSIONS);
        out.u63("after", sessions.after().value());
      }
      case InspectRequest.LockedFiles files -> {
        out.u8(LOCKED_FILES);
        out.u63("after", files.after());
      }
      case InspectRequest.RecallDelegation recall -> {
        out.u8(RECALL_DELEGATION);
        IdCodec.write(out, recall.inode());
      }
      case InspectRequest.OneFile file -> {
        out.u8(ONE_FILE);
        IdCodec.write(out, file.base());
        Fields.writeList(out, file.names(), BytesCodec::write);
      }
    }
    return out.toBuffer();
  }

  public static InspectRequest decodeRequest(ByteBuffer bytes) {
    return Decoding.decode("inspect request", bytes, InspectCodec::readRequest);
  }

  private static InspectRequest readRequest(WireReader in) {
    int tag = in.u8();
    return switch (tag) {
      case SESSIONS, SESSIONS_WITH_SCOPES ->
          new InspectRequest.Sessions(new SessionId(in.u63("after")), tag == SESSIONS_WITH_SCOPES);
      case LOCKED_FILES -> new InspectRequest.LockedFiles(in.u63("after"));
      case RECALL_DELEGATION -> new InspectRequest.RecallDelegation(IdCodec.readInode(in));
      case ONE_FILE ->
          new InspectRequest.OneFile(
              IdCodec.readInode(in), Fields.readList(in, BytesCodec::readName));
      default -> throw in.unknown("inspect request", tag);
    };
  }

  public static ByteBuffer encodeSessions(List<SessionInfo> page) {
    WireWriter out = new WireWriter();
    Fields.writeList(out, page, InspectCodec::writeSession);
    if (page.stream().anyMatch(session -> session.scope() != null)) {
      page.forEach(session -> Fields.writeOptional(out, session.scope(), ScopeCodec::write));
    }
    return out.toBuffer();
  }

  static List<SessionInfo> decodeSessions(ByteBuffer bytes) {
    return Decoding.decode("sessions", bytes, InspectCodec::readSessions);
  }

  private static List<SessionInfo> readSessions(WireReader in) {
    List<SessionInfo> page = Fields.readList(in, InspectCodec::readSession);
    if (in.remaining() > 0) {
      page.replaceAll(session -> session.with(Fields.readOptional(in, ScopeCodec::readInfo)));
    }
    return page;
  }

  private static void writeSession(WireWriter out, SessionInfo session) {
    Fields.writeHolder(out, session.holder());
    out.text("state", session.state().name());
    out.u63("last seen", session.lastSeenMillis());
    out.u63("locks", session.locks());
    Fields.writeOptional(out, session.report(), InspectCodec::writeReport);
    Fields.writeTraffic(out, session.perSecond());
  }

  private static SessionInfo readSession(WireReader in) {
    return new SessionInfo(
        Fields.readHolder(in),
        Fields.readConstant(in, SessionInfo.State.class),
        in.u63("last seen"),
        in.u63("locks"),
        Fields.readOptional(in, InspectCodec::readReport),
        Fields.readTraffic(in));
  }

  public static ByteBuffer encodeLocks(List<FileLocks> page) {
    return Decoding.encode(
        page, (out, list) -> Fields.writeList(out, list, InspectCodec::writeLocks));
  }

  static List<FileLocks> decodeLocks(ByteBuffer bytes) {
    return Decoding.decode("locks", bytes, in -> Fields.readList(in, InspectCodec::readLocks));
  }

  private static void writeLocks(WireWriter out, FileLocks file) {
    IdCodec.write(out, file.inode());
    Fields.writeBytes(out, file.path());
    Fields.writeList(out, file.granted(), LockCodec::write);
    Fields.writeList(out, file.waiting(), LockCodec::write);
    SessionId delegate = file.delegate();
    out.flag(delegate != null);
    if (delegate != null) {
      IdCodec.write(out, delegate);
    }
  }

  private static FileLocks readLocks(WireReader in) {
    return new FileLocks(
        IdCodec.readInode(in),
        Fields.readBytes(in),
        Fields.readList(in, LockCodec::readHeld),
        Fields.readList(in, LockCodec::readHeld),
        in.flag("delegated") ? IdCodec.readSession(in) : null);
  }

  public static ByteBuffer encodeFile(FileState file) {
    WireWriter out = new WireWriter();
    writeLocks(out, file.locks());
    Fields.writeList(out, file.leases(), IdCodec::write);
    out.flag(file.changesHands());
    out.u63("extents", file.layout().extents());
    out.u63("bytes", file.layout().bytes());
    out.u63("blocks", file.layout().underReplicatedBlocks());
    return out.toBuffer();
  }

  static FileState decodeFile(ByteBuffer bytes) {
    return Decoding.decode(
        "file state",
        bytes,
        in ->
            new FileState(
                readLocks(in),
                Fields.readList(in, IdCodec::readSession),
                in.flag("changes hands"),
                new FileState.Layout(in.u63("extents"), in.u63("bytes"), in.u63("blocks"))));
  }

  public static ByteBuffer encodeReport(MountReport report) {
    return Decoding.encode(report, InspectCodec::writeReport);
  }

  public static MountReport decodeReport(ByteBuffer bytes) {
    return Decoding.decode("mount report", bytes, InspectCodec::readReport);
  }

  private static void writeReport(WireWriter out, MountReport report) {
    IdCodec.write(out, report.session());
    out.text("version", report.version());
    Fields.writeTraffic(out, report.traffic());
    out.u63("open files", report.openFiles());
    out.u63("dirty bytes", report.dirtyBytes());
    out.u63("lost changes", report.lostChanges());
  }

  private static MountReport readReport(WireReader in) {
    return new MountReport(
        IdCodec.readSession(in),
        in.text("version"),
        Fields.readTraffic(in),
        in.u63("open files"),
        in.u63("dirty bytes"),
        in.u63("lost changes"));
  }

  /** The response to MOUNT_REPORT and to EVICT. */
  public static ByteBuffer encodeHolder(Optional<Holder> holder) {
    WireWriter out = new WireWriter();
    Fields.writeOptional(out, holder.orElse(null), Fields::writeHolder);
    return out.toBuffer();
  }

  public static Optional<Holder> decodeHolder(ByteBuffer bytes) {
    return Decoding.decode(
        "holder", bytes, in -> Optional.ofNullable(Fields.readOptional(in, Fields::readHolder)));
  }

  public static ByteBuffer encodeEviction(SessionId session) {
    return Decoding.encode(session, IdCodec::write);
  }

  public static SessionId decodeEviction(ByteBuffer bytes) {
    return Decoding.decode("eviction", bytes, IdCodec::readSession);
  }

  public static ByteBuffer encodeLoad(Traffic totals) {
    return Decoding.encode(totals, Fields::writeTraffic);
  }

  public static Traffic decodeLoad(ByteBuffer bytes) {
    return Decoding.decode("server load", bytes, Fields::readTraffic);
  }
}
