package io.distfs.mount.direct;

import static io.distfs.mount.direct.KernelStructs.READ_IN;
import static io.distfs.mount.direct.KernelStructs.RELEASE_IN;
import static io.distfs.mount.direct.KernelStructs.at;

import io.distfs.client.vfs.Vfs;
import io.distfs.client.vfs.Vfs.OpenDirectory;
import io.distfs.mount.adapter.HandleTable;
import io.distfs.mount.adapter.ProcessIds;
import io.distfs.shared.id.InodeId;

/**
 * opendir, readdir with and without attributes, releasedir and fsyncdir. Offsets are the Vfs's
 * cookies. Thread-safe.
 */
final class DirectoryOperations {
  private static final long READ_HANDLE = at(READ_IN, "fh");
  private static final long READ_SIZE = at(READ_IN, "size");
  private static final long READ_OFFSET = at(READ_IN, "offset");
  private static final long RELEASE_HANDLE = at(RELEASE_IN, "fh");

  private final ProcessIds processes = new ProcessIds();
  private final Vfs vfs;
  private final Replies replies;
  private final HeldLookups lookups;
  private final HandleTable<OpenDirectory> directories;
  private final Handles handles;

  DirectoryOperations(Vfs vfs, Replies replies, HeldLookups lookups, Handles handles) {
    this.handles = handles;
    this.directories = handles.directories();
    this.vfs = vfs;
    this.replies = replies;
    this.lookups = lookups;
  }

  void open(Exchange exchange) {
    long handle = directories.add(vfs.openDirectory(exchange.node()));
    boolean taken = false;
    try {
      handles.recordDirectory(handle, exchange);
      taken = replies.opened(exchange, handle, 0);
    } finally {
      if (!taken) {
        release(handle);
      }
    }
  }

  boolean isOpen(InodeId inode) {
    return directories.has(directory -> directory.inode().equals(inode));
  }

  void read(Exchange exchange) {
    OpenDirectory directory = reading(exchange);
    DirectoryPage page =
        new DirectoryPage(exchange.body(), exchange.intAt(READ_SIZE), vfs::inodeNumber);
    vfs.readDirectory(directory, exchange.longAt(READ_OFFSET), page::add, page::addName);
    boolean _ = exchange.reply(page.used());
  }

  /** Each entry with a node is one the kernel holds from then on, as after a lookup. */
  void readWithAttributes(Exchange exchange) {
    OpenDirectory directory = reading(exchange);
    DirectoryPlusPage page =
        new DirectoryPlusPage(exchange, exchange.intAt(READ_SIZE), replies, lookups);
    boolean taken = false;
    try {
      vfs.readDirectory(directory, exchange.longAt(READ_OFFSET), page::add, page::addName);
      taken = page.send();
    } finally {
      if (!taken) {
        page.forgetAll();
      }
    }
  }

  private OpenDirectory reading(Exchange exchange) {
    OpenDirectory directory = directories.get(exchange.longAt(READ_HANDLE));
    if (exchange.longAt(READ_OFFSET) == 0) {
      vfs.beginListing(directory.inode(), () -> processes.of(exchange.pid()));
    }
    return directory;
  }

  void release(long handle) {
    vfs.releaseDirectory(handles.removeDirectory(handle));
  }

  void release(Exchange exchange) {
    release(exchange.longAt(RELEASE_HANDLE));
    boolean _ = exchange.ok();
  }

  void sync(Exchange exchange) {
    vfs.syncDirectory(exchange.node());
    boolean _ = exchange.ok();
  }
}
