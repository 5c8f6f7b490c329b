package io.distfs.mount.assembly;

import io.distfs.client.access.AccessTimePolicy;
import io.distfs.client.journal.StateJournal;
import io.distfs.client.machine.Machine;
import io.distfs.client.machine.MachineSnapshot;
import io.distfs.client.trace.ClientProbe;
import io.distfs.client.vfs.AccessLoggedVfs;
import io.distfs.client.vfs.ClientSettings;
import io.distfs.client.vfs.DistfsClient;
import io.distfs.client.vfs.ResumableClient;
import io.distfs.client.vfs.Vfs;
import io.distfs.mount.adapter.AdapterKind;
import io.distfs.mount.adapter.FuseAdapter;
import io.distfs.mount.adapter.FuseSettings;
import io.distfs.mount.adapter.NodeIds;
import io.distfs.mount.adapter.SecurityLabels;
import io.distfs.mount.config.MountKeys;
import io.distfs.mount.config.MountSettings;
import io.distfs.mount.config.RescueDirectories;
import io.distfs.mount.direct.DirectMount;
import io.distfs.mount.jnr.FuseMount;
import io.distfs.mount.monitor.MountMonitoring;
import io.distfs.mount.option.MountOptions;
import io.distfs.mount.point.LoopDevice;
import io.distfs.mount.point.MountPoint;
import io.distfs.mount.point.Unmounter;
import io.distfs.mount.state.MountIdentity;
import io.distfs.mount.state.MountState;
import io.distfs.mount.state.ProcessIdentity;
import io.distfs.mount.takeover.EndedMounts;
import io.distfs.mount.takeover.Predecessor;
import io.distfs.mount.takeover.Supervision;
import io.distfs.mount.takeover.Tenure;
import io.distfs.mount.takeover.TransferableMount;
import io.distfs.server.EmbeddedServer;
import io.distfs.shared.cluster.HostPort;
import io.distfs.shared.config.ByteSize;
import io.distfs.shared.config.Config;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.error.Reasons;
import io.distfs.shared.http.HttpSettings;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.inspect.WriteMode;
import io.distfs.shared.key.Scope;
import io.distfs.shared.key.UserMapping;
import io.distfs.shared.metrics.Metrics;
import io.distfs.shared.proc.ProcessFiles;
import io.distfs.shared.sizing.Hardware;
import io.distfs.shared.sizing.MemorySetting;
import io.distfs.shared.sizing.Sizes;
import io.distfs.shared.transport.RpcMetrics;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Puts a mount together, top to bottom. Stateless. */
public final class MountAssembly {
  /** How long a mount that failed says farewell to its servers. */
  private static final Duration GIVE_UP_MAX = Duration.ofSeconds(1);

  /** Longer ones are accepted, and would break the promise of what a crash may cost. */
  private static final Duration WRITEBACK_AGE_MAX = Duration.ofSeconds(1);

  private static final Logger LOG = LoggerFactory.getLogger(MountAssembly.class);

  private MountAssembly() {}

  /**
   * Mounts; the mount answers when this returns.
   *
   * @param machine as {@link #machine} gives it
   * @param onWait told in a line, once, where servers have to be waited for
   * @throws FsException with what stands in the way and what to do
   */
  public static RunningMount start(
      MountSettings settings,
      @Nullable Machine machine,
      Supervision supervision,
      SettingsRecorder recorder,
      Consumer<String> onWait) {
    DirectMemory.requireRoomFor(settings.config());
    Sizes sizes = Hardware.sizes();
    MemorySetting.log(
        settings.config(),
        "event loops %d, bulk connections per server %d, prefetch %s, busy FUSE workers %d"
            .formatted(
                sizes.clientEventLoops(),
                sizes.bulkConnectionsMax(),
                ByteSize.about(sizes.prefetchBytesMax()),
                sizes.fuseWorkersBusyMax()));
    EndedMounts ended = SuccessorAssembly.endedMounts(settings, machine, supervision);
    Predecessor predecessor =
        supervision.invocation().takesOver()
            ? Predecessor.find(settings.mountPoint(), ended, settings.config().get(MountKeys.WAIT))
            : null;
    if (predecessor != null) {
      recorder.recordIn(predecessor.state());
      return SuccessorAssembly.start(predecessor, settings, machine, supervision);
    }
    Path point = MountPoint.prepare(settings.mountPoint(), settings.options().nonEmpty()).path();
    requireOutside(point, settings.embedded());
    ended.finishKept();
    boolean isDirect = settings.config().get(MountKeys.ADAPTER) == AdapterKind.DIRECT;
    MountState state = isDirect && settings.embedded() == null ? createState() : null;
    if (state != null) {
      recorder.recordIn(state);
    }
    WriteModeRule rule =
        new WriteModeRule(
            settings, WriteModeRule.Host.current(), state != null && supervision.hasKeeper());
    try (LoopDevice loop = loopDevice(rule, point)) {
      Plan plan = new Plan(point, loop, rule.mode(loop != null, false), supervision);
      MountSettings.Embedded embedded = settings.embedded();
      return embedded == null
          ? startRemote(settings, plan, machine, state, onWait)
          : startEmbedded(settings, plan, embedded);
    }
  }

