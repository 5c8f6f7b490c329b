package io.distfs.mount.command;

import io.distfs.client.machine.Machine;
import io.distfs.client.vfs.AccessLoggedVfs;
import io.distfs.mount.adapter.RequestPriority;
import io.distfs.mount.assembly.MountAssembly;
import io.distfs.mount.assembly.RunningMount;
import io.distfs.mount.assembly.SettingsRecorder;
import io.distfs.mount.config.MountKeys;
import io.distfs.mount.config.MountSettings;
import io.distfs.mount.logging.MountLogging;
import io.distfs.mount.point.KernelTimeouts;
import io.distfs.mount.point.OomScore;
import io.distfs.mount.point.ProcessSession;
import io.distfs.mount.takeover.Invocation;
import io.distfs.mount.takeover.Supervision;
import io.distfs.shared.ClassArchive;
import io.distfs.shared.config.Config;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.logging.ProgramLog;
import io.distfs.shared.runtime.Futures;
import io.distfs.shared.signal.Reload;
import io.distfs.shared.signal.Signal;
import io.distfs.shared.systemd.ServiceManager;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The life of the process that holds a mount. Confined to the main thread but for the signal. */
final class MountRun {
  private static final Logger LOG = LoggerFactory.getLogger(MountRun.class);

  private static final int START_SECONDS_MAX = 2;

  private final MountSettings settings;
  private final @Nullable Machine machine;
  private final Supplier<Config> reader;
  private final LogPlace log;
  private final Invocation invocation;
  private final SettingsRecorder recorder;

  /**
   * @param machine what servers on other machines know this one by; null where all are here
   * @param reader reads the configuration of the settings again
   */
  MountRun(
      MountSettings settings,
      @Nullable Machine machine,
      Supplier<Config> reader,
      LogPlace log,
      Invocation invocation) {
    this.invocation = invocation;
    this.settings = settings;
    this.machine = machine;
    this.reader = reader;
    this.log = log;
    this.recorder = new SettingsRecorder(settings, machine);
  }

  /** Mounts and stays until unmounted; the exit code. */
  int inForeground() throws InterruptedException {
    return untilUnmounted(true, "");
  }

  /**
   * As {@link #inForeground}, telling the launching process when it is mounted.
   *
   * @param next what to tell its user then; may be empty
   */
  int inBackground(String next) throws InterruptedException {
    return untilUnmounted(false, next);
  }

  private int untilUnmounted(boolean inForeground, String next) throws InterruptedException {
    if (settings.origin().isRecovered()) {
      log.openForRecovery(settings.mountPoint());
    } else {
      log.open();
    }
    level(settings.config());
    OomScore.lower();
    CompletableFuture<RunningMount> starting = new CompletableFuture<>();
    Signal.HUP.answer(
        new Reload(settings.config(), reader, MountKeys.LIVE, config -> reload(config, starting)));
    if (settings.accessLog() != null) {
      openAccessLog(settings.accessLog());
    }
    ServiceManager manager = ServiceManager.ofEnvironment();
    Runtime.getRuntime()
        .addShutdownHook(new Thread(() -> terminate(starting, manager), "terminate"));
    RunningMount mount;
    try {
      mount = started(new Supervision(invocation, settings, inForeground, log.file()));
      starting.complete(mount);
    } finally {
      boolean _ = starting.cancel(false); // unless it is complete
    }
    KernelWarnings.of(KernelTimeouts.current(), mount.hasNegotiatedTimeout()).ifPresent(this::warn);
    if (!inForeground) {
      ProcessSession.detach();
    }
    mount.acceptSuccessors(MountRun::exitWithoutUnmount);
    if (mount.isKeptBySystemd()) {
      Signal.INT.answer(() -> restart(mount)); // RestartKillSignal= of the unit
    }
    RequestPriority.takeForSession(); // only now: a start has no claim to it
    RequestPriority.takeFromCompiler();
    manager.ready("mounted on " + settings.mountPoint());
    List<String> unsaved;
    boolean isAwaited = (inForeground && !invocation.isByWatchdog()) || Background.tellReady(next);
    if (isAwaited || invocation.takesOver()) {
      unsaved = mount.awaitEnd();
    } else {
      LOG.warn("the process that requested the mount has exited; unmounting");
      unsaved = mount.unmount();
    }
    manager.stopping();
    return exitCode(mount, unsaved);
  }

