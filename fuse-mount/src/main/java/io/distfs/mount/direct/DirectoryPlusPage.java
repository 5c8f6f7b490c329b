package io.distfs.mount.direct;

import static io.distfs.mount.direct.KernelStructs.ENTRY_OUT;

import io.distfs.mount.pagecache.Beliefs.EntryResponse;
import io.distfs.shared.fs.Attributes;
import io.distfs.shared.fs.FileName;
import io.distfs.shared.fs.FileType;
import io.distfs.shared.id.InodeId;

/**
 * The answer to one READDIRPLUS while it is filled: {@code struct fuse_direntplus}, an entry and a
 * dirent each. Counts the lookups it gives. Confined to one thread.
 */
final class DirectoryPlusPage {
  private final Fields place;
  private final Exchange exchange;
  private final EntryResponse response;
  private final long capacity;
  private final Replies replies;
  private final HeldLookups lookups;
  private long used;
  private int given;

  DirectoryPlusPage(Exchange exchange, int capacity, Replies replies, HeldLookups lookups) {
    this.place = exchange.body();
    this.exchange = exchange;
    this.response = new EntryResponse(exchange.pid());
    this.capacity = Math.min(Integer.toUnsignedLong(capacity), place.size());
    this.replies = replies;
    this.lookups = lookups;
  }

  /** False if the caller is gone. */
  boolean send() {
    boolean isTaken = exchange.reply(used);
    response.sent();
    return isTaken;
  }

  /** Adds an entry; false if it does not fit. */
  boolean add(byte[] name, long cookie, Attributes attributes) {
    long entry = used;
    if (!put(name, cookie, replies.inodeNumber(attributes), attributes.type())) {
      return false;
    }
    if (!isDots(name)) {
      replies.writeListed(exchange, entry, FileName.of(name), response, attributes);
      lookups.given();
      given++;
    }
    return true;
  }

  boolean addName(byte[] name, long cookie, InodeId inode, FileType type) {
    return put(name, cookie, inode.value(), type);
  }

  /** With node ID 0, for which the kernel creates no dentry. */
  private boolean put(byte[] name, long cookie, long number, FileType type) {
    long bytes = ENTRY_OUT.byteSize() + DirectoryPage.bytes(name);
    if (used + bytes > capacity) {
      return false;
    }
    place.clear(used, ENTRY_OUT.byteSize());
    DirectoryPage.write(place, used + ENTRY_OUT.byteSize(), name, cookie, type);
    DirectoryPage.putNumber(place, used + ENTRY_OUT.byteSize(), number);
    used += bytes;
    return true;
  }

  /** The kernel did not take the page: what it was counted to hold, it does not. */
  void forgetAll() {
    lookups.forgotten(given);
    given = 0;
  }

  private static boolean isDots(byte[] name) {
    return name[0] == '.' && (name.length == 1 || (name.length == 2 && name[1] == '.'));
  }
}
