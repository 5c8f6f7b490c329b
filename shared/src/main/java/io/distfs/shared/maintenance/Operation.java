package io.distfs.shared.maintenance;

/** Background work that a command can hurry. The name is what goes over the wire. */
public enum Operation {
  HEAL,
  COMPACT,
  SCRUB,
  DRAIN,
  REBALANCE,
  MIGRATE,
  /** {@link #MIGRATE} whatever the age of the files. */
  MIGRATE_NOW
}
