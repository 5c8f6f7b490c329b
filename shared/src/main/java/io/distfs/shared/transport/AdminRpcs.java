package io.distfs.shared.transport;

import io.distfs.shared.id.ServerId;
import io.distfs.shared.id.SessionId;
import io.distfs.shared.inspect.Holder;
import io.distfs.shared.inspect.InspectCodec;
import io.distfs.shared.maintenance.DiskRequest;
import io.distfs.shared.maintenance.JobProgress;
import io.distfs.shared.maintenance.JobRequest;
import io.distfs.shared.message.AdminAnswer;
import io.distfs.shared.message.AdminRequest;
import io.distfs.shared.message.LevelPlan;
import io.distfs.shared.message.Mutation;
import io.distfs.shared.message.ServerRequest;
import io.distfs.shared.message.StoreChange;
import io.distfs.shared.message.UpgradeRequest;
import io.distfs.shared.store.BackupNote;
import io.distfs.shared.store.BackupState;
import io.distfs.shared.store.StoreRequest;
import io.distfs.shared.wire.AdminCodec;
import io.distfs.shared.wire.BackupCodec;
import io.distfs.shared.wire.Empty;
import io.distfs.shared.wire.MaintenanceCodec;
import io.distfs.shared.wire.MemberCodec;
import io.distfs.shared.wire.ServerRequestCodec;
import io.distfs.shared.wire.StoreRequestCodec;
import io.distfs.shared.wire.UpgradeCodec;
import io.distfs.shared.wire.WireCodec;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;

/** The requests that change the cluster, which enter by a server's admin socket. */
public final class AdminRpcs {

  public static final Rpc<AdminRequest, AdminAnswer> ADMIN =
      new Rpc<>(MessageKind.ADMIN, AdminCodec.REQUEST, AdminCodec.ANSWER);

  public static final Rpc<Mutation.AdmitServer, ServerId> ADMIT =
      new Rpc<>(MessageKind.ADMIT, MemberCodec.ADMIT, MemberCodec.NUMBER);

  public static final Rpc<UpgradeRequest, LevelPlan> UPGRADE =
      new Rpc<>(MessageKind.UPGRADE, UpgradeCodec.REQUEST, UpgradeCodec.PLAN);

  /** Responds with the session while it exists. */
  public static final Rpc<SessionId, Optional<Holder>> EVICT =
      new Rpc<>(MessageKind.EVICT, InspectCodec.EVICTION, InspectCodec.HOLDER);

  public static final Rpc<JobRequest, JobProgress> MAINTAIN =
      new Rpc<>(MessageKind.MAINTAIN, MaintenanceCodec.JOB_REQUEST, MaintenanceCodec.PROGRESS);

  public static final Rpc<DiskRequest, JobProgress> DISK_ADMIN =
      new Rpc<>(MessageKind.DISK_ADMIN, MaintenanceCodec.DISK_REQUEST, MaintenanceCodec.PROGRESS);

  public static final Rpc<StoreRequest.Numbered, JobProgress> STORE_ADMIN =
      new Rpc<>(MessageKind.STORE_ADMIN, StoreRequestCodec.REQUEST, MaintenanceCodec.PROGRESS);

  /** Only {@link ServerRequest.EstimateDrain} gets an estimate. */
  public static final Rpc<ServerRequest, Optional<ServerRequest.DrainEstimate>> SERVER_ADMIN =
      new Rpc<>(
          MessageKind.SERVER_ADMIN,
          ServerRequestCodec.REQUEST,
          ServerRequestCodec.ESTIMATE.optional());

  /** Commits a change or, without one, responds with the state. */
  public static final Rpc<Optional<StoreChange.OfBackups>, Optional<BackupState>> BACKUP_STATE =
      new Rpc<>(
          MessageKind.BACKUP_STATE, BackupCodec.CHANGE.optional(), BackupCodec.STATE.optional());

  public static final Rpc<Empty, List<BackupNote>> BACKUP_NOTES =
      new Rpc<>(MessageKind.BACKUP_NOTES, WireCodec.EMPTY, BackupCodec.NOTES);

  /** Responds with the name of the checkpoint's directory. */
  public static final Rpc<Empty, String> BACKUP =
      new Rpc<>(
          MessageKind.BACKUP,
          WireCodec.EMPTY,
          new WireCodec<>(
              StandardCharsets.UTF_8::encode,
              bytes -> StandardCharsets.UTF_8.decode(bytes).toString()));

  private AdminRpcs() {}
}
