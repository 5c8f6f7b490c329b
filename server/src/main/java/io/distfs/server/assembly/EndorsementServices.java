package io.distfs.server.assembly;

import io.distfs.server.maintenance.PooledHandler;
import io.distfs.server.security.AccessParts;
import io.distfs.server.security.EndorsementService;
import io.distfs.server.security.OwnEndorsements;
import io.distfs.server.task.TaskLane;
import io.distfs.server.task.TaskSpec;
import io.distfs.shared.id.ClusterId;
import io.distfs.shared.key.Endorsement;
import io.distfs.shared.key.NodeKey;
import io.distfs.shared.transport.MessageKind;
import io.distfs.shared.transport.RequestHandler;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/** Wires the endorsement of server keys. A server without a key takes no part. Stateless. */
final class EndorsementServices {
  private EndorsementServices() {}

  /** Schedules the background task, and returns the handlers. */
  static Map<MessageKind, RequestHandler> start(
      ServerCore core, AccessParts access, @Nullable NodeKey key, TaskLane chores) {
    if (key == null) {
      return Map.of();
    }
    ClusterId cluster = core.folder().map().cluster();
    chores.repeat(
        TaskSpec.onEveryServer("endorsements", OwnEndorsements.PERIOD),
        new OwnEndorsements(
            access,
            new Endorsement.Claim(cluster, core.id(), key.id()),
            core.folder().layout().endorsements()));
    EndorsementService service =
        new EndorsementService(access.keys(), cluster, key, () -> core.raft().leader() != null);
    Executor pool = core.pools().maintenance();
    RequestHandler accept =
        (request, responder) ->
            PooledHandler.ofHeaders(
                    pool,
                    header -> {
                      service.accept(request.key(), header);
                      return ByteBuffer.allocate(0);
                    })
                .handle(request, responder);
    return Map.of(
        MessageKind.ENDORSE,
        PooledHandler.ofHeaders(pool, service::endorse),
        MessageKind.PRESENT_KEY,
        accept);
  }
}
