package io.distfs.server.repair;

import io.distfs.server.cluster.ServerRoles;
import io.distfs.shared.cluster.ShardPlacement;
import io.distfs.shared.config.ByteSize;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.fs.StorageClass;
import io.distfs.shared.id.ServerId;
import io.distfs.shared.message.ServerReport;
import java.util.List;
import java.util.Set;

/**
 * Refuses a drain or removal that would lose data or the quorum, with an FsException that gives the
 * remedy. EAGAIN means that the leader does not know yet. Pure.
 *
 * @param node the server that is to go
 */
record DepartureChecks(RepairProgress progress, Node node) {
  void requireDrainable() {
    requireEnoughOthers("drained");
    if (node.state().leaving()) {
      throw refusal("drained", "it is being removed");
    }
    long bytes = progress.drainBytes(node);
    long free =
        others().stream().mapToLong(other -> other.freeBytesBelow(RepairPlanner.FILL_MAX)).sum();
    // Surplus replicas are deleted instead of moved, and a silent server's space is unknown.
    boolean known =
        census().pendingBytes(Set.of(Priority.SURPLUS)) == 0
            && progress.cluster().isSettled()
            && others().stream().noneMatch(Node::isSilent);
    if (known && free < bytes) {
      throw refusal(
          "drained",
          "it holds %s, and the others can take %s; delete files or add a server"
              .formatted(ByteSize.about(bytes), ByteSize.about(free)));
    }
  }

  /**
   * For {@code servers remove}.
   *
   * @param lost whether the administrator gives up its replicas
   * @param pair whether a cluster of two servers was allowed
   */
  void requireRemovable(boolean lost, boolean pair, ServerRoles roles) {
    requireEnoughOthers("removed");
    List<ServerId> remaining =
        progress.cluster().servers(other -> !other.equals(node) && !other.state().leaving());
    if (remaining.size() == 2 && !pair) {
      throw refusal(
          "removed",
          "two servers would remain, and both would be needed for quorum; 'distfs servers pair' accepts that");
    }
    List<ServerId> voters = remaining.stream().filter(roles::votes).toList();
    List<ServerId> down =
        progress.cluster().servers(other -> voters.contains(other.id()) && !other.isAvailable());
    if (2 * down.size() >= voters.size()) {
      throw refusal(
          "removed",
          "the remaining voters would have no majority; start " + Obstacle.names(down) + " first");
    }
    if (node.isAvailable()) {
      requireDrained(lost);
    } else if (!lost) {
      requireHealed();
    }
  }

  /** The remaining servers must be able to hold the shards of these classes. */
  void requireFitting(Set<StorageClass> inUse, String what) {
    List<ServerId> left = others().stream().map(Node::id).toList();
    for (StorageClass used : inUse) {
      if (used instanceof StorageClass.Coded code
          && !new ShardPlacement(progress.cluster().map(), code).fits(left)) {
        throw refusal(
            what,
            "the other %d servers cannot hold the %d shards of %s; add a server, or set another class and run 'distfs migrate --now --wait' first. Removed files keep their class: 'distfs status' shows what is left, and 'distfs trash empty' frees it"
                .formatted(left.size(), code.shards(), code));
      }
    }
  }

  private void requireDrained(boolean lost) {
    if (progress.isDrained(node)) {
      return;
    }
    ServerReport report = node.report();
    if (node.state().draining()
        && census().listedBytes(node.id()) == 0
        && report != null
        && report.blocks() == 0) {
      throw new FsException(
          Errno.EAGAIN, "server " + node.id() + " has yet to confirm that it is empty; try again");
    }
    throw refusal(
        "removed",
        (lost ? "it is not lost, but running" : "it is not drained")
            + "; run 'distfs servers drain "
            + node.id()
            + " --wait' first");
  }

  private void requireHealed() {
    long bytes = census().listedBytes(node.id());
    if (bytes > 0 || node.state().acceptsBlocks()) {
      throw refusal(
          "removed",
          "it is unresponsive and not healed (%s of replicas; blocks with no other replica: %d); run 'distfs heal --wait' first, or give them up with --lost"
              .formatted(ByteSize.about(bytes), census().soleReplicas(node.id())));
    }
  }

  private void requireEnoughOthers(String what) {
    int left = others().size();
    if (left == 0) {
      throw refusal(what, "no other server would remain");
    }
    if (left < progress.cluster().wanted()) {
      throw refusal(
          what,
          "%d replicas need %1$d servers, and %d would remain; add a server, or run 'distfs copies %2$d' first"
              .formatted(progress.cluster().wanted(), left));
    }
  }

  private List<Node> others() {
    return progress.cluster().nodes().stream()
        .filter(other -> !other.equals(node) && !other.state().isDeparting())
        .toList();
  }

  private Census census() {
    Census census = progress.census();
    if (census == null) {
      throw new FsException(Errno.EAGAIN, "the leader is still counting replicas; try again");
    }
    return census;
  }

  private FsException refusal(String what, String why) {
    return new FsException(Errno.EBUSY, "server " + node.id() + " cannot be " + what + ": " + why);
  }
}
