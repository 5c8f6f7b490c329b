package io.distfs.mount.point;

import static java.lang.foreign.ValueLayout.JAVA_INT;

import io.distfs.client.call.Waiting;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.libc.FileDescriptors;
import io.distfs.shared.libc.LibC;
import io.distfs.shared.libc.OpenFlags;
import io.distfs.shared.proc.ProcessFiles;
import io.distfs.shared.runtime.Futures;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * An empty loop device for a fuseblk mount, which needs a block device but never reads it. The
 * kernel detaches it when both this object is closed and the filesystem is unmounted. See loop(4).
 */
public final class LoopDevice implements AutoCloseable {
  /** The type of a mount on such a device. */
  public static final String TYPE = "fuseblk.distfs";

  /** The source becomes the name of a symlink. */
  public static final int SOURCE_BYTES_MAX = 255;

  private static final Logger LOG = LoggerFactory.getLogger(LoopDevice.class);
  private static final Path CONTROL = Path.of("/dev/loop-control");

  private static final int LOOP_CTL_GET_FREE = 0x4C82;
  private static final int LOOP_CONFIGURE = 0x4C0A;
  private static final int LO_FLAGS_AUTOCLEAR = 4;
  private static final int CLONE_FS = 0x200;

  /** Size of struct loop_config, which begins with the backing descriptor. */
  private static final long CONFIG_BYTES = 304;

  private static final long CONFIG_FLAGS_OFFSET = 60;

  /** Another process may take a free device first. */
  private static final int ATTEMPTS_MAX = 16;

  private final Path path;
  private final int descriptor;

  private LoopDevice(Path path) {
    this.path = path;
    this.descriptor = FileDescriptors.open(path);
  }

  /**
   * Attaches a free device, on which this process may mount under that name.
   *
   * @throws FsException with cause and remedy
   */
  public static LoopDevice attachFor(String source, Path point) {
    LoopDevice device = attach();
    try {
      device.mountAs(source, () -> requirePermission(source, point));
      return device;
    } catch (FsException e) {
      device.close();
      throw e;
    }
  }

  /**
   * A user namespace or a security module may allow fuse and forbid fuseblk. The kernel checks all
   * that before it rejects a mount without options.
   */
  private static void requirePermission(String source, Path point) {
    Errno errno = LibC.errno(LibC.MOUNT.tryCall(source, point.toString(), TYPE, 0L, ""));
    if (errno != Errno.EINVAL) {
      throw new FsException(errno, "the kernel refuses type " + TYPE + ": " + errno.words());
    }
  }

  /** Whether the mount {@code major:minor} is of type fuseblk. Type fuse has major number 0. */
  public static boolean isBehind(String device) {
    return !device.startsWith("0:");
  }

  /**
   * Keeps this process's mount namespace until its descriptors are closed. An exiting process drops
   * its namespace first. If it is the last there, the kernel unmounts, and waits for ever for a
   * response to DESTROY from the process's own device; so does every sync(2) on the machine.
   */
  public static void holdMountNamespace() {
    int _ = LibC.OPEN.call(ProcessFiles.own("ns/mnt"), OpenFlags.O_CLOEXEC);
  }

  private static LoopDevice attach() {
    for (int attempt = 1; ; attempt++) {
      try {
        return attach(freeDevice());
      } catch (FsException e) {
        if (e.errno() != Errno.EBUSY || attempt == ATTEMPTS_MAX) {
          throw new FsException(
              Errno.ENXIO,
              "no loop device (%s); type fuseblk needs Linux 5.8 and access to %s and /dev/loopN"
                  .formatted(e.errno().words(), CONTROL),
              e);
        }
      }
    }
  }

  private static LoopDevice attach(Path path) {
    LoopDevice device = new LoopDevice(path);
    try {
      device.configure();
      return device;
    } catch (FsException e) {
      device.close();
      throw e;
    }
  }

  private static Path freeDevice() {
    int control = FileDescriptors.open(CONTROL);
    try {
      return Path.of("/dev/loop" + LibC.IOCTL.call(control, LOOP_CTL_GET_FREE));
    } finally {
      FileDescriptors.close(control);
    }
  }

  /** The backing file is anonymous, so that it keeps no filesystem busy at shutdown. */
  private void configure() {
    int backing = FileDescriptors.createAnonymous("distfs");
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment config = arena.allocate(CONFIG_BYTES, Long.BYTES);
      config.set(JAVA_INT, 0, backing);
      config.set(JAVA_INT, CONFIG_FLAGS_OFFSET, LO_FLAGS_AUTOCLEAR);
      LibC.IOCTL.call(descriptor, LOOP_CONFIGURE, config);
    } finally {
      FileDescriptors.close(backing);
    }
  }

  /**
   * Runs mount(2) on a thread for which the relative path {@code source} leads to this device. The
   * mount table then lists the servers rather than /dev/loopN, which {@code mount -a} and {@code
   * distfs status} rely on.
   */
  public void mountAs(String source, Runnable mount) {
    if (source.contains("/") || LibC.bytes(source).length > SOURCE_BYTES_MAX) {
      throw new FsException(
          Errno.EINVAL,
          "type fuseblk needs a source without '/', of at most %d bytes; have %s"
              .formatted(SOURCE_BYTES_MAX, source));
    }
    try {
      Path directory = Files.createTempDirectory("distfs-blkdev-");
      Path link = directory.resolve(source);
      try {
        Files.createSymbolicLink(link, path);
        runIn(directory, mount);
      } finally {
        remove(link);
        remove(directory);
      }
    } catch (IOException e) {
      throw new FsException(Errno.EIO, "type fuseblk needs a temporary symlink: " + e, e);
    }
  }

  private static void runIn(Path directory, Runnable action) {
    CompletableFuture<Void> done =
        CompletableFuture.runAsync(
            () -> {
              LibC.UNSHARE.call(CLONE_FS); // other threads keep their directory
              LibC.CHDIR.call(directory);
              action.run();
            },
            Thread.ofPlatform().name("distfs-blkdev")::start);
    Futures.join(done, Waiting::failure);
  }

  private static void remove(Path temporary) {
    try {
      Files.deleteIfExists(temporary);
    } catch (IOException e) {
      LOG.warn("{} cannot be removed: {}", temporary, e.toString());
    }
  }

  @Override
  public void close() {
    FileDescriptors.close(descriptor);
  }
}
