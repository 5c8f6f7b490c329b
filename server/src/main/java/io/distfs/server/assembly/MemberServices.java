package io.distfs.server.assembly;

import io.distfs.server.cluster.DataFolder;
import io.distfs.server.cluster.ReportBoard;
import io.distfs.server.membership.Admission;
import io.distfs.server.membership.LogNotes;
import io.distfs.server.membership.SessionAgreement;
import io.distfs.server.membership.Standing;
import io.distfs.server.metadata.MetadataState;
import io.distfs.server.metadata.SystemCommands;
import io.distfs.server.raft.RaftMember;
import io.distfs.server.security.AccessParts;
import io.distfs.server.security.AdminService;
import io.distfs.server.security.EnrolService;
import io.distfs.server.security.JoinService;
import io.distfs.server.security.KeyInquiry;
import io.distfs.server.security.KnownKeys;
import io.distfs.server.security.LeaderRelay;
import io.distfs.server.security.ServerKeys;
import io.distfs.server.security.ServerMoves;
import io.distfs.server.security.Whereabouts;
import io.distfs.server.task.TaskLane;
import io.distfs.server.task.TaskSpec;
import io.distfs.shared.message.WaitingServer;
import io.distfs.shared.route.Routes;
import io.distfs.shared.runtime.Scheduler;
import io.distfs.shared.transport.AdminRpcs;
import io.distfs.shared.transport.ClusterRpcs;
import io.distfs.shared.transport.PeerRpc;
import java.time.Duration;
import java.util.List;

/** What a server does about who belongs to the cluster: servers, and keys of machines. */
final class MemberServices {
  private static final Duration DUTY_PERIOD = Duration.ofMillis(500);
  private static final Duration STANDING_PERIOD = Duration.ofSeconds(1);

  private final Parts parts;
  private final AccessParts access;
  private final Admission admission;
  private final EnrolService enrolment;
  private final AdminService administration;
  private final LeaderRelay relay;
  private final ServerKeys serverKeys;
  private final ServerMoves moves;
  private final KeyInquiry inquiry;
  private final LogNotes logNotes;
  private final SessionAgreement sessions;

  /** What it is made of; all of it stays the caller's. */
  record Parts(
      DataFolder folder,
      RaftMember raft,
      MetadataState state,
      SystemCommands commands,
      KnownKeys keys,
      Whereabouts whereabouts,
      PeerRpc rpc,
      ReportBoard board,
      Standing standing,
      Duration logNotes) {}

  MemberServices(Parts parts) {
    this.parts = parts;
    RaftMember raft = parts.raft();
    admission =
        new Admission(
            new Admission.Parts(
                raft,
                raft,
                parts.state(),
                parts.commands(),
                parts.whereabouts(),
                parts.rpc(),
                parts.board()));
    access =
        new AccessParts(
            raft,
            parts.state(),
            parts.commands(),
            parts.keys(),
            parts.whereabouts(),
            parts.rpc(),
            ServerWiring::wallClock);
    DataFolder folder = parts.folder();
    JoinService joins = new JoinService(access, folder.map(), folder.level());
    enrolment = new EnrolService(access, joins);
    administration = new AdminService(access, joins);
    relay = new LeaderRelay(access);
    serverKeys = new ServerKeys(access, parts.board());
    moves = new ServerMoves(access, parts.rpc(), parts.board());
    inquiry = new KeyInquiry(raft, parts.state(), parts.whereabouts(), parts.keys(), parts.rpc());
    sessions = new SessionAgreement(parts.state(), parts.commands(), parts.board());
    logNotes =
        new LogNotes(
            new LogNotes.Parts(
                parts.state(),
                parts.commands(),
                parts.board(),
                parts.logNotes(),
                Scheduler.current()::nanos));
  }

  /** Who waits to come into the cluster. */
  List<WaitingServer> waiting() {
    return admission.waiting();
  }

  AccessParts access() {
    return access;
  }

  LeaderRelay relay() {
    return relay;
  }

  void schedule(TaskLane chores) {
    chores.repeat(TaskSpec.onLeader("admission", DUTY_PERIOD), admission::run);
    chores.repeat(TaskSpec.onLeader("server-keys", DUTY_PERIOD), serverKeys::run);
    chores.repeat(TaskSpec.onLeader("server-moves", DUTY_PERIOD), moves::run);
    chores.repeat(TaskSpec.fromStart("key-inquiry", STANDING_PERIOD), inquiry::run);
    chores.start(TaskSpec.onLeader("log-notes", DUTY_PERIOD), logNotes);
    chores.repeat(TaskSpec.onLeader("session-timeout", STANDING_PERIOD), sessions::run);
    chores.repeat(
        TaskSpec.fromStart("standing", STANDING_PERIOD),
        () -> parts.standing().run(parts.raft(), parts.raft().group()));
  }

  void register(Routes routes) {
    routes.handle(ClusterRpcs.ENROLL, enrolment::enrol);
    routes.handle(AdminRpcs.ADMIT, admission::admit);
    routes.handle(AdminRpcs.ADMIN, administration::admin);
  }
}
