package io.distfs.integration.simulation;

import io.distfs.client.vfs.Vfs;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.fs.AttributeChange;
import io.distfs.shared.fs.Attributes;
import io.distfs.shared.fs.Credentials;
import io.distfs.shared.fs.FileName;
import io.distfs.shared.fs.NewMode;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.key.Right;
import io.distfs.shared.key.Scope;
import io.distfs.shared.key.UserMapping;
import io.distfs.shared.runtime.Scheduler;
import io.distfs.shared.transport.MessageKind;
import io.distfs.shared.transport.Reply;
import io.distfs.shared.wire.Messages;
import io.distfs.shared.wire.RecallCodec;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.random.RandomGenerator;

/**
 * Plays the steps of {@link TenantMaker}: unmodified clients in disjoint and nested trees, one of
 * them with a mapping, and an {@link Intruder}. No flush of theirs may be refused, and no call on
 * what stays in their tree.
 */
final class Tenants {
  private static final List<Integer> SIZES = List.of(100, 5000, 70_000, 300_000);
  private static final UserMapping MAPPING =
      new UserMapping.User(new Credentials(1000, 1000, List.of()));
  private static final NewMode ROOTS_FILE = NewMode.of(0100644);
  private static final int APPENDS = 4;
  private static final int APPEND_BYTES = 1000;

  private final Cluster cluster;
  private final Homes homes;
  private final Confinement confinement;
  private final List<Tenant> tenants = new ArrayList<>();

  private final Intruder intruder;

  /** A directory of the first tenant that only the intruder tries to change. */
  private final InodeId canary;

  private record Tenant(CrowdMember client, ReachModel model) {}

  private Tenants(Cluster cluster, SimulatedKernel setUp, Set<Right> intrudersRights) {
    this.cluster = cluster;
    homes = new Homes(setUp.vfs);
    confinement = new Confinement(cluster, homes.top);
    InodeId outer = homes.addPlace(homes.top);
    canary = homes.makeDirectory(homes.vfs, outer).inode();
    add(Scope.of(outer));
    add(Scope.of(homes.addPlace(outer)));
    add(Scope.of(homes.addPlace(homes.top)));
    add(new Scope(homes.addPlace(homes.top), Set.of(), MAPPING));
    intruder = new Intruder(cluster, homes, confinement, intrudersRights);
    if (cluster.scenario.steps().stream()
        .noneMatch(step -> step.action().kind.isCall())) { // other mounts may claim it
      cluster.network.taps.add(this::watchCanary);
    }
  }

  private void add(Scope scope) {
    Host host = new Host("t" + tenants.size());
    ReachModel model = confinement.enrol(host, scope);
    tenants.add(new Tenant(new CrowdMember(cluster, host, CrowdMember.Type.MOUNT), model));
  }

  /** The result completes when the steps are played and checked. */
  static CompletableFuture<Void> start(Cluster cluster, Workload workload, SimulatedKernel setUp) {
    List<Step> steps =
        cluster.scenario.steps().stream()
            .filter(step -> step.action().kind == Action.Kind.TENANT)
            .toList();
    if (steps.isEmpty()) {
      return CompletableFuture.completedFuture(null);
    }
    Tenants all =
        new Tenants(
            cluster, setUp, Right.ofMask(steps.getLast().detail() % (1 << Right.values().length)));
    return Cluster.inThread(Scheduler.current(), "tenants", () -> all.play(steps, workload));
  }

  private void play(List<Step> steps, Workload workload) {
    List<CompletableFuture<Void>> running = new ArrayList<>();
    for (Step step : steps) {
      workload.awaitTime(step);
      running.add(Cluster.inThread(Scheduler.current(), "tenant", () -> run(step)));
    }
    running.forEach(CompletableFuture::join);
    intruder.close();
    for (Tenant tenant : tenants) {
      attempt(
          tenant,
          "the last checks",
          () -> {
            tenant.client.run(Vfs::syncAll);
            List.copyOf(homes.files.keySet()).forEach(file -> read(tenant, file));
          });
      List<String> lost = tenant.client.call(Vfs::unsavedFiles);
      if (!lost.isEmpty() && !mayLose(tenant)) {
        throw new Violation(
            Violation.Invariant.DURABILITY,
            "a flush of " + tenant.client.host + " is refused: " + lost);
      }
      tenant.client.run(Vfs::close);
      tenant.client.process.kill();
    }
    cluster.network.closeAbandoned();
  }

