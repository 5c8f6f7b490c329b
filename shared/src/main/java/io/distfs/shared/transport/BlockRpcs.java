package io.distfs.shared.transport;

import io.distfs.shared.fs.BlockInfo;
import io.distfs.shared.id.BlockId;
import io.distfs.shared.maintenance.BlockMove;
import io.distfs.shared.maintenance.ScrubReport;
import io.distfs.shared.maintenance.ScrubRequest;
import io.distfs.shared.message.BlockAbandon;
import io.distfs.shared.message.BlockCopy;
import io.distfs.shared.message.BlockLocate;
import io.distfs.shared.message.BlockRead;
import io.distfs.shared.message.HealingChange;
import io.distfs.shared.message.LostCopies;
import io.distfs.shared.message.VectorRead;
import io.distfs.shared.wire.BlockCodec;
import io.distfs.shared.wire.CopyCodec;
import io.distfs.shared.wire.Empty;
import io.distfs.shared.wire.MaintenanceCodec;
import io.distfs.shared.wire.MoveCodec;
import io.distfs.shared.wire.VectorReadCodec;
import io.distfs.shared.wire.WireCodec;

/** The requests about blocks, except uploads. The responses to reads have a payload. */
public final class BlockRpcs {

  public static final Rpc<BlockRead, BlockRead.Reply> BLOCK_READ =
      new Rpc<>(MessageKind.BLOCK_READ, BlockCodec.READ, BlockCodec.READ_REPLY);

  public static final Rpc<VectorRead, VectorRead.Reply> BLOCK_READV =
      new Rpc<>(MessageKind.BLOCK_READV, VectorReadCodec.REQUEST, VectorReadCodec.REPLY);

  public static final Rpc<BlockRead, BlockRead.Reply> BLOCK_SALVAGE =
      new Rpc<>(MessageKind.BLOCK_SALVAGE, BlockCodec.READ, BlockCodec.READ_REPLY);

  public static final Rpc<BlockLocate, BlockLocate.Reply> BLOCK_LOCATE =
      new Rpc<>(MessageKind.BLOCK_LOCATE, BlockCodec.LOCATE, BlockCodec.LOCATE_REPLY);

  public static final Rpc<BlockAbandon, Empty> BLOCK_ABANDON =
      new Rpc<>(MessageKind.BLOCK_ABANDON, BlockCodec.ABANDON, WireCodec.EMPTY);

  public static final Rpc<BlockCopy, Empty> BLOCK_COPY =
      new Rpc<>(MessageKind.BLOCK_COPY, CopyCodec.ORDER, WireCodec.EMPTY);

  public static final Rpc<LostCopies, Empty> COPIES_LOST =
      new Rpc<>(MessageKind.COPIES_LOST, CopyCodec.LOST, WireCodec.EMPTY);

  public static final Rpc<LostCopies, Empty> STRAY_REPLICAS =
      new Rpc<>(MessageKind.STRAY_REPLICAS, CopyCodec.LOST, WireCodec.EMPTY);

  public static final Rpc<HealingChange.MoveUploads, Empty> UPLOADS_MOVED =
      new Rpc<>(MessageKind.UPLOADS_MOVED, CopyCodec.UPLOADS, WireCodec.EMPTY);

  public static final Rpc<BlockMove, BlockInfo> BLOCK_MOVE =
      new Rpc<>(MessageKind.BLOCK_MOVE, MoveCodec.ORDER, MoveCodec.ROW);

  public static final Rpc<BlockId, BlockInfo> BLOCK_ROW =
      new Rpc<>(MessageKind.BLOCK_ROW, MoveCodec.ID, MoveCodec.ROW);

  public static final Rpc<ScrubRequest, ScrubReport> SCRUB =
      new Rpc<>(MessageKind.SCRUB, MaintenanceCodec.SCRUB, MaintenanceCodec.SCRUB_REPORT);

  private BlockRpcs() {}
}
