package io.distfs.mount.direct;

import static io.distfs.mount.direct.KernelStructs.DIRENT;
import static io.distfs.mount.direct.KernelStructs.at;

import io.distfs.shared.fs.Attributes;
import io.distfs.shared.fs.FileType;
import io.distfs.shared.id.InodeId;
import java.util.function.ToLongFunction;

/**
 * The answer to one READDIR while it is filled: {@code struct fuse_dirent}s, each padded to eight
 * bytes. Confined to one thread.
 */
final class DirectoryPage {
  private static final long INO = at(DIRENT, "ino");
  private static final long OFF = at(DIRENT, "off");
  private static final long NAME_LENGTH = at(DIRENT, "namelen");
  private static final long TYPE = at(DIRENT, "type");
  private static final int ALIGNMENT = 8;

  private final Fields place;
  private final long capacity;
  private final ToLongFunction<Attributes> numbers;
  private long used;

  DirectoryPage(Fields place, int capacity, ToLongFunction<Attributes> numbers) {
    this.numbers = numbers;
    this.place = place;
    this.capacity = Math.min(Integer.toUnsignedLong(capacity), place.size());
  }

  /** Bytes filled so far. */
  long used() {
    return used;
  }

  /** Adds an entry; false if it does not fit. */
  boolean add(byte[] name, long cookie, Attributes attributes) {
    return put(name, cookie, numbers.applyAsLong(attributes), attributes.type());
  }

  boolean addName(byte[] name, long cookie, InodeId inode, FileType type) {
    return put(name, cookie, inode.value(), type);
  }

  private boolean put(byte[] name, long cookie, long number, FileType type) {
    long bytes = bytes(name);
    if (used + bytes > capacity) {
      return false;
    }
    write(place, used, name, cookie, type);
    putNumber(place, used, number);
    used += bytes;
    return true;
  }

  /** What an entry takes. */
  static long bytes(byte[] name) {
    return (DIRENT.byteSize() + name.length + ALIGNMENT - 1) / ALIGNMENT * ALIGNMENT;
  }

  /** Lays an entry out. */
  static void write(Fields place, long offset, byte[] name, long cookie, FileType type) {
    long padding = offset + bytes(name) - ALIGNMENT;
    place.putLong(padding, 0);
    place.putLong(offset + OFF, cookie);
    place.putInt(offset + NAME_LENGTH, name.length);
    place.putInt(offset + TYPE, type.directoryType());
    place.put(offset + DIRENT.byteSize(), name);
  }

  /** Completes {@link #write} with the entry's d_ino. */
  static void putNumber(Fields place, long offset, long number) {
    place.putLong(offset + INO, number);
  }
}
