package io.distfs.server.tier;

import io.distfs.shared.fs.StorageClass;

/** Lets a bucket know of the moves to it, so that older metadata cannot take them for leaks. */
public interface UploadGate {
  /** Before the orders of a batch. Throws FsException if nothing may be written there now. */
  void admit(StorageClass.InStore store);

  /** Returns when the bucket records all committed moves, or throws FsException. */
  void record(StorageClass.InStore store);
}
