package io.distfs.mount.assembly;

import io.distfs.client.machine.Machine;
import io.distfs.client.vfs.ResumableClient;
import io.distfs.client.vfs.Vfs;
import io.distfs.mount.config.MountKeys;
import io.distfs.mount.config.MountSettings;
import io.distfs.mount.direct.DirectMount;
import io.distfs.mount.monitor.MountMonitoring;
import io.distfs.mount.option.MountOptions;
import io.distfs.mount.point.LoopDevice;
import io.distfs.mount.point.Unmounter;
import io.distfs.mount.state.MountIdentity;
import io.distfs.mount.state.MountState;
import io.distfs.mount.takeover.EndedMounts;
import io.distfs.mount.takeover.NotTakenOverException;
import io.distfs.mount.takeover.Predecessor;
import io.distfs.mount.takeover.Supervision;
import io.distfs.mount.takeover.Tenure;
import io.distfs.mount.takeover.TransferableMount;
import io.distfs.shared.config.Config;
import io.distfs.shared.error.FsException;
import io.distfs.shared.http.HttpSettings;
import io.distfs.shared.http.WebServer;
import io.distfs.shared.inspect.WriteMode;
import java.nio.file.Path;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Puts a daemon together on an existing mount. It makes no call on that mount, which may have no
 * daemon. Stateless.
 */
final class SuccessorAssembly {
  private static final Logger LOG = LoggerFactory.getLogger(SuccessorAssembly.class);

  /** A mount of 0.4.0 lacks this entry among its fixed settings, and its daemons ignore it. */
  private static final String WRITE_MODE_DEFAULT = "the default of write-behind";

  private SuccessorAssembly() {}

  /** The mount is served when this returns. Throws {@link NotTakenOverException}. */
  static RunningMount start(
      Predecessor predecessor,
      MountSettings given,
      @Nullable Machine machine,
      Supervision supervision) {
    MountState state = predecessor.state();
    MountIdentity identity = state.identity();
    MountSettings settings = identity.hasReadOnlyKey() ? given.readOnly() : given;
    Config config = settings.config();
    // Recovered settings have passed the check. HTTP starts once its files are usable again.
    HttpSettings http =
        settings.origin().isRecovered()
            ? settings.http(config)
            : orRefuse(() -> check(identity, settings));
    boolean isFuseblk = LoopDevice.isBehind(identity.device());
    if (isFuseblk) {
      LoopDevice.holdMountNamespace();
    }
    WriteMode mode =
        new WriteModeRule(settings, WriteModeRule.Host.current(), supervision.hasKeeper())
            .mode(isFuseblk, !identity.fixed().containsKey(WRITE_MODE_DEFAULT));
    ResumableClient client = client(state, settings, machine, mode);
    Vfs vfs = MountAssembly.frontOf(settings, client.monitored());
    MountMonitoring monitoring =
        MountAssembly.monitoring(null, client.monitored().probe(), mode, null);
    monitoring.calls().setSlowCall(config.get(MountKeys.SLOW_CALL));
    DirectMount fuse =
        DirectMount.successor(
            predecessor.device(),
            MountAssembly.fuseSettings(
                settings, identity.point(), identity.root(), identity.scope()),
            vfs,
            monitoring.calls(),
            new DirectMount.Recording(client, state));

    TransferableMount mount = new TransferableMount(client, fuse.transfer(), state);
    ResumableClient.Reopened reopened = orRefuse(() -> predecessor.succeed(mount));
    mount.begin(reopened);
    Tenure tenure = new Tenure(identity.device(), mount, supervision);
    LOG.info("{} is taken over, with {} open files", identity.point(), reopened.files().size());

    predecessor.awaitRelease();
    if (http != null) {
      monitoring.serveWhenFree(http);
    }
    return new RunningMount(
        identity.point(),
        identity.device(),
        new RunningMount.Parts(
            fuse,
            vfs,
            config.get(MountKeys.OPERATION_DEADLINE),
            () -> {},
            monitoring,
            tenure,
            () -> predecessor.confirm(reopened.files().size())));
  }

  static EndedMounts endedMounts(
      MountSettings settings, @Nullable Machine machine, Supervision supervision) {
    WriteMode mode = new WriteMode(true, "it serves no calls");
    return new EndedMounts(
        supervision,
        state -> client(state, settings, machine, mode),
        settings.config().get(MountKeys.OPERATION_DEADLINE));
  }

  private static ResumableClient client(
      MountState state, MountSettings settings, @Nullable Machine machine, WriteMode mode) {
    MountIdentity identity = state.identity();
    ResumableClient client =
        ResumableClient.successor(
            identity.cluster(),
            MountAssembly.clientSettings(settings, identity.point(), mode).withMachine(machine),
            state.records());
    client.inheritScope(identity.scope());
    MountAssembly.restrictRescue(client, settings);
    return client;
  }

  /** The settings that the kernel or the session depend on. */
  static Map<String, String> fixed(MountSettings settings) {
    Config config = settings.config();
    return Map.ofEntries(
        Map.entry("key", config.get(MountKeys.KEY).orElseGet(Machine::usualKey).toString()),
        Map.entry("subdir", Path.of("/", config.get(MountKeys.SUBDIR)).normalize().toString()),
        Map.entry("unshared", config.get(MountKeys.UNSHARED).toString()),
        Map.entry("adapter", config.get(MountKeys.ADAPTER).name().toLowerCase(Locale.ROOT)),
        Map.entry(
            MountKeys.ACCESS_TIME.name(),
            config.get(MountKeys.ACCESS_TIME).name().toLowerCase(Locale.ROOT)),
        Map.entry("direct_io", Boolean.toString(settings.options().directIo())),
        Map.entry("--embedded", Boolean.toString(settings.embedded() != null)),
        Map.entry(MountKeys.SUID.name(), config.get(MountKeys.SUID).toString()),
        Map.entry(MountKeys.DEV.name(), config.get(MountKeys.DEV).toString()),
        Map.entry("the kernel's options", comparable(settings.options())),
        Map.entry(WRITE_MODE_DEFAULT, "auto"));
  }

  /**
   * Daemons of 0.4.0 compare this text too, on upgrade and rollback. Theirs has suid and dev for
   * root, unless -o denies them.
   */
  private static String comparable(MountOptions options) {
    Set<String> words = new TreeSet<>(options.forFuse());
    for (String privilege : MountOptions.PRIVILEGES) {
      if (Unmounter.isRoot() && !words.contains("no" + privilege)) {
        words.add(privilege);
      }
    }
    return String.join(",", words);
  }

  /** Returns the HTTP settings, which can be used only after the commit. */
  private static @Nullable HttpSettings check(MountIdentity identity, MountSettings settings) {
    fixed(settings)
        .forEach(
            (name, value) -> {
              String before = identity.fixed().getOrDefault(name, value);
              if (!before.equals(value)) {
                throw new NotTakenOverException(
                    "%s cannot change from '%s' to '%s' while mounted; undo that, or unmount first"
                        .formatted(name, before, value));
              }
            });
    HttpSettings http = settings.http(settings.config());
    if (http != null) {
      WebServer.check(http);
    }
    return http;
  }

  private static <T extends @Nullable Object> T orRefuse(Supplier<T> step) {
    try {
      return step.get();
    } catch (FsException e) {
      throw new NotTakenOverException(e);
    }
  }
}
