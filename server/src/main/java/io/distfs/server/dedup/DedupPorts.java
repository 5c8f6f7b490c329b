package io.distfs.server.dedup;

import io.distfs.rules.row.DedupTable;
import io.distfs.shared.cluster.ClusterMap;
import io.distfs.shared.fs.BlockInfo;
import io.distfs.shared.id.ServerId;
import io.distfs.shared.message.Mutation;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.function.Function;

/** What deduplication needs of the cluster. Every method may block, and throw an FsException. */
interface DedupPorts {
  /** Whether this server leads, and the task is not cancelled. */
  boolean isActive();

  /** Whether these servers respond and have opened their blocks. */
  boolean areUp(List<ServerId> servers);

  /** Reads one view of the state. */
  <T> T read(Function<DedupTable, T> reading);

  ClusterMap map();

  /** The stored bytes, verified against the row. EIO if no replica has them. */
  ByteBuffer bytes(BlockInfo block);

  /** Has the holders read the block from their disks; returns those on which it is intact. */
  List<ServerId> verify(BlockInfo block);

  void commit(Mutation.MergeBlocks command);
}