  private boolean mayLose(Tenant tenant) {
    return tenant.client.hasLostSession || cluster.troubles.mayLackSpace();
  }

  private void run(Step step) {
    Tenant tenant =
        step.action() == Action.WRITE_AS_MAPPED
            ? tenants.getLast()
            : tenants.get(step.actor() % tenants.size());
    RandomGenerator random = step.random();
    RunLog.note(() -> tenant.client.host + " begins " + step);
    attempt(
        tenant,
        step,
        () -> {
          switch (step.action()) {
            case WRITE_AT_HOME -> write(tenant, random);
            case READ_AT_HOME ->
                Optional.ofNullable(homes.anyFile(random)).ifPresent(file -> read(tenant, file));
            case MOVE_ACROSS -> homes.moveAny(random);
            case LINK_ACROSS ->
                Optional.ofNullable(homes.anyFile(random)).ifPresent(file -> link(tenant, file));
            case WRITE_WHILE_MOVED -> writeWhileMoved(tenant, random);
            case HOLD_WHILE_MOVED -> holdWhileMoved(tenant, random);
            case WRITE_AS_MAPPED -> writeRootsFile(tenant);
            case REPLAY_REQUESTS -> {
              Attributes _ = tenants.getFirst().client.call(vfs -> vfs.getAttributes(canary));
              intruder.replay(canary, random);
            }
            case STEAL_BLOCKS -> intruder.stealBlocks(random);
            case LOOK_AFTER_MOVE -> intruder.lookAfterMove();
            case EXCEED_RIGHTS -> intruder.exceedRights();
            default -> throw new IllegalArgumentException(step.toString());
          }
          cluster.coverage.add(step.action());
        });
  }

  private void attempt(Tenant tenant, Object call, Runnable calls) {
    long begun = cluster.simulator.now();
    try {
      calls.run();
    } catch (FsException e) {
      cluster.troubles.requireCause(
          e, tenant.client.host, begun, tenant.client.hasLostSession, call);
    }
  }

  /** Runs calls that may fail with this errno; false if they do. */
  private static boolean unless(Errno permitted, Runnable calls) {
    try {
      calls.run();
      return true;
    } catch (FsException e) {
      if (e.errno() != permitted) {
        throw e;
      }
      return false;
    }
  }

  /** The truncation and the overwrite leave extents that are parts of their blocks. */
  private void write(Tenant tenant, RandomGenerator random) {
    int written = SIZES.get(random.nextInt(SIZES.size()));
    int size = random.nextBoolean() ? written : random.nextInt(written / 2, written);
    tenant.client.run(
        vfs -> {
          Homes.Entry directory = homes.makeDirectory(vfs, tenant.model.root);
          InodeId inode =
              Homes.makeFile(vfs, directory.inode(), homes.newName(), Homes.OPEN_FILE, written);
          Vfs.OpenFile file = vfs.open(inode, SimulatedKernel.READ_WRITE, Credentials.ROOT);
          try {
            if (size < written) {
              Attributes _ =
                  vfs.setAttributes(inode, file, AttributeChange.ofSize(size), Credentials.ROOT);
              Homes.write(vfs, file, size / 3, size / 2);
            }
            vfs.sync(file, false);
            if (!mayLose(tenant)) {
              Homes.requireContent(vfs, file, size);
              homes.publish(directory, inode, size);
            }
          } finally {
            vfs.release(file);
          }
        });
  }

  private void read(Tenant tenant, InodeId file) {
    long begun = cluster.simulator.now();
    if (intruder.mayHaveChanged(file)) {
      return;
    }
    boolean isRead =
        unless(
            Errno.ESTALE,
            () ->
                tenant.client.run(
                    vfs ->
                        Homes.requireContent(
                            vfs, file, Objects.requireNonNull(homes.files.get(file)))));
    if (!isRead && tenant.model.isLinkedSince(file, begun) && !tenant.client.hasLostSession) {
      throw new Violation(
          Violation.Invariant.ERRORS,
          "a file in the tree of " + tenant.client.host + " is refused: inode " + file);
    }
  }

  private void link(Tenant tenant, InodeId file) {
    if (!intruder.mayHaveChanged(file)) {
      Attributes _ = homes.vfs.link(file, tenant.model.root, homes.newName(), Credentials.ROOT);
      read(tenant, file);
    }
  }

