package io.distfs.server.repair;

import io.distfs.rules.query.StateFacts;
import io.distfs.rules.row.Grants;
import io.distfs.rules.row.MetaStore;
import io.distfs.server.block.BlockDescription;
import io.distfs.server.disk.DiskArray;
import io.distfs.server.metadata.MetadataState;
import io.distfs.shared.cluster.ClusterMap;
import io.distfs.shared.error.Reasons;
import io.distfs.shared.fs.BlockInfo;
import io.distfs.shared.id.BlockId;
import io.distfs.shared.id.ServerId;
import io.distfs.shared.id.SessionId;
import io.distfs.shared.message.BlockCopy;
import io.distfs.shared.message.HealingChange;
import io.distfs.shared.ring.Ring;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * Moves the uncommitted blocks of stale sessions off this server while it drains. Repair knows only
 * committed blocks, and such a session may still return and commit. One batch is in flight at a
 * time. {@link #run} is for one thread.
 */
public final class UploadMover {
  private static final Logger LOG = LoggerFactory.getLogger(UploadMover.class);

  private final ServerId self;
  private final MetadataState state;
  private final DiskArray store;
  private final StoreAudit audit;
  private final CopyMessages messages;

  /** Blocks that only await their deletion here. */
  private final Set<BlockId> moved = ConcurrentHashMap.newKeySet();

  /** Targets whose copy has failed. They are avoided as long as there are enough others. */
  private final Set<ServerId> failed = ConcurrentHashMap.newKeySet();

  private CompletableFuture<Void> batch = CompletableFuture.completedFuture(null);
  private long epoch;

  /** Over these parts, which stay the caller's. */
  public UploadMover(
      ServerId self,
      MetadataState state,
      DiskArray store,
      StoreAudit audit,
      CopyMessages messages) {
    this.self = self;
    this.state = state;
    this.store = store;
    this.audit = audit;
    this.messages = messages;
  }

  /** Whether {@link #run} may have work. */
  public boolean isDue() {
    return audit.uncommittedBlock() != 0 && state.serverStates().of(self).isDeparting();
  }

  /** Starts the next batch, unless one is in flight. */
  public void run() {
    if (!isDue() || !batch.isDone()) {
      return;
    }
    try (MetaStore.Snapshot snapshot = state.snapshot()) {
      StateFacts facts = new StateFacts(snapshot);
      moved.removeIf(block -> epoch != facts.clusterMap().epoch() || !store.contains(block));
      epoch = facts.clusterMap().epoch();
      List<HealingChange.Upload> uploads = plan(facts);
      if (!uploads.isEmpty()) {
        batch = move(new HealingChange.MoveUploads(self, epoch, uploads), facts);
      }
    }
  }

  private List<HealingChange.Upload> plan(StateFacts facts) {
    ClusterMap map = facts.clusterMap();
    Set<ServerId> targets = new HashSet<>(facts.serverStates().inService(map));
    targets.removeAll(failed);
    if (targets.size() < map.replicas()) {
      failed.clear();
      return List.of();
    }
    Map<SessionId, Grants> stale = facts.staleGrants();
    if (stale.isEmpty()) {
      return List.of();
    }
    Ring ring = Ring.of(map);
    return audit.uncommitted().stream()
        .filter(
            block -> !moved.contains(block) && store.contains(block) && facts.block(block) == null)
        .flatMap(
            block ->
                stale.entrySet().stream()
                    .filter(session -> session.getValue().blockRange(block.value()) != null)
                    .map(
                        session ->
                            new HealingChange.Upload(
                                session.getKey(),
                                block,
                                ring.replicas(block, map.replicas(), targets::contains))))
        .limit(HealingChange.MoveUploads.BLOCKS_MAX)
        .toList();
  }

  private CompletableFuture<Void> move(HealingChange.MoveUploads move, StateFacts facts) {
    List<CompletableFuture<Void>> copies = new ArrayList<>();
    for (HealingChange.Upload upload : move.uploads()) {
      BlockDescription stored = store.describe(upload.block());
      var source =
          new BlockInfo(upload.block(), stored.length(), stored.checksum(), sources(upload), 1);
      upload
          .servers()
          .forEach(
              target ->
                  copies.add(
                      copy(target, new BlockCopy(source, facts.newestReclaim(target), true))));
    }
    Level level = batch.isCompletedExceptionally() ? Level.DEBUG : Level.WARN;
    return CompletableFuture.allOf(copies.toArray(CompletableFuture<?>[]::new))
        .thenCompose(_ -> messages.reportMoved(move))
        .whenComplete(
            (_, failure) -> {
              if (failure == null) {
                move.uploads().forEach(upload -> moved.add(upload.block()));
              } else {
                LOG.atLevel(level)
                    .log("uncommitted blocks are not moved yet: {}", Reasons.of(failure));
              }
            });
  }

  /** Should this replica be damaged, a target may have got another one from the writer. */
  private List<ServerId> sources(HealingChange.Upload upload) {
    return Stream.concat(Stream.of(self), upload.servers().stream())
        .distinct()
        .limit(BlockInfo.REPLICAS_MAX)
        .toList();
  }

  private CompletableFuture<Void> copy(ServerId target, BlockCopy order) {
    return messages
        .order(target, order)
        .whenComplete(
            (_, failure) -> {
              if (failure != null) {
                failed.add(target);
              }
            });
  }
}
