package io.distfs.server.assembly;

import io.distfs.rules.query.StoredUsage;
import io.distfs.rules.row.MetaStore;
import io.distfs.server.compaction.BlockBuilder;
import io.distfs.server.compaction.Compactor;
import io.distfs.server.compaction.ReferenceIndexer;
import io.distfs.server.dedup.Deduplicator;
import io.distfs.server.disk.DiskArray;
import io.distfs.server.leader.LeaderContext;
import io.distfs.server.maintenance.MaintenanceService;
import io.distfs.server.metadata.LocalBlockTable;
import io.distfs.server.metadata.MetadataState;
import io.distfs.server.rebuild.MetadataScrub;
import io.distfs.server.schedule.SnapshotScheduler;
import io.distfs.server.scrub.ClusterScrub;
import io.distfs.server.scrub.ListedReplicas;
import io.distfs.server.scrub.Scrubber;
import io.distfs.server.task.Step;
import io.distfs.server.task.TaskLane;
import io.distfs.server.task.TaskSpec;
import io.distfs.shared.id.ServerId;
import io.distfs.shared.maintenance.Activity;
import io.distfs.shared.maintenance.BlockBuild;
import io.distfs.shared.maintenance.Operation;
import io.distfs.shared.maintenance.ScrubReport;
import io.distfs.shared.maintenance.ScrubRequest;
import io.distfs.shared.route.Routes;
import io.distfs.shared.runtime.Scheduler;
import io.distfs.shared.transport.BlockRpcs;
import io.distfs.shared.transport.MessageKind;
import io.distfs.shared.transport.Payload;
import io.distfs.shared.transport.RpcClient;
import io.distfs.shared.wire.RepackCodec;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.BooleanSupplier;

/** Wires compaction, deduplication, scrub, snapshot schedules and the evacuation of block files. */
final class UpkeepServices {
  private static final Duration COMPACT_PERIOD = Duration.ofMillis(200);
  private static final Duration LOOK_PERIOD = Duration.ofMillis(500);
  private static final Duration EVACUATE_PERIOD = Duration.ofSeconds(30);

  /** A build may read a thousand places of a hard disk, or of other servers. */
  private static final Duration BUILD_LIMIT = Duration.ofMinutes(1);

  private static final Duration SCRUB_LIMIT = Duration.ofSeconds(10);

  /** The scrub yields while clients have used the disk within this time. */
  private static final Duration BUSY = Duration.ofMillis(500);

  private final ServerCore core;
  private final DiskArray blocks;
  private final Compactor compactor;
  private final ReferenceIndexer indexer;
  private final BlockBuilder builder;
  private final Scrubber scrubber;
  private final SnapshotScheduler schedules;
  private final Deduplicator deduplicator;
  private final TierServices tiers;
  private final StoreServices stores;
  private final LongAdder compactedBytes = new LongAdder();
  private volatile BooleanSupplier isMetadataDiskShort = () -> false;

  UpkeepServices(
      ServerCore core,
      ServerServices.Parts parts,
      MetadataServices metadata,
      BlockServices services,
      MetadataScrub metadataScrub) {
    this.core = core;
    this.blocks = parts.blocks();
    MetadataState state = core.state();
    LeaderContext context =
        new LeaderContext(core.raft(), state, core.board(), metadata.commands(), core.tasks());
    compactor = new Compactor(context, this::orderBuild);
    stores = new StoreServices(core, context, services, parts.network());
    tiers = new TierServices(core, context, compactor.packer(), services, blocks, stores);
    compactor.skipClasses(stores::isDown);
    deduplicator =
        new Deduplicator(
            context,
            services.replicas(),
            (server, copy) -> core.call(server, BlockRpcs.BLOCK_COPY, copy, BUILD_LIMIT));
    builder = new BlockBuilder(services.replicas(), blocks);
    state.onChurn(compactor::noteChurn);
    state.onDataEvent(compactor::note);
    indexer =
        new ReferenceIndexer(
            context,
            () -> isMetadataDiskShort.getAsBoolean() || metadata.space().isMetadataScarce());
    compactor.surveyWhile(indexer.isSpaceLow());
    metadata.space().holdOverwritesWhile(compactor::makeRoom);
    scrubber =
        new Scrubber(
            new Scrubber.Parts(
                blocks,
                ListedReplicas.of(state, core.id()),
                services.replicas()::assemble,
                metadataScrub::run,
                () -> core.live().scrubPeriod(),
                () -> services.idleNanos() < BUSY.toNanos(),
                Scheduler.current()::millis,
                core.folder().layout().scrub()));
    ClusterScrub scrubs =
        new ClusterScrub(state, core.board(), this::pollScrub, core.pools().verifier());
    MaintenanceService maintenance = core.maintenance();
    maintenance.register(Operation.COMPACT, compactor::start);
    maintenance.register(Operation.SCRUB, scrubs::start);
    maintenance.addActivities(indexer::activities);
    maintenance.addActivities(compactor::activities);
    maintenance.addActivities(() -> usageCount(state));
    schedules =
        new SnapshotScheduler(state, metadata.commands(), core.tasks(), Scheduler.current()::now);
    maintenance.addActivities(schedules::activities);
    maintenance.addActivities(deduplicator::activities);
    maintenance.addActivities(scrubs::activities);
    maintenance.setReclaimableBytes(compactor::reclaimableBytes);
    core.exportMaintenance("scrub", scrubber::bytesRead);
    core.exportMaintenance("compaction", compactedBytes::sum);
  }

