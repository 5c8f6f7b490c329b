package io.distfs.integration.simulation;

import static io.distfs.integration.simulation.ClassChanges.STORE;
import static io.distfs.integration.simulation.SimulatedKernel.FILE;
import static io.distfs.integration.simulation.SimulatedKernel.READ_WRITE;
import static io.distfs.integration.simulation.SimulatedKernel.ROOT;
import static org.assertj.core.api.Assertions.assertThat;

import io.distfs.client.admin.AdminSession;
import io.distfs.client.vfs.Vfs;
import io.distfs.rules.row.BackupTable;
import io.distfs.rules.row.StoreTable;
import io.distfs.shared.fs.ByteString;
import io.distfs.shared.fs.FileName;
import io.distfs.shared.fs.ObjectId;
import io.distfs.shared.fs.StorageClass;
import io.distfs.shared.health.HealthCheck;
import io.distfs.shared.id.BlockId;
import io.distfs.shared.id.ClusterId;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.maintenance.JobProgress;
import io.distfs.shared.maintenance.JobRequest;
import io.distfs.shared.maintenance.Operation;
import io.distfs.shared.message.Mutation;
import io.distfs.shared.message.Result;
import io.distfs.shared.runtime.Scheduler;
import io.distfs.shared.setting.Setting;
import io.distfs.shared.setting.SettingText;
import io.distfs.shared.setting.SettingsOwner;
import io.distfs.shared.store.BackupId;
import io.distfs.shared.store.BackupNote;
import io.distfs.shared.store.ObjectRequest;
import io.distfs.shared.store.StoreRequest;
import io.distfs.shared.transport.Identity;
import io.distfs.shared.transport.Lane;
import io.distfs.shared.transport.MessageKind;
import io.distfs.shared.transport.Payload;
import io.distfs.shared.transport.RpcClient;
import io.distfs.shared.wire.ObjectCodec;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;

/** A simulated cluster with a store, or an image of it, as {@link RollbackCases} drive it. */
final class StoreRig {
  /** A block of its own, which is neither inline nor packed. */
  static final int FILE_BYTES = 1 << 20;

  final Cluster cluster;
  final SimulatedBucket bucket;
  private final Host host = new Host("admin");
  private final Commands commands;

  private StoreRig(Cluster cluster) {
    this.cluster = cluster;
    this.bucket = cluster.network.bucket;
    this.commands = new Commands(cluster, host);
    awaitServers();
  }

  /** With the file "old" in the store. */
  static StoreRig start(Cluster cluster) {
    StoreRig rig = startEmpty(cluster);
    rig.set(Setting.CLASS, STORE.id().number());
    rig.upload("old");
    return rig;
  }

  /** With a store that nothing uses. */
  static StoreRig startEmpty(Cluster cluster) {
    cluster.startServers();
    StoreRig rig = new StoreRig(cluster);
    rig.commands.achieve(new StoreRequest.Add(STORE));
    return rig;
  }

  /** Backs up a directory to the store. */
  void schedule(InodeId directory, String keep) {
    commands.achieve(new StoreRequest.ShowKey());
    commands.achieve(
        new StoreRequest.Schedule(
            directory,
            Map.of(
                Setting.BACKUP,
                STORE.id().number(),
                Setting.BACKUP_KEEP,
                SettingText.parse(Setting.BACKUP_KEEP, keep))));
  }

  /** Of all recorded backups, oldest first. */
  List<BackupNote> backups() {
    return new BackupTable(cluster.witness.rows()).notes();
  }

  /** Waits until a complete backup is not among these, and returns it. */
  BackupId awaitBackupBeyond(Collection<BackupId> known) {
    return Cluster.await(
        () ->
            backups().stream()
                .filter(BackupNote::isComplete)
                .map(BackupNote::id)
                .filter(id -> !known.contains(id))
                .findAny()
                .orElse(null),
        "a backup");
  }

  private void awaitServers() {
    Cluster.awaitTrue(
        () ->
            commands.state().reports().stream()
                    .filter(member -> member.alive() && !member.report().opening())
                    .count()
                == cluster.servers.size(),
        "the servers");
  }

  /** What {@link #boot} takes. */
  long image() {
    return cluster.log.end();
  }

  /** Waits for a deletion to be queued, and returns the image from just before. */
  long lastImageWithEmptyQueue() {
    long image = image();
    for (int millis = 0; queued().isEmpty(); millis++) {
      assertThat(millis).as("the wait for a queued deletion").isLessThan(60_000);
      image = cluster.witness.facts().appliedIndex();
      Cluster.sleep(Duration.ofMillis(1));
    }
    return image;
  }

  /** Starts an image, over a week later. */
  StoreRig boot(long image) {
    return new StoreRig(cluster.imageAt(image, OldImage.AGE));
  }

  void stop() {
    cluster.servers.forEach(SimulatedServer::stop);
  }

  void kill() {
    cluster.servers.forEach(SimulatedServer::kill);
  }

  void restart() {
    cluster.servers.forEach(SimulatedServer::start);
    awaitServers();
  }

  /** Lets each task run before that time passes, and after it. */
  void runFor(Duration time) {
    Cluster.sleep(OldImage.ROUND);
    cluster.skip(time);
    Cluster.sleep(OldImage.ROUND);
  }

