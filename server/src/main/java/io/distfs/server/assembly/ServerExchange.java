package io.distfs.server.assembly;

import io.distfs.server.cluster.DataFolder;
import io.distfs.server.cluster.Exchange;
import io.distfs.server.cluster.ReportBoard;
import io.distfs.server.lease.LeaseManager;
import io.distfs.server.metadata.MetadataState;
import io.distfs.server.metadata.VerifyService;
import io.distfs.server.repair.Repair;
import io.distfs.server.security.Whereabouts;
import io.distfs.server.upgrade.Upgrades;
import io.distfs.shared.error.FsException;
import io.distfs.shared.message.ClusterState;
import io.distfs.shared.message.ReportReply;
import java.util.function.Consumer;

/** The parts of a server that talk with those of others by way of reports. Thread-safe. */
record ServerExchange(
    MetadataState state,
    Whereabouts whereabouts,
    MemberServices members,
    ReportBoard board,
    Upgrades upgrades,
    VerifyService verify,
    Repair repair,
    LeaseManager leases,
    DataFolder folder,
    Consumer<Throwable> onFailure)
    implements Exchange {
  @Override
  public ClusterState.Local local() {
    return new ClusterState.Local(
        state.level(),
        upgrades.plan(),
        folder.layout().adminSocket().toAbsolutePath().normalize().toString(),
        repair.status(),
        whereabouts.keyed(),
        members.waiting(),
        leases.awaited(),
        repair.servers());
  }

  @Override
  public ReportReply toServer() {
    return new ReportReply(upgrades.plan(), board.agreed(state.clusterMap()));
  }

  /** {@inheritDoc} A server whose state is another than the others' ends here, for good. */
  @Override
  public void fromLeader(ReportReply reply) {
    upgrades.follow(reply.plan());
    try {
      verify.requireAgreement(reply.agreed());
    } catch (FsException e) {
      try {
        folder.end(e.detail()); // first: the process may end as soon as the failure is told
      } finally {
        onFailure.accept(e);
      }
    }
  }
}