  /** Null if the mount is to be of type fuse. Only {@code -o blkdev} insists on a device. */
  private static @Nullable LoopDevice loopDevice(WriteModeRule rule, Path point) {
    boolean isRequired = rule.settings().options().forFuse().contains("blkdev");
    try {
      return isRequired || rule.prefersBlockDevice()
          ? LoopDevice.attachFor(source(rule.settings()), point)
          : null;
    } catch (FsException e) {
      if (isRequired) {
        throw e;
      }
      LOG.info("mounting as type fuse: {}", e.detail());
      return null;
    }
  }

  private static RunningMount startRemote(
      MountSettings settings,
      Plan plan,
      @Nullable Machine machine,
      @Nullable MountState state,
      Consumer<String> onWait) {
    StateJournal journal = state == null ? StateJournal.NONE : state.records();
    MountSettings effective = settings;
    ResumableClient client =
        connect(
            settings,
            clientSettings(settings, plan.point, plan.mode).withMachine(machine),
            journal,
            onWait);
    if (client.monitored().probe().hasReadOnlyKey()
        && !settings.options().forFuse().contains("ro")) {
      LOG.info("this machine's key is read-only: mounting with -o ro");
      client.monitored().vfs().close(GIVE_UP_MAX); // it is set up to update atimes
      effective = settings.readOnly();
      client =
          connect(
              effective,
              clientSettings(effective, plan.point, plan.mode).withMachine(machine),
              journal,
              onWait);
    }
    restrictRescue(client, settings);
    return withServers(
        effective,
        plan,
        new Backend(
            client.monitored(),
            null,
            state == null ? null : new DirectMount.Recording(client, state)));
  }

  private static RunningMount startEmbedded(
      MountSettings settings, Plan plan, MountSettings.Embedded embedded) {
    EmbeddedServer server =
        EmbeddedServer.start(
            embedded.data(),
            embedded.listen(),
            cause -> embeddedFailed(embedded.data(), plan.point, cause));
    try {
      ResumableClient client =
          ResumableClient.connect(
              clientSettings(settings, plan.point, plan.mode),
              StateJournal.NONE,
              settings.config().get(MountKeys.OPERATION_DEADLINE),
              LOG::debug);
      restrictRescue(client, settings);
      return withServers(settings, plan, new Backend(client.monitored(), server, null));
    } catch (RuntimeException e) {
      server.close();
      throw e;
    }
  }

  /** What is decided about a new mount before it has servers. */
  private record Plan(
      Path point, @Nullable LoopDevice loop, WriteMode mode, Supervision supervision) {}

  /** What a new mount is served from. */
  private record Backend(
      DistfsClient.Monitored client,
      @Nullable EmbeddedServer server,
      DirectMount.@Nullable Recording recording) {}

  private static @Nullable MountState createState() {
    try {
      return MountState.create();
    } catch (FsException e) {
      LOG.warn("no mount state, so this mount ends with its daemon: {}", e.detail());
      return null;
    }
  }

  private static ResumableClient connect(
      MountSettings settings,
      ClientSettings client,
      StateJournal journal,
      Consumer<String> onWait) {
    Duration limit = settings.config().get(MountKeys.WAIT);
    String line =
        "waiting up to %d s for servers at %s (--wait)"
            .formatted(limit.toSeconds(), names(client.servers()));
    return ResumableClient.connect(
        client,
        journal,
        limit,
        why -> {
          LOG.debug("no server yet: {}", why);
          onWait.accept(line);
        });
  }

  /** Where the mount makes a new filesystem, because there is none; null if it does not. */
  public static @Nullable Path newFilesystem(MountSettings settings) {
    MountSettings.Embedded embedded = settings.embedded();
    return embedded == null || EmbeddedServer.isThere(embedded.data()) ? null : embedded.data();
  }