  /** A successor runs with this daemon's settings, so a changed configuration needs a new mount. */
  private void restart(RunningMount mount) {
    try {
      if (recorder.isInEffect(reader.get())) {
        mount.prepareRestart();
      } else {
        LOG.info("unmounting for the restart, because the configuration has changed");
      }
    } catch (FsException e) {
      LOG.error("the configuration is unusable; a busy mount keeps its settings: {}", e.detail());
      mount.prepareRestart();
    } finally {
      System.exit(ExitCodes.OK);
    }
  }

  private void openAccessLog(Path file) {
    try {
      MountLogging.accessToFile(AccessLoggedVfs.LOGGER_NAME, file);
    } catch (FsException e) {
      if (!settings.origin().isRecovered()) {
        throw e;
      }
      LOG.warn("recovering without the access log: {}", e.detail());
    }
  }

  private void reload(Config config, Future<RunningMount> mount) {
    if (mount.state() == Future.State.SUCCESS) {
      mount.resultNow().monitoring().reload(config.get(MountKeys.SLOW_CALL), settings.http(config));
    }
    level(config);
    recorder.reloaded(config);
  }

  private static void level(Config config) {
    ProgramLog.verbosity(config.get(MountKeys.LOG_LEVEL));
  }

  /** The pid file comes last: it may be another's, which has the mount point. */
  private RunningMount started(Supervision supervision) throws InterruptedException {
    RunningMount mount;
    try {
      Path made = MountAssembly.newFilesystem(settings);
      mount = MountAssembly.start(settings, machine, supervision, recorder, this::sayWaiting);
      if (log.file() != null && made != null) {
        // Not in the log alone: whoever expects data there has to see that its disk is not mounted.
        System.err.println(
            "distfs-mount: " + made + " held no filesystem: created a new, empty one");
      }
    } catch (FsException e) {
      LOG.error("not mounted: {}", e.getMessage());
      throw e;
    }
    try {
      if (!invocation.isSuccessor() || mount.isThere()) {
        writePidFile();
      }
      return mount;
    } catch (FsException e) {
      if (invocation.takesOver()) {
        warn(e.detail()); // programs may be using the mount
        return mount;
      }
      List<String> _ = mount.unmount();
      throw e;
    }
  }

  private void warn(String line) {
    LOG.warn("{}", line);
    repeatOnTerminal("warning: " + line);
  }

  /** On the terminal too: a command that hangs without a word gets killed. */
  private void sayWaiting(String line) {
    LOG.info("{}", line);
    repeatOnTerminal(line);
  }

  private void repeatOnTerminal(String line) {
    if (log.file() != null) {
      System.err.println("distfs-mount: " + line);
    }
  }

  /**
   * Runs when the JVM is told to end (SIGTERM, SIGINT), and harmlessly after an ordinary end. It
   * has the last word on the exit code, which would be 143 else. What is just being mounted is
   * waited for a moment, as nobody answers there once this process is gone.
   */
  private void terminate(CompletableFuture<RunningMount> starting, ServiceManager manager) {
    RunningMount mount;
    try {
      mount =
          Futures.get(starting, TimeUnit.SECONDS.toNanos(START_SECONDS_MAX), Futures::unchecked);
    } catch (RuntimeException | TimeoutException e) {
      return; // it has failed, and says so itself, or waits for servers
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return;
    }
    if (mount.leave()) {
      exitWithoutUnmount();
    }
    try {
      manager.stopping();
      int code = exitCode(mount, mount.unmount());
      removePidFile();
      ClassArchive.keep();
      Runtime.getRuntime().halt(code);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      LOG.error("interrupted while unmounting {}", settings.mountPoint());
    }
  }

  private static void exitWithoutUnmount() {
    ClassArchive.keep();
    Runtime.getRuntime().halt(ExitCodes.OK);
  }

  private static int exitCode(RunningMount mount, List<String> unsaved) {
    if (!unsaved.isEmpty()) {
      return ExitCodes.UNSAVED_DATA;
    }
    return mount.hasFailed() ? ExitCodes.INTERNAL : ExitCodes.OK;
  }

  private void writePidFile() {
    Path file = settings.pidFile();
    if (file == null) {
      return;
    }
    try {
      Files.writeString(file, ProcessHandle.current().pid() + "\n", StandardCharsets.US_ASCII);
    } catch (IOException e) {
      throw new FsException(Errno.EIO, "pid file " + file + " cannot be written: " + e, e);
    }
  }

  private void removePidFile() {
    Path file = settings.pidFile();
    try {
      // After a lazy unmount it may be a new mount's.
      if (file != null
          && Files.exists(file)
          && Files.readString(file).equals(ProcessHandle.current().pid() + "\n")) {
        Files.deleteIfExists(file);
      }
    } catch (IOException e) {
      LOG.warn("cannot remove pid file {}: {}", file, e.toString());
    }
  }
}
