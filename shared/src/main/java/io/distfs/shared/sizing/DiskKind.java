package io.distfs.shared.sizing;

/** Whether a disk gains from many concurrent requests. */
public enum DiskKind {
  /** The kernel reports a hard disk. So it does for many virtual disks. */
  ROTATIONAL,
  SOLID_STATE,
  /** The filesystem has no single block device, as with ZFS or tmpfs. */
  UNKNOWN
}