  /** The server would look for its files inside the mount that needs them. */
  private static void requireOutside(Path point, MountSettings.@Nullable Embedded embedded) {
    if (embedded != null && real(embedded.data()).startsWith(point)) {
      throw new FsException(
          Errno.EINVAL,
          "the data directory "
              + embedded.data()
              + " is inside the mount point "
              + point
              + ", which would hide it; choose another directory");
    }
  }

  /** Without symlinks, as far as the path exists. */
  private static Path real(Path path) {
    Path absolute = path.toAbsolutePath().normalize();
    for (Path there = absolute; there != null; there = there.getParent()) {
      try {
        return there.toRealPath().resolve(there.relativize(absolute));
      } catch (IOException e) {
        LOG.trace("{} does not exist", there, e);
      }
    }
    return absolute;
  }

  /** What the mount answers from then on are time-outs; the log says why. */
  private static void embeddedFailed(Path data, Path point, Throwable cause) {
    LOG.error(
        "the embedded server of {} has stopped; fix the cause, then unmount and mount"
            + " {} again",
        data,
        point,
        cause);
  }

  private static RunningMount withServers(MountSettings settings, Plan plan, Backend backend) {
    Path point = plan.point;
    EmbeddedServer server = backend.server;
    MountSettings.Embedded embedded = settings.embedded();
    Vfs vfs = frontOf(settings, backend.client);
    MountMonitoring monitoring = null;
    Duration deadline = settings.config().get(MountKeys.OPERATION_DEADLINE);
    Scope scope = backend.client.probe().scope();
    try {
      if (scope != null) {
        ScopedMounts.requirePossible(scope, vfs, settings.config());
      }
      if (embedded != null) {
        TopFolder.giveToMaker(vfs, embedded.data());
      } else if (settings.config().get(MountKeys.OWN_ROOT)) {
        TopFolder.giveToMaker(
            vfs, ProcessFiles.SELF.directory()); // which belongs to the mounting user
      }
      monitoring =
          monitoring(settings.http(settings.config()), backend.client.probe(), plan.mode, server);
      monitoring.calls().setSlowCall(settings.config().get(MountKeys.SLOW_CALL));
      InodeId root = Subdirectory.find(vfs, settings.config().get(MountKeys.SUBDIR));
      FuseSettings kernel = fuseSettings(settings, point, root, scope);
      FuseAdapter fuse =
          switch (settings.config().get(MountKeys.ADAPTER)) {
            case DIRECT ->
                DirectMount.open(kernel, vfs, monitoring.calls(), backend.recording, plan.loop);
            case JNR -> FuseMount.open(kernel, vfs, monitoring.calls());
          };
      String device = Unmounter.of(point).device();
      awaitAnswer(point);
      TransferableMount transferable = null;
      if (fuse instanceof DirectMount direct && backend.recording != null && device != null) {
        transferable =
            new TransferableMount(
                backend.recording.client(), direct.transfer(), backend.recording.state());
        transferable
            .state()
            .identify(
                new MountIdentity(
                    point,
                    device,
                    ProcessIdentity.namespace(),
                    transferable.client().cluster(),
                    root,
                    direct.transfer().protocol(),
                    backend.client.probe().hasReadOnlyKey(),
                    SuccessorAssembly.fixed(settings),
                    scope));
      }
      RunningMount mount =
          new RunningMount(
              point,
              device,
              new RunningMount.Parts(
                  fuse,
                  vfs,
                  deadline,
                  server == null ? () -> {} : server::close,
                  monitoring,
                  new Tenure(device, transferable, plan.supervision),
                  () -> {}));
      KeyLink.publish(device, settings.config().get(MountKeys.KEY).orElse(null));
      KernelReadahead.raise(
          point,
          settings.config().get(MountKeys.ADAPTER) == AdapterKind.DIRECT
              ? KernelReadahead.KIBIBYTES_DIRECT
              : KernelReadahead.KIBIBYTES_JNR);
      LOG.info("{} is mounted, from {}", point, names(settings.servers()));
      return mount;
    } catch (RuntimeException e) {
      if (monitoring != null) {
        monitoring.close();
      }
      vfs.close(GIVE_UP_MAX);
      throw e;
    }
  }

  static Vfs frontOf(MountSettings settings, DistfsClient.Monitored client) {
    return settings.accessLog() == null ? client.vfs() : new AccessLoggedVfs(client.vfs());
  }

  static MountMonitoring monitoring(
      @Nullable HttpSettings http,
      ClientProbe client,
      WriteMode mode,
      @Nullable EmbeddedServer server) {
    if (server != null) { // which already measures the requests of this process
      return new MountMonitoring(client, mode, server.metrics(), http, server.routes());
    }
    Metrics metrics = new Metrics();
    client.measureWith(new RpcMetrics(metrics));
    return new MountMonitoring(client, mode, metrics, http, Map.of());
  }

