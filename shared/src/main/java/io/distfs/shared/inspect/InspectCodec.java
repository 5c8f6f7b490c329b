package io.distfs.shared.inspect;

import static io.distfs.shared.wire.BytesCodec.NAME;
import static io.distfs.shared.wire.Codecs.byName;
import static io.distfs.shared.wire.IdCodec.INODE;
import static io.distfs.shared.wire.IdCodec.SESSION;

import io.distfs.shared.id.SessionId;
import io.distfs.shared.inspect.FileState.Layout;
import io.distfs.shared.inspect.InspectRequest.Detail;
import io.distfs.shared.inspect.InspectRequest.LockedFiles;
import io.distfs.shared.inspect.InspectRequest.OneFile;
import io.distfs.shared.inspect.InspectRequest.RecallDelegation;
import io.distfs.shared.inspect.InspectRequest.Sessions;
import io.distfs.shared.wire.Codec;
import io.distfs.shared.wire.FieldIo;
import io.distfs.shared.wire.LockCodec;
import io.distfs.shared.wire.ScopeCodec;
import io.distfs.shared.wire.Union;
import io.distfs.shared.wire.WireCodec;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/** The messages of kinds INSPECT, MOUNT_REPORT, SERVER_LOAD and EVICT. Stateless. */
public final class InspectCodec {
  private static final Union<InspectRequest> REQUESTS =
      Union.of("inspect request", InspectRequest.class)
          .add(1, Sessions.class, listSessions(Detail.BASIC))
          .add(2, LockedFiles.class, io -> new LockedFiles(io.u63("after", LockedFiles::after)))
          .add(3, OneFile.class, InspectCodec::oneFile)
          .add(4, RecallDelegation.class, InspectCodec::recallDelegation)
          .addIf(5, Sessions.class, asksFor(Detail.SCOPES), listSessions(Detail.SCOPES))
          .addIf(6, Sessions.class, asksFor(Detail.WRITE_MODES), listSessions(Detail.WRITE_MODES))
          .build();

  public static final WireCodec<InspectRequest> REQUEST = WireCodec.of("inspect request", REQUESTS);
  public static final WireCodec<List<SessionInfo>> SESSIONS =
      WireCodec.of("sessions", InspectCodec::sessions);
  public static final WireCodec<List<FileLocks>> LOCKS =
      WireCodec.of("locks", Fields.list(InspectCodec::locks));
  public static final WireCodec<FileState> FILE = WireCodec.of("file state", InspectCodec::file);
  public static final WireCodec<MountReport> REPORT =
      WireCodec.of("mount report", InspectCodec::reportWithMode);
  public static final WireCodec<WriteMode> MODE = WireCodec.of("write mode", InspectCodec::mode);
  public static final WireCodec<SessionId> EVICTION = WireCodec.of("eviction", SESSION);
  public static final WireCodec<Traffic> LOAD = WireCodec.of("server load", Fields.TRAFFIC);

  /** The response to MOUNT_REPORT and to EVICT. */
  public static final WireCodec<Optional<Holder>> HOLDER =
      WireCodec.of("holder", InspectCodec::holder);

  private InspectCodec() {}

  private static Predicate<Sessions> asksFor(Detail detail) {
    return page -> page.detail() == detail;
  }

  private static Codec<Sessions> listSessions(Detail detail) {
    return io -> new Sessions(new SessionId(io.u63("after", page -> page.after().value())), detail);
  }

  private static OneFile oneFile(FieldIo<OneFile> io) {
    return new OneFile(io.field(INODE, OneFile::base), io.field(Fields.list(NAME), OneFile::names));
  }

  private static RecallDelegation recallDelegation(FieldIo<RecallDelegation> io) {
    return new RecallDelegation(io.field(INODE, RecallDelegation::inode));
  }

  /** The scopes and then the modes follow the list, as far as any session has them. */
  private static List<SessionInfo> sessions(FieldIo<List<SessionInfo>> io) {
    List<SessionInfo> page = io.include(Fields.list(InspectCodec::session));
    Predicate<SessionInfo> hasMode = session -> session.mode() != null;
    if (io.hasMore(all -> all.stream().anyMatch(hasMode.or(session -> session.scope() != null)))) {
      page = io.extendEach(page, InspectCodec::withScope);
    }
    return io.hasMore(all -> all.stream().anyMatch(hasMode))
        ? io.extendEach(page, InspectCodec::withMode)
        : page;
  }

  private static SessionInfo session(FieldIo<SessionInfo> io) {
    return new SessionInfo(
        io.field(Fields.HOLDER, SessionInfo::holder),
        io.field(byName(SessionInfo.State.class), SessionInfo::state),
        io.u63("last seen", SessionInfo::lastSeenMillis),
        io.u63("locks", SessionInfo::locks),
        io.optional("report", InspectCodec::report, SessionInfo::report),
        io.field(Fields.TRAFFIC, SessionInfo::perSecond));
  }

  private static SessionInfo withScope(FieldIo<SessionInfo> io, SessionInfo session) {
    return session.with(io.optional("scope", ScopeCodec.INFO, SessionInfo::scope));
  }

  private static SessionInfo withMode(FieldIo<SessionInfo> io, SessionInfo session) {
    return session.withMode(io.optional("mode", InspectCodec::mode, SessionInfo::mode));
  }

  private static WriteMode mode(FieldIo<WriteMode> io) {
    return new WriteMode(
        io.flag("writes behind", WriteMode::writesBehind), io.text("reason", WriteMode::reason));
  }

  private static FileLocks locks(FieldIo<FileLocks> io) {
    return new FileLocks(
        io.field(INODE, FileLocks::inode),
        io.field(Fields.BYTES, FileLocks::path),
        io.field(Fields.list(LockCodec.HELD), FileLocks::granted),
        io.field(Fields.list(LockCodec.HELD), FileLocks::waiting),
        io.optional("delegated", SESSION, FileLocks::delegate));
  }

  private static FileState file(FieldIo<FileState> io) {
    return new FileState(
        io.field(InspectCodec::locks, FileState::locks),
        io.field(Fields.list(SESSION), FileState::leases),
        io.flag("changes hands", FileState::changesHands),
        io.field(InspectCodec::layout, FileState::layout));
  }

  private static Layout layout(FieldIo<Layout> io) {
    return new Layout(
        io.u63("extents", Layout::extents),
        io.u63("bytes", Layout::bytes),
        io.u63("blocks", Layout::underReplicatedBlocks));
  }

  private static MountReport report(FieldIo<MountReport> io) {
    return new MountReport(
        io.field(SESSION, MountReport::session),
        io.text("version", MountReport::version),
        io.field(Fields.TRAFFIC, MountReport::traffic),
        io.u63("open files", MountReport::openFiles),
        io.u63("dirty bytes", MountReport::dirtyBytes),
        io.u63("lost changes", MountReport::lostChanges),
        null);
  }

  private static MountReport reportWithMode(FieldIo<MountReport> io) {
    MountReport report = io.include(InspectCodec::report);
    return io.hasMore(sent -> sent.mode() != null)
        ? report.with(io.optional("mode", InspectCodec::mode, MountReport::mode))
        : report;
  }

  private static Optional<Holder> holder(FieldIo<Optional<Holder>> io) {
    return Optional.ofNullable(io.optional("holder", Fields.HOLDER, holder -> holder.orElse(null)));
  }
}
