package io.distfs.server.assembly;

import io.distfs.server.security.AccessParts;
import io.distfs.server.security.EndorsementService;
import io.distfs.server.security.OwnEndorsements;
import io.distfs.server.task.TaskLane;
import io.distfs.server.task.TaskSpec;
import io.distfs.shared.id.ClusterId;
import io.distfs.shared.key.Endorsement;
import io.distfs.shared.key.NodeKey;
import io.distfs.shared.route.Routes;
import io.distfs.shared.transport.ClusterRpcs;
import io.distfs.shared.wire.Empty;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/** Wires the endorsement of server keys. A server without a key takes no part. Stateless. */
final class EndorsementServices {
  private EndorsementServices() {}

  /** Schedules the background task, and registers the handlers. */
  static void start(
      ServerCore core, AccessParts access, @Nullable NodeKey key, TaskLane chores, Routes routes) {
    if (key == null) {
      return;
    }
    ClusterId cluster = core.folder().map().cluster();
    chores.repeat(
        TaskSpec.fromStart("endorsements", OwnEndorsements.PERIOD),
        new OwnEndorsements(
            access,
            new Endorsement.Claim(cluster, core.id(), key.id()),
            core.folder().layout().endorsements()));
    EndorsementService service =
        new EndorsementService(access.keys(), cluster, key, () -> core.raft().leader() != null);
    Executor pool = core.pools().maintenance();
    routes.serve(ClusterRpcs.ENDORSE, pool, service::endorse);
    routes.handle(
        ClusterRpcs.PRESENT_KEY,
        pool,
        (shown, call) -> {
          service.accept(call.request().key(), shown);
          call.reply(Empty.MESSAGE);
        });
  }
}