  StoreServices stores() {
    return stores;
  }

  void pauseIndexingWhile(BooleanSupplier isShort) {
    isMetadataDiskShort = isShort;
  }

  boolean isScrubOverdue() {
    return scrubber.isOverdue();
  }

  void register(Routes routes) {
    tiers.register(routes);
    stores.register(routes);
    routes.serveUpload(MessageKind.BLOCK_BUILD, core.pools().builders(), builder::serve);
    routes.serve(BlockRpcs.SCRUB, core.pools().readers(), scrubber::poll);
  }

  void schedule(Closing closing, TaskLane chores) {
    chores.repeat(TaskSpec.onEveryServer("compact-timing", LOOK_PERIOD), compactor::sample);
    closing
        .add("compaction of busy files", core.tasks().lane("distfs-compact"))
        .repeat(
            TaskSpec.onLeader("compact-busy", COMPACT_PERIOD).dormantWhenIdle().withOwnStatus(),
            compactor::compactBusyFiles);
    TaskLane survey = closing.add("compaction survey", core.tasks().lane("distfs-compact-survey"));
    survey.start(
        TaskSpec.onLeader(ReferenceIndexer.NAME, LOOK_PERIOD).dormantWhenIdle().withOwnStatus(),
        indexer);
    survey.start(TaskSpec.onLeader("compact", LOOK_PERIOD).withOwnStatus(), compactor);
    // A deposed leader has to fail the commands that are queued.
    closing
        .add("compaction commands", core.tasks().lane("distfs-compact-command"))
        .repeat(
            TaskSpec.onEveryServer("compact-command", LOOK_PERIOD)
                .dormantUnless(core.tasks()::isLeading)
                .withOwnStatus(),
            compactor::runCommands);
    tiers.schedule(closing);
    closing
        .add("deduplication", core.tasks().lane("distfs-dedup"))
        .start(TaskSpec.onLeader("dedup", LOOK_PERIOD).withOwnStatus(), deduplicator);
    closing.add("scrub position", scrubber::save);
    TaskLane scrubs = closing.add("scrub", core.tasks().lane("distfs-scrub", blocks.opened()));
    scrubs.start(
        TaskSpec.onEveryServer("scrub", LOOK_PERIOD).withOwnStatus(),
        () -> Step.of(scrubber.run()));
    scrubs.repeat(TaskSpec.onEveryServer("evacuate", EVACUATE_PERIOD), this::evacuate);
    closing
        .add("snapshot schedules", core.tasks().lane("distfs-schedules"))
        .start(TaskSpec.onLeader("schedule", LOOK_PERIOD), schedules);
  }

  private void evacuate() {
    blocks.evacuateFiles(
        new LocalBlockTable(core.state(), core.id()).reservedBytes(), core.tasks()::isCancelled);
  }

  private CompletableFuture<BlockBuild.Built> orderBuild(ServerId server, BlockBuild order) {
    return core.call(
            server,
            MessageKind.BLOCK_BUILD,
            new RpcClient.Outgoing(
                RepackCodec.order(order.inline()).encode(order),
                Payload.of(order.inline().asBuffer())),
            BUILD_LIMIT)
        .thenApply(
            reply -> {
              compactedBytes.add(order.length());
              return RepackCodec.BUILT.decode(reply);
            });
  }

  private CompletableFuture<ScrubReport> pollScrub(ServerId server, ScrubRequest request) {
    return core.call(server, BlockRpcs.SCRUB, request, SCRUB_LIMIT);
  }

  private static List<Activity> usageCount(MetadataState state) {
    try (MetaStore.Snapshot snapshot = state.snapshot()) {
      long left = new StoredUsage(snapshot).inodesToCount();
      return left == 0
          ? List.of()
          : List.of(
              new Activity("usage", "counting, about " + left + " inodes left", 0, -1, false));
    }
  }
}
