package io.distfs.rules.row;

import io.distfs.shared.id.InodeId;

/** Keeps the versions of rows that snapshots contain, before a transaction overwrites them. */
public interface Versioning {
  /** The birth of rows written now: a snapshot taken in this very entry contains them. */
  long birth();

  /** Called before a row of a versioned table is replaced or deleted. */
  void preserve(Table table, byte[] key);

  /** Called before the settings of a directory are replaced or deleted. */
  void preserveSettings(InodeId directory);
}