  /** What servers on other machines know this one by; null where the only one is in here. */
  public static @Nullable Machine machine(
      MountSettings settings, @Nullable MachineSnapshot recorded) {
    if (settings.embedded() != null) {
      return null;
    }
    Config config = settings.config();
    Path key = config.get(MountKeys.KEY).orElseGet(Machine::usualKey);
    List<HostPort> servers = config.get(MountKeys.SERVERS);
    String user = config.get(MountKeys.SERVER_USER);
    return recorded == null
        ? new Machine(key, servers, user)
        : recorded.restore(key, servers, user);
  }

  static ClientSettings clientSettings(MountSettings settings, Path point, WriteMode mode) {
    Config config = settings.config();
    Optional<Path> rescue =
        config
            .get(MountKeys.RESCUE_DIRECTORY)
            .filter(
                directory -> !settings.origin().isRecovered() || !Files.isRegularFile(directory));
    return new ClientSettings(
            settings.servers(),
            Machine.hostName() + ":" + point,
            config.get(MountKeys.HARD)
                ? ClientSettings.NO_DEADLINE
                : config.get(MountKeys.OPERATION_DEADLINE),
            MountKeys.timeout(config, MountKeys.ATTRIBUTE_TIMEOUT),
            config.get(MountKeys.BLOCK_CACHE),
            config.get(MountKeys.WRITE_BUFFER),
            Math.toIntExact(config.get(MountKeys.READAHEAD)),
            Collections.min(List.of(config.get(MountKeys.WRITEBACK_AGE), WRITEBACK_AGE_MAX)),
            accessTimes(settings),
            config.get(MountKeys.LOCAL_READS),
            config.get(MountKeys.SERVER_USER))
        .withWriteBehind(mode.writesBehind())
        .withWriteBehindUntilClose(!settings.options().isSynchronous())
        .withSoft(settings.options().soft())
        .withRescueDirectories(RescueDirectories.of(rescue, point, Unmounter.isRoot()));
  }

  /** A user who may not enter the mount must not get its files by a rescue. */
  static void restrictRescue(ResumableClient client, MountSettings settings) {
    if (!settings.options().forFuse().contains("allow_other")) {
      client.keepRescuedFiles();
    }
  }

  private static AccessTimePolicy accessTimes(MountSettings settings) {
    List<String> options = settings.options().forFuse();
    return options.contains("ro")
        ? AccessTimePolicy.NONE
        : new AccessTimePolicy(
            settings.config().get(MountKeys.ACCESS_TIME),
            !options.contains(MountOptions.NO_DIRECTORY_ATIME));
  }

  static FuseSettings fuseSettings(
      MountSettings settings, Path point, InodeId root, @Nullable Scope scope) {
    Config config = settings.config();
    return new FuseSettings(
        point.toString(),
        source(settings),
        SecurityLabels.knownOf(
            settings.options().forFuseWith(config.get(MountKeys.SUID), config.get(MountKeys.DEV))),
        config.get(MountKeys.THREADS),
        MountKeys.timeout(config, MountKeys.ATTRIBUTE_TIMEOUT),
        MountKeys.timeout(config, MountKeys.ENTRY_TIMEOUT),
        settings.options().directIo(),
        config.get(MountKeys.UNSHARED),
        new NodeIds(root),
        scope == null ? UserMapping.none() : scope.mapping(),
        config.get(MountKeys.OPERATION_DEADLINE));
  }

  /** The kernel shows the mount before the first request is answered; callers want it to work. */
  private static void awaitAnswer(Path point) {
    try {
      Files.getLastModifiedTime(point);
    } catch (IOException e) {
      Unmounter.of(point).detach();
      throw new FsException(
          Errno.EIO, point + " is mounted and does not respond: " + Reasons.of(e), e);
    }
  }

  /** What the table of mounts shows: by default, as many servers as type fuseblk allows. */
  public static String source(MountSettings settings) {
    if (settings.source() != null) {
      return settings.source();
    }
    List<HostPort> servers = new ArrayList<>(settings.servers());
    while (servers.size() > 1 && names(servers).length() > LoopDevice.SOURCE_BYTES_MAX) {
      servers.removeLast();
    }
    return names(servers);
  }

  private static String names(List<HostPort> servers) {
    return servers.stream().map(HostPort::toString).collect(Collectors.joining(","));
  }
}
