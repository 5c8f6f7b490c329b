package io.distfs.mount.direct;

import io.distfs.client.journal.StateJournal;
import io.distfs.client.trace.CallTrace;
import io.distfs.client.vfs.ResumableClient;
import io.distfs.client.vfs.Vfs;
import io.distfs.mount.adapter.DirectoryNodes;
import io.distfs.mount.adapter.FuseAdapter;
import io.distfs.mount.adapter.FuseSettings;
import io.distfs.mount.adapter.KilledCallers;
import io.distfs.mount.adapter.NotificationPool;
import io.distfs.mount.monitor.CallMonitor;
import io.distfs.mount.pagecache.BlockedCaller;
import io.distfs.mount.pagecache.KernelFiles;
import io.distfs.mount.point.KernelTimeouts;
import io.distfs.mount.point.LoopDevice;
import io.distfs.mount.point.Unmounter;
import io.distfs.mount.state.MountState;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.libc.Accounts;
import io.distfs.shared.metrics.Metrics;
import io.distfs.shared.sizing.Hardware;
import java.lang.foreign.Arena;
import java.nio.file.Path;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A filesystem mounted by the direct adapter. Thread-safe. */
public final class DirectMount implements FuseAdapter {

  private static final Logger LOG = LoggerFactory.getLogger(DirectMount.class);

  private final Device device;
  private final Workers workers;
  private final KilledCallers killed;
  private final LockWaits waits;
  private final HeldLookups lookups = new HeldLookups();
  private final Notifications notifications;
  private final KernelFiles kernel;
  private final SyncOperations syncs;

  private final DeviceTransfer transfer;

  /** The client behind the Vfs, and where it and the adapter record their state. */
  public record Recording(ResumableClient client, MountState state) {}

  /** An open device on which INIT is over. */
  private record Connection(int descriptor, Negotiation negotiation) {}

  private DirectMount(
      Connection connection,
      FuseSettings settings,
      Vfs vfs,
      CallMonitor calls,
      @Nullable Recording recording) {
    Negotiation negotiation = connection.negotiation;
    StateJournal journal = recording == null ? StateJournal.NONE : recording.state.records();
    ResumableClient client = recording == null ? null : recording.client;
    this.device =
        new Device(
            connection.descriptor,
            new UnansweredRequests(
                journal,
                recording == null || negotiation.has(Feature.HAS_RESEND)
                    ? null
                    : recording.state.requests(),
                client));
    ShortReplies shortReplies = new ShortReplies(device);
    this.killed =
        new KilledCallers(
            (errno, unique) -> {
              boolean _ = shortReplies.send(unique, errno);
            });
    this.waits = new LockWaits(shortReplies, killed);

    DirectoryNodes directories = new DirectoryNodes(settings, journal);
    this.notifications =
        new Notifications(device, directories, negotiation.has(Feature.HAS_EXPIRE_ONLY));
    this.kernel =
        new KernelFiles(
            vfs,
            settings,
            new KernelFiles.Kernel(
                notifications,
                new BlockedCaller(killed),
                NotificationPool.create("fuse-recall"),
                negotiation.has(Feature.DIRECT_IO_ALLOW_MMAP)));
    vfs.onInvalidate(kernel.listener());
    UserFilter users = new UserFilter(settings.options().contains("allow_root"), Accounts.own());
    this.syncs = new SyncOperations(vfs, settings.syncLimit());
    Dispatcher dispatcher =
        new Dispatcher(
            vfs,
            settings,
            syncs,
            new Dispatcher.Parts(
                negotiation,
                lookups,
                waits,
                killed,
                users,
                notifications,
                kernel,
                new RefusedCreates(),
                directories,
                new Handles(journal, client),
                new ResentOutcomes(client)));
    this.workers =
        new Workers(
            device,
            settings.nodes(),
            exchange -> serve(exchange, dispatcher, calls),
            killed,
            new Workers.Counts(settings.threads(), Hardware.sizes().fuseWorkersBusyMax()));
    this.transfer =
        new DeviceTransfer(
            new DeviceTransfer.Parts(
                device,
                negotiation,
                settings.nodes(),
                workers,
                dispatcher,
                waits,
                kernel,
                notifications,
                this::stop));
    workers.start();
  }

