package io.distfs.integration.simulation;

import io.distfs.rules.query.ReachCache;
import io.distfs.rules.query.SnapshotReader;
import io.distfs.rules.query.Tree;
import io.distfs.rules.row.Inode;
import io.distfs.rules.row.Keys;
import io.distfs.rules.row.MetaReader;
import io.distfs.rules.row.Records;
import io.distfs.rules.row.RemovedLinks;
import io.distfs.rules.row.SessionIdentity;
import io.distfs.rules.row.Table;
import io.distfs.rules.row.TrashState;
import io.distfs.rules.row.Written;
import io.distfs.shared.error.Errno;
import io.distfs.shared.fs.Attributes;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.id.SessionId;
import io.distfs.shared.id.SnapshotIds;
import io.distfs.shared.key.Scope;
import io.distfs.shared.message.Command;
import io.distfs.shared.message.Footprint;
import io.distfs.shared.message.Mutation;
import io.distfs.shared.message.MutationKind;
import io.distfs.shared.message.Outcome;
import io.distfs.shared.message.Result;
import io.distfs.shared.transport.Reply;
import io.distfs.shared.wire.AnswerCodec;
import io.distfs.shared.wire.LeaseCodec;
import io.distfs.shared.wire.Messages;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * The invariant of scoped keys: each receives and holds only what its {@link ReachModel} lets it
 * reach at some time during the call, and sees the content only of files that it has ever reached.
 */
final class Confinement {
  /** Of the directory above all trees. */
  final ReachModel everything;

  private final Cluster cluster;
  private final ReachCache climbs = new ReachCache();
  private final Map<Host, Watched> watched = new LinkedHashMap<>();

  /** Files whose marked content was copied by right, and so may appear in any other. */
  private final Set<InodeId> copied = new HashSet<>();

  /** The inode IDs that a key was granted, and what its sessions have under write leases. */
  private record Watched(ReachModel model, List<Result.Granted> grants, Set<InodeId> written) {
    boolean hasCreated(InodeId inode) {
      return grants.stream()
          .anyMatch(
              grant ->
                  inode.value() >= grant.first() && inode.value() < grant.first() + grant.count());
    }
  }

  Confinement(Cluster cluster, InodeId homes) {
    this.cluster = cluster;
    this.everything = new ReachModel(homes);
    cluster.witness.onEntry(this::applied);
    cluster.network.taps.add(this::replied);
  }

  /** Gives a host a key, and watches it from now on. */
  ReachModel enrol(Host host, Scope scope) {
    ReachModel model = new ReachModel(scope.root());
    watched.put(host, new Watched(model, new ArrayList<>(), new HashSet<>()));
    SimulatedKeys.enrol(cluster, host, scope);
    return model;
  }

  private void applied(List<Command> commands, List<Outcome> outcomes) {
    MetaReader rows = cluster.witness.rows();
    Records records = new Records(rows);
    for (int i = 0; i < commands.size(); i++) {
      if (outcomes.get(i).errno() == Errno.OK) {
        note(records, commands.get(i), outcomes.get(i).result());
      }
    }
    long now = cluster.simulator.now();
    List<Inode> orphans =
        everything.known().stream()
            .filter(id -> !SnapshotIds.isVirtual(id))
            .map(records::inode)
            .filter(Objects::nonNull)
            .filter(inode -> inode.nlink == 0)
            .toList();
    InodeId trashRoot = TrashState.of(rows).rootIn(records);
    Set<InodeId> trash = trashRoot == null ? Set.of() : ReachModel.walk(rows, trashRoot);
    everything.update(rows, orphans, trash, now);
    watched.forEach(
        (host, key) -> {
          if (key.model.update(rows, orphans, trash, now)) {
            compareClimbs(host, key.model, rows);
          }
          checkHoldings(host, key, rows, orphans);
        });
  }

