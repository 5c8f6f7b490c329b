package io.distfs.mount.direct;

import io.distfs.client.trace.CallTrace;
import io.distfs.client.vfs.Vfs;
import io.distfs.mount.adapter.DirectoryNodes;
import io.distfs.mount.adapter.FuseAdapter;
import io.distfs.mount.adapter.FuseSettings;
import io.distfs.mount.adapter.KilledCallers;
import io.distfs.mount.adapter.LeasedKernel;
import io.distfs.mount.adapter.LockedPages;
import io.distfs.mount.adapter.MappedIo;
import io.distfs.mount.adapter.PageCachePolicy;
import io.distfs.mount.adapter.RacingOpens;
import io.distfs.mount.monitor.CallMonitor;
import io.distfs.mount.point.Unmounter;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.libc.Accounts;
import io.distfs.shared.metrics.Metrics;
import java.lang.foreign.Arena;
import java.nio.file.Path;
import java.time.Duration;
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
  private final LeasedKernel leased;
  private final MappedIo mapped;

  private DirectMount(
      Device device, Negotiation negotiation, FuseSettings settings, Vfs vfs, CallMonitor calls) {
    this.device = device;
    ShortReplies shortReplies = new ShortReplies(device);
    this.killed =
        new KilledCallers(
            (errno, unique) -> {
              boolean _ = shortReplies.send(unique, errno);
            });
    this.waits = new LockWaits(shortReplies, killed);

    DirectoryNodes directories = new DirectoryNodes(settings);
    this.notifications =
        new Notifications(device, directories, negotiation.has(Feature.HAS_EXPIRE_ONLY));
    this.leased = new LeasedKernel(vfs, settings, notifications::send);
    this.mapped = new MappedIo(vfs, leased, killed);
    PageCachePolicy pageCache = new PageCachePolicy(settings.directIo(), vfs::isOwnContent);
    vfs.onInvalidate(new LockedPages(vfs, pageCache, notifications, leased));
    UserFilter users = new UserFilter(settings.options().contains("allow_root"), Accounts.own());
    Dispatcher dispatcher =
        new Dispatcher(
            vfs,
            settings,
            new Dispatcher.Parts(
                negotiation,
                lookups,
                waits,
                killed,
                users,
                notifications,
                leased,
                pageCache,
                mapped,
                new RacingOpens(vfs, settings),
                new RefusedCreates(),
                directories));
    this.workers =
        new Workers(
            device,
            settings.nodes(),
            exchange -> serve(exchange, dispatcher, calls),
            killed,
            settings.threads());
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
    return open(settings, vfs, new CallMonitor(new Metrics()));
  }

  /** As {@link #open(FuseSettings, Vfs)}, with its calls recorded by this monitor. */
  public static DirectMount open(FuseSettings settings, Vfs vfs, CallMonitor calls) {
    Device device = Mounter.forThisUser().mount(settings);
    boolean agreed = false;
    try {
      Negotiation negotiation = negotiate(device, settings);
      LOG.info(
          "FUSE 7.{}, requests of {} KiB, {}",
          negotiation.minor(),
          negotiation.requestBytes() >> 10,
          negotiation.features());
      DirectMount mount = new DirectMount(device, negotiation, settings, vfs, calls);
      mount.workers.start();
      agreed = true;
      return mount;
    } finally {
      if (!agreed) {
        device.close(); // first: unmounting fuseblk would wait for a response
        Unmounter.of(Path.of(settings.mountPoint())).detach();
      }
    }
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
            Negotiation.with(exchange.requestBody(), Feature.ruledOutBy(settings));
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
    mapped.close();
    notifications.close();
    leased.close();
    killed.close();
    device.close();
  }
}