  /** A rename recalls no lease deep inside the directory. What was acknowledged must arrive. */
  private void writeWhileMoved(Tenant tenant, RandomGenerator random) {
    Homes.Entry moved = homes.makeDirectory(homes.vfs, tenant.model.root);
    InodeId deep = homes.makeDirectory(homes.vfs, moved.inode()).inode();
    Map<InodeId, Integer> acknowledged = new TreeMap<>();
    long moveAfter = random.nextInt(APPENDS);
    boolean _ =
        unless(
            Errno.ESTALE,
            () -> {
              for (int round = 0; round < APPENDS; round++) {
                tenant.client.run(vfs -> append(vfs, deep, acknowledged));
                if (round == moveAfter) {
                  Homes.Entry _ = homes.move(moved, homes.outside);
                }
                Cluster.sleep(Duration.ofMillis(random.nextLong(3) * random.nextLong(300)));
              }
            });
    tenant.client.run(Vfs::syncAll);
    if (!mayLose(tenant)) {
      acknowledged.forEach((file, size) -> Homes.requireContent(homes.vfs, file, size));
    }
  }

  /** To a new file, and to all earlier ones. */
  private void append(Vfs vfs, InodeId directory, Map<InodeId, Integer> sizes) {
    sizes.put(
        Homes.makeFile(vfs, directory, homes.newName(), Homes.OPEN_FILE, APPEND_BYTES),
        APPEND_BYTES);
    for (Map.Entry<InodeId, Integer> size : sizes.entrySet()) {
      Vfs.OpenFile file = vfs.open(size.getKey(), SimulatedKernel.READ_WRITE, Credentials.ROOT);
      try {
        Homes.write(vfs, file, size.getValue(), size.getValue() + APPEND_BYTES);
        size.setValue(size.getValue() + APPEND_BYTES);
      } finally {
        vfs.release(file);
      }
    }
  }

  /** A removed file stays readable, wherever its last directory goes. */
  private void holdWhileMoved(Tenant tenant, RandomGenerator random) {
    Homes.Entry directory = homes.makeDirectory(homes.vfs, tenant.model.root);
    FileName name = homes.newName();
    int size = SIZES.get(random.nextInt(SIZES.size()));
    InodeId inode = Homes.makeFile(homes.vfs, directory.inode(), name, Homes.OPEN_FILE, size);
    Vfs.OpenFile file = tenant.client.open(inode);
    try {
      homes.vfs.unlink(directory.inode(), name, Credentials.ROOT);
      Cluster.awaitTrue(
          () ->
              tenant.client.reported.contains(inode)
                  || tenant.client.wasStale
                  || tenant.client.hasLostSession,
          "the report of orphan " + inode);
      Homes.Entry _ = homes.move(directory, homes.outside);
      intruder.claimOrphans();
      if (!tenant.client.wasStale && !tenant.client.hasLostSession) {
        tenant.client.run(vfs -> Homes.requireContent(vfs, file, size));
      }
    } finally {
      tenant.client.run(vfs -> vfs.release(file));
    }
  }

  /**
   * The rename is the tenant's right, and would bring it a write lease. The write itself must fail.
   */
  private void writeRootsFile(Tenant tenant) {
    InodeId directory = homes.makeDirectory(homes.vfs, tenant.model.root).inode();
    FileName name = homes.newName();
    InodeId inode = Homes.makeFile(homes.vfs, directory, name, ROOTS_FILE, APPEND_BYTES);
    tenant.client.run(
        vfs -> {
          Attributes _ = vfs.lookup(directory, name);
          vfs.rename(directory, name, directory, homes.newName(), 0, Credentials.ROOT);
          Vfs.OpenFile file = vfs.open(inode, SimulatedKernel.READ_WRITE, Credentials.ROOT);
          try {
            if (unless(
                Errno.EACCES, () -> Homes.write(vfs, file, APPEND_BYTES, 2 * APPEND_BYTES))) {
              throw new Violation(
                  Violation.Invariant.DURABILITY,
                  "a write to root's file is acknowledged: inode " + inode);
            }
          } finally {
            vfs.release(file);
          }
        });
  }

  /** A recall can end a stale session, so a refused request must cause none. */
  private void watchCanary(Tap.Sent request, Reply reply) {
    if (request.kind() == MessageKind.AWAIT_RECALL
        && request.from().equals(tenants.getFirst().client.host)
        && Messages.find(RecallCodec.RECALLS.decode(reply.header().duplicate()), InodeId.class)
            .contains(canary)) {
      cluster.simulator.fail(
          new Violation(Violation.Invariant.ERRORS, "a request from another tree recalls a lease"));
    }
  }
}
