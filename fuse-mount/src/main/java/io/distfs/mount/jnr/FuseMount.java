package io.distfs.mount.jnr;

import io.distfs.client.vfs.Vfs;
import io.distfs.client.vfs.Vfs.OpenFile;
import io.distfs.mount.adapter.DirectoryNodes;
import io.distfs.mount.adapter.FuseAdapter;
import io.distfs.mount.adapter.FuseSettings;
import io.distfs.mount.adapter.HandleTable;
import io.distfs.mount.adapter.KilledCallers;
import io.distfs.mount.adapter.NotificationPool;
import io.distfs.mount.monitor.CallMonitor;
import io.distfs.mount.pagecache.Beliefs;
import io.distfs.mount.pagecache.BlockedCaller;
import io.distfs.mount.pagecache.KernelFiles;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.metrics.Metrics;
import java.lang.foreign.Arena;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import jnr.ffi.Runtime;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A mounted filesystem. Thread-safe.
 *
 * <p>Life: {@link #open} mounts and starts the workers; whoever unmounts (umount(8), fusermount -u)
 * ends them, which {@link #awaitEnd} tells; {@link #close} then gives back what libfuse holds.
 */
public final class FuseMount implements FuseAdapter {
  private static final Logger LOG = LoggerFactory.getLogger(FuseMount.class);

  private final LibFuse fuse;
  private final Arena arena = Arena.ofAuto();
  private final long mountPoint;
  private final long channel;
  private final long session;
  private final LockThreads locks = new LockThreads();
  private final SessionLoop loop;
  private final KernelPages kernel;
  private final KernelFiles kernelFiles;

  private FuseMount(FuseSettings settings, Vfs vfs, CallMonitor calls) {
    fuse = FuseLibrary.load();
    Runtime runtime = Runtime.getRuntime(fuse);
    mountPoint = Arguments.string(arena, settings.mountPoint());
    long arguments = Arguments.of(arena, options(settings));
    channel = mounted(fuse.fuse_mount(mountPoint, arguments), settings);
    DirectoryNodes directories = new DirectoryNodes(settings);
    kernel = new KernelPages(fuse, channel, directories);
    KilledCallers killed = new KilledCallers(new InterruptedAnswer(fuse, channel)::send);
    kernelFiles =
        new KernelFiles(
            vfs,
            settings,
            new KernelFiles.Kernel(
                kernel, new BlockedCaller(killed), NotificationPool.create("fuse-recall"), false));
    OperationTable operations = operations(runtime, settings, vfs);
    session = fuse.fuse_lowlevel_new(arguments, operations.address(), Operation.TABLE_BYTES, 0);
    fuse.fuse_opt_free_args(arguments);
    if (session == 0) {
      killed.close();
      fuse.fuse_unmount(mountPoint, channel);
      throw new FsException(
          Errno.EINVAL, "libfuse refuses the options " + String.join(",", settings.options()));
    }
    fuse.fuse_session_add_chan(session, channel);
    loop =
        new SessionLoop(
            new SessionLoop.Session(
                fuse, session, channel, directories, List.of(arena, operations)),
            locks,
            killed,
            calls,
            settings.threads());
    vfs.onInvalidate(kernelFiles.listener());
  }

  /**
   * Mounts.
   *
   * @throws FsException with what went wrong; libfuse's own words are on standard error
   */
  public static FuseMount open(FuseSettings settings, Vfs vfs) {
    return open(settings, vfs, new CallMonitor(new Metrics()));
  }

  /** As {@link #open(FuseSettings, Vfs)}, with its calls recorded by this monitor. */
  public static FuseMount open(FuseSettings settings, Vfs vfs, CallMonitor calls) {
    if (settings.options().contains("blkdev")) {
      throw new FsException(
          Errno.EINVAL, "-o blkdev needs the direct adapter; leave out --adapter jnr");
    }
    FuseMount mount = new FuseMount(settings, vfs, calls);
    mount.loop.start();
    return mount;
  }

  @Override
  public boolean awaitEnd(Duration atMost) throws InterruptedException {
    return loop.awaitEnd(atMost);
  }

  @Override
  public boolean hasStopped() {
    return loop.hasStopped();
  }

  @Override
  public boolean hasFailed() {
    return loop.hasFailed();
  }

  /** Gives back what libfuse holds. Only after the end: a worker would use freed memory. */
  @Override
  public void close() {
    if (!locksEnded()) {
      LOG.error("a lock request is still pending; libfuse's resources are freed at exit");
      return;
    }
    kernelFiles.close();
    kernel.close();
    fuse.fuse_session_remove_chan(channel);
    fuse.fuse_session_destroy(session);
    fuse.fuse_unmount(mountPoint, channel);
  }

  /** Commas within an option's value are escaped, or libfuse would take them for separators. */
  private static List<String> options(FuseSettings settings) {
    List<String> options = new ArrayList<>(settings.optionsForLibfuse());
    // Where pages are larger than 4 KiB it would ask for more, and take a short answer for the end.
    options.add("max_read=" + Scratch.BYTES);
    options.add("fsname=" + settings.source().replace(",", "\\,"));
    options.add("subtype=" + FuseSettings.SUBTYPE);
    return options;
  }

  private boolean locksEnded() {
    try {
      return locks.awaitEnd();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return false;
    }
  }

  private static long mounted(long channel, FuseSettings settings) {
    if (channel == 0) {
      throw new FsException(
          Errno.EIO,
          "mounting on "
              + settings.mountPoint()
              + " with options "
              + String.join(",", settings.options())
              + " failed; the reason is in the lines of fuse or fusermount above (a container needs"
              + " the options --device /dev/fuse and --cap-add SYS_ADMIN)");
    }
    return channel;
  }

  private OperationTable operations(Runtime runtime, FuseSettings settings, Vfs vfs) {
    DirectoryNodes directories = kernel.nodes();
    Beliefs beliefs = kernelFiles.beliefs(directories);
    Replies replies = new Replies(fuse, runtime, beliefs, vfs::inodeNumber);
    Callers callers = new Callers(fuse);
    AclChecks acls =
        new AclChecks(vfs, callers, settings.options().contains("default_permissions"));
    HandleTable<OpenFile> files = new HandleTable<>();
    OperationTable table = new OperationTable(runtime);
    new InodeOperations(vfs, replies, acls, files, kernelFiles).register(table);
    new NamespaceOperations(vfs, replies, acls, directories).register(table);
    new FileOperations(vfs, replies, acls, files, kernelFiles).register(table);
    new LockOperations(vfs, replies, files, locks).register(table);
    new DirectoryOperations(vfs, replies, acls).register(table);
    new XattrOperations(vfs, replies, acls).register(table);
    new IoctlOperations(vfs, replies, callers, kernelFiles).register(table);
    return table;
  }
}
