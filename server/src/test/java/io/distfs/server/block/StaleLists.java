package io.distfs.server.block;

import io.distfs.server.block.format.BlockList;
import io.distfs.server.block.format.BlockListCodec;
import io.distfs.server.block.format.Crc;
import io.distfs.server.block.format.FileState;
import io.distfs.server.block.format.FileStateCodec;
import io.distfs.server.block.format.SlotCodec;
import io.distfs.server.block.format.Superblock;
import io.distfs.server.block.format.SuperblockCodec;
import java.io.IOException;
import java.io.UncheckedIOException;

/** Checks a block file in memory for a list that a start would trust wrongly. Stateless. */
public final class StaleLists {
  private StaleLists() {}

  /** Whether the state page names another list than that of the slots. */
  public static boolean isStale(FaultyMedium medium) {
    FileState state = FileStateCodec.decode(medium.memory());
    if (state.listBytes() == 0) {
      return false;
    }
    Superblock file = SuperblockCodec.decode(medium.memory(), medium.name());
    SlotCodec codec = new SlotCodec(file.store(), file.fileNumber());
    try {
      BlockList slots =
          BlockList.of(SlotScan.scan(medium, file.geometry(), codec, FileState.IN_USE).blocks());
      return Crc.of(BlockListCodec.encode(slots, file.geometry())) != state.listChecksum();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