  /** The product's climb finds all that the walk does, and nothing that the model rules out. */
  private void compareClimbs(Host host, ReachModel model, MetaReader rows) {
    if (host.key == null) {
      return; // its token is not committed yet
    }
    long now = cluster.simulator.now();
    Records records = new Records(new SnapshotReader(rows));
    Tree tree = new Tree(records, model.root, climbs);
    for (InodeId id : everything.known()) {
      Inode inode = records.inode(id);
      if (inode != null && tree.contains(inode)) {
        require(model.isReachedNow(id), host, "would reach inode " + id);
      } else if (model.isLinkedSince(id, now + 1)) {
        cluster.simulator.fail(
            new Violation(
                Violation.Invariant.ERRORS,
                "no climb finds inode " + id + " in the tree of " + host));
      }
    }
  }

  private void note(Records records, Command command, Result result) {
    switch (command.mutation()) {
      case Mutation.CloneRange clone -> copied.add(SnapshotIds.live(clone.source()));
      case Mutation.CopyNodes copy ->
          copy.nodes().forEach(node -> copied.add(SnapshotIds.live(node.source())));
      default -> {
        if (result instanceof Result.Granted grant
            && Footprint.of(command.mutation()).kind() == MutationKind.GRANT_INODES) {
          watched.forEach(
              (host, key) -> {
                if (isOf(host, records, command.session())) {
                  key.grants.add(grant);
                }
              });
        }
      }
    }
  }

  private static boolean isOf(Host host, Records records, SessionId session) {
    SessionIdentity identity = records.identity(session);
    return identity != null && host.key != null && host.key.equals(identity.key());
  }

  /**
   * A write lease outlasts a move, but must have begun within the tree. So must a hold, and a
   * removed link.
   */
  private void checkHoldings(Host host, Watched key, MetaReader rows, List<Inode> orphans) {
    long now = cluster.simulator.now();
    Set<InodeId> written = new TreeSet<>();
    for (SessionId session :
        cluster.witness.facts().sessions().stream().map(one -> one.session()).toList()) {
      if (isOf(host, new Records(rows), session)) {
        Written.of(rows, session).forEach(row -> written.addAll(row.inodes()));
        written.addAll(
            RemovedLinks.between(rows, session, 0, Long.MAX_VALUE - 1, Integer.MAX_VALUE).values());
        orphans.stream()
            .filter(
                orphan ->
                    rows.get(Table.SESSION, Keys.held(session, orphan.id)) != null
                        && !key.hasCreated(orphan.id))
            .forEach(
                orphan ->
                    require(
                        key.model.isReachedSince(orphan.id, now),
                        host,
                        "holds orphan " + orphan.id));
      }
    }
    for (InodeId inode : written) {
      require(
          key.written.contains(inode)
              || key.hasCreated(inode)
              || key.model.isReachedSince(inode, now),
          host,
          "has a write lease on, or a removed link to, inode " + inode);
      key.model.reach(inode);
    }
    key.written.clear();
    key.written.addAll(written);
  }

  private void replied(Tap.Sent request, Reply reply) {
    Watched key = watched.get(request.from());
    if (key == null) {
      return;
    }
    Stream.concat(Stream.of(reply.header()), Stream.of(reply.payload().views()))
        .flatMap(bytes -> MarkedContent.filesIn(bytes).stream())
        .filter(file -> everything.wasEverReached(file) && !copied.contains(file))
        .forEach(
            file ->
                require(
                    key.model.wasEverReached(file),
                    request.from(),
                    "gets content of inode " + file + " by " + request.kind()));
    Object answer =
        switch (request.kind()) {
          case QUERY -> AnswerCodec.MESSAGE.decode(reply.header().duplicate());
          case LEASED_QUERY -> LeaseCodec.ANSWER.decode(reply.header().duplicate());
          default -> List.of();
        };
    for (Attributes told : Messages.find(answer, Attributes.class)) {
      require(
          key.model.isReachedSince(told.inode(), request.nanos())
              || (key.hasCreated(told.inode()) && !everything.wasEverReached(told.inode())),
          request.from(),
          "is told of inode " + told.inode());
    }
  }

  /** Ends the run unless a host had the right to what it did. */
  void require(boolean hasRight, Host host, String deed) {
    if (!hasRight) {
      cluster.simulator.fail(
          new Violation(Violation.Invariant.CONFINEMENT, "beyond its scope, " + host + " " + deed));
    }
  }
}