  private static void serve(Exchange exchange, Dispatcher dispatcher, CallMonitor calls) {
    calls.begin(exchange.opcode(), exchange.pid(), exchange.nodeNumber());
    try {
      dispatcher.handle(exchange);
    } catch (RuntimeException | Error e) {
      CallTrace.failed(Errno.EIO); // the worker responds
      throw e;
    } finally {
      CallTrace.end();
    }
  }

  /**
   * Mounts; requests are answered when this returns.
   *
   * @throws FsException with what stood in the way
   */
  public static DirectMount open(FuseSettings settings, Vfs vfs) {
    return open(settings, vfs, new CallMonitor(new Metrics()), null, null);
  }

  /**
   * As {@link #open(FuseSettings, Vfs)}, with its calls recorded by this monitor.
   *
   * @param loop the device for type fuseblk; null for type fuse
   */
  public static DirectMount open(
      FuseSettings settings,
      Vfs vfs,
      CallMonitor calls,
      @Nullable Recording recording,
      @Nullable LoopDevice loop) {
    Device device = Mounter.forThisUser(loop).mount(settings);
    boolean agreed = false;
    try {
      Negotiation negotiation = negotiate(device, settings);
      LOG.info(
          "FUSE 7.{}, requests of {} KiB, {}",
          negotiation.minor(),
          negotiation.requestBytes() >> 10,
          negotiation.features());
      DirectMount mount =
          new DirectMount(
              new Connection(device.descriptor(), negotiation), settings, vfs, calls, recording);
      mount.workers.gate().open();
      agreed = true;
      return mount;
    } finally {
      if (!agreed) {
        device.close(); // first: unmounting fuseblk would wait for a response
        Unmounter.of(Path.of(settings.mountPoint())).detach();
      }
    }
  }

  /**
   * An adapter on another daemon's device, which reads nothing before {@link DeviceTransfer#begin}.
   */
  public static DirectMount successor(
      int device, FuseSettings settings, Vfs vfs, CallMonitor calls, Recording recording) {
    return new DirectMount(
        new Connection(device, Negotiation.of(recording.state.identity().protocol())),
        settings,
        vfs,
        calls,
        recording);
  }

  /** How its device passes between daemons. */
  public DeviceTransfer transfer() {
    return transfer;
  }

  /** This daemon is about to unmount, and flushes afterwards: umount(2) need not wait for that. */
  public void expectOwnUnmount() {
    syncs.expectOwnUnmount();
  }

  /** Whether the mount's first daemon asked the kernel for the longest request timeout. */
  public boolean hasNegotiatedTimeout() {
    return Negotiation.of(transfer.protocol()).has(Feature.REQUEST_TIMEOUT);
  }

  /** INIT is the first request; nothing else comes before it is answered. */
  private static Negotiation negotiate(Device device, FuseSettings settings) {
    try (Arena arena = Arena.ofConfined()) {
      Exchange exchange = new Exchange(device, settings.nodes(), arena);
      int received;
      do {
        received = exchange.receive();
      } while (received == -Errno.EINTR.number());
      if (received < 0) {
        Errno errno = Errno.of(-received);
        throw new FsException(errno, "the kernel's INIT cannot be read: " + errno.words());
      }
      if (exchange.opcode() != Opcodes.INIT) {
        throw new FsException(Errno.EPROTO, "request " + exchange.opcode() + " came before INIT");
      }
      try {
        Negotiation negotiation =
            Negotiation.with(
                exchange.requestBody(), Feature.ruledOutBy(settings, KernelTimeouts.current()));
        negotiation.write(
            exchange.body().memory(), Negotiation.readaheadOf(exchange.requestBody()));
        boolean _ = exchange.reply(KernelStructs.INIT_OUT.byteSize());
        return negotiation;
      } catch (FsException e) {
        exchange.error(e.errno());
        throw e;
      }
    }
  }

  /** How many lookups the kernel holds and will forget one day. */
  public long lookupsHeld() {
    return lookups.count();
  }

  @Override
  public boolean awaitEnd(Duration atMost) throws InterruptedException {
    return workers.awaitEnd(atMost);
  }

  @Override
  public boolean hasStopped() {
    return workers.hasStopped();
  }

  @Override
  public boolean hasFailed() {
    return workers.hasFailed();
  }

  @Override
  public void close() {
    waits.endAll();
    stop();
  }

  private void stop() {
    kernel.close();
    notifications.close();
    killed.close();
    device.close();
  }
}