  void onMount(Consumer<SimulatedKernel> calls) {
    Vfs vfs = SimulatedMount.connect(cluster, clientRpc(), false);
    calls.accept(new SimulatedKernel(vfs, Duration.ZERO));
    vfs.close();
  }

  private SimulatedRpc clientRpc() {
    return new SimulatedRpc(cluster.network, host, Identity.client());
  }

  void mutate(Mutation mutation) {
    try (var session =
        new AdminSession(clientRpc(), cluster.addresses(), "command", UnaryOperator.identity())) {
      Result _ = session.metadata().mutate(mutation);
    }
  }

  /** On the root directory. */
  void set(Setting setting, long value) {
    mutate(new Mutation.ChangeSettings(SettingsOwner.of(InodeId.ROOT), Map.of(setting, value)));
  }

  void write(String name) {
    write(name, name);
  }

  void write(String name, String contentOf) {
    onMount(
        kernel -> {
          Vfs.OpenFile file =
              kernel.vfs.create(InodeId.ROOT, FileName.of(name), FILE, READ_WRITE, ROOT);
          int _ = kernel.use(file, _ -> kernel.write(file, 0, content(contentOf)));
        });
  }

  static byte[] content(String name) {
    return Patterns.of(name.hashCode() & 0xFFFE, FILE_BYTES);
  }

  void upload(String name) {
    write(name);
    assertThat(run(Operation.MIGRATE_NOW).state()).isEqualTo(JobProgress.State.DONE);
  }

  void remove(String name) {
    onMount(kernel -> kernel.unlink(InodeId.ROOT, name));
  }

  /** With the file "old", which must be the only one in it. */
  void removeStore() {
    set(Setting.CLASS, Setting.INHERIT);
    remove("old");
    Cluster.awaitTrue(() -> !queued().isEmpty(), "the queue");
    assertThat(run(new StoreRequest.Remove(STORE.id())).detail()).startsWith("Removed");
  }

  void assertReadable(String... names) {
    onMount(
        kernel -> {
          for (String name : names) {
            assertThat(kernel.content(kernel.requireEntry(InodeId.ROOT, name)))
                .isEqualTo(content(name));
          }
        });
  }

  JobProgress run(Operation operation) {
    return commands.complete(operation, 0);
  }

  /** Returns all that the command would show, up to its result. */
  List<JobProgress> follow(Operation operation) {
    var job =
        new JobRequest(operation, Scheduler.current().random().nextLong(1, Long.MAX_VALUE), 0);
    List<JobProgress> reports = new ArrayList<>();
    Cluster.awaitTrue(
        () -> {
          reports.add(commands.poll(job));
          return reports.getLast().state() != JobProgress.State.RUNNING;
        },
        operation.toString());
    return reports;
  }

  /** Does not wait. */
  void begin(Operation operation) {
    JobProgress _ = commands.poll(new JobRequest(operation, 1, 0));
  }

  /** A subcommand of {@code distfs stores}, once. */
  JobProgress run(StoreRequest request) {
    var numbered = new StoreRequest.Numbered(Scheduler.current().random().nextLong(), request);
    Cluster.awaitTrue(
        () -> commands.poll(numbered).state() != JobProgress.State.RUNNING, request.toString());
    return commands.poll(numbered);
  }

  JobProgress scrub() {
    return run(new StoreRequest.Scrub(STORE.id(), false));
  }

  /** As {@code distfs backup} on that server's machine. */
  CompletableFuture<?> send(SimulatedServer server, ObjectRequest request) {
    return new SimulatedRpc(cluster.network, host, Identity.tool())
        .call(
            SimulatedNetwork.adminSocket(server.address),
            Lane.CONTROL,
            MessageKind.BACKUP_OBJECT,
            new RpcClient.Outgoing(
                ObjectCodec.REQUEST.encode(new ObjectRequest.Addressed(STORE.id(), 0, request)),
                Payload.of(ByteBuffer.allocate(1))),
            Duration.ofMinutes(1));
  }

  /** Once there is a leader. */
  List<String> healthCodes() {
    return Cluster.await(
        () -> commands.health().stream().map(HealthCheck::code).toList(), "health");
  }

  boolean isBehind() {
    return Cluster.await(() -> OldImage.isBehind(commands), "health");
  }

  ClusterId id() {
    return cluster.witness.facts().clusterMap().cluster();
  }

  /** The keys of the objects that wait for their deletion. */
  List<String> queued() {
    StorageClass.InStore store = STORE.id();
    return new StoreTable(cluster.witness.rows())
        .deletions(store, 0, Integer.MAX_VALUE).stream()
            .map(row -> STORE.key(row.object().name()))
            .toList();
  }

  /** Puts what a crash before the commit of a move leaves, and returns its key. */
  String leak() {
    String key = STORE.key(new ObjectId(id(), new BlockId(1), 1, 1).name());
    bucket.objects.put(key, ByteString.of("leak"));
    return key;
  }

  /** A copy of all that the bucket holds. */
  NavigableMap<String, ByteString> objects() {
    return new TreeMap<>(bucket.objects);
  }

  /** A copy of its progress records. */
  NavigableMap<String, ByteString> records() {
    NavigableMap<String, ByteString> records = objects();
    records.keySet().removeIf(key -> !ClassChanges.isProgressRecord(key));
    return records;
  }
}
