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
      new Rpc<>(
          MessageKind.BLOCK_READ,
          new WireCodec<>(BlockCodec::encodeRead, BlockCodec::decodeRead),
          new WireCodec<>(BlockCodec::encodeReadReply, BlockCodec::decodeReadReply));

  public static final Rpc<VectorRead, VectorRead.Reply> BLOCK_READV =
      new Rpc<>(
          MessageKind.BLOCK_READV,
          new WireCodec<>(VectorReadCodec::encode, VectorReadCodec::decode),
          new WireCodec<>(VectorReadCodec::encodeReply, VectorReadCodec::decodeReply));

  public static final Rpc<BlockRead, BlockRead.Reply> BLOCK_SALVAGE =
      new Rpc<>(
          MessageKind.BLOCK_SALVAGE,
          new WireCodec<>(BlockCodec::encodeRead, BlockCodec::decodeRead),
          new WireCodec<>(BlockCodec::encodeReadReply, BlockCodec::decodeReadReply));

  public static final Rpc<BlockLocate, BlockLocate.Reply> BLOCK_LOCATE =
      new Rpc<>(
          MessageKind.BLOCK_LOCATE,
          new WireCodec<>(BlockCodec::encodeLocate, BlockCodec::decodeLocate),
          new WireCodec<>(BlockCodec::encodeLocateReply, BlockCodec::decodeLocateReply));

  public static final Rpc<BlockAbandon, Empty> BLOCK_ABANDON =
      new Rpc<>(
          MessageKind.BLOCK_ABANDON,
          new WireCodec<>(BlockCodec::encodeAbandon, BlockCodec::decodeAbandon),
          WireCodec.EMPTY);

  public static final Rpc<BlockCopy, Empty> BLOCK_COPY =
      new Rpc<>(
          MessageKind.BLOCK_COPY,
          new WireCodec<>(CopyCodec::encode, CopyCodec::decode),
          WireCodec.EMPTY);

  public static final Rpc<LostCopies, Empty> COPIES_LOST =
      new Rpc<>(
          MessageKind.COPIES_LOST,
          new WireCodec<>(CopyCodec::encode, CopyCodec::decodeLost),
          WireCodec.EMPTY);

  public static final Rpc<LostCopies, Empty> STRAY_REPLICAS =
      new Rpc<>(
          MessageKind.STRAY_REPLICAS,
          new WireCodec<>(CopyCodec::encode, CopyCodec::decodeLost),
          WireCodec.EMPTY);

  public static final Rpc<HealingChange.MoveUploads, Empty> UPLOADS_MOVED =
      new Rpc<>(
          MessageKind.UPLOADS_MOVED,
          new WireCodec<>(CopyCodec::encodeUploads, CopyCodec::decodeUploads),
          WireCodec.EMPTY);

  public static final Rpc<BlockMove, BlockInfo> BLOCK_MOVE =
      new Rpc<>(
          MessageKind.BLOCK_MOVE,
          new WireCodec<>(MoveCodec::encodeOrder, MoveCodec::decodeOrder),
          new WireCodec<>(MoveCodec::encodeRow, MoveCodec::decodeRow));

  public static final Rpc<BlockId, BlockInfo> BLOCK_ROW =
      new Rpc<>(
          MessageKind.BLOCK_ROW,
          new WireCodec<>(MoveCodec::encodeId, MoveCodec::decodeId),
          new WireCodec<>(MoveCodec::encodeRow, MoveCodec::decodeRow));

  public static final Rpc<ScrubRequest, ScrubReport> SCRUB =
      new Rpc<>(
          MessageKind.SCRUB,
          new WireCodec<>(MaintenanceCodec::encodeScrub, MaintenanceCodec::decodeScrub),
          new WireCodec<>(
              MaintenanceCodec::encodeScrubReport, MaintenanceCodec::decodeScrubReport));

  private BlockRpcs() {}
}
