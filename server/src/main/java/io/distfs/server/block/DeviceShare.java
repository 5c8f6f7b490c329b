package io.distfs.server.block;

/**
 * One store's part of the free space of a filesystem that several use. Immutable.
 *
 * @param rank of this store among them, from 0
 */
public record DeviceShare(int rank, int stores) {
  /** The only store on its filesystem. */
  public static final DeviceShare WHOLE = new DeviceShare(0, 1);

  /** Its part of so many block files; the parts of all ranks add up to that number. */
  long of(long files) {
    return (files + stores - 1 - rank) / stores;
  }
}
