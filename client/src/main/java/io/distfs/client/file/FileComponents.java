package io.distfs.client.file;

import io.distfs.client.content.ChunkPool;
import io.distfs.client.rescue.Rescue;

/**
 * The components that {@link FileIo}, {@link FileSync} and {@link FileEvents} share. Each is
 * thread-safe.
 */
record FileComponents(
    FileParts parts,
    ChunkPool pool,
    OpenInodes open,
    OpenFiles opens,
    FileReader reader,
    FileChanges changes,
    RangeCopy copies,
    SpaceWait space,
    RoomGate room,
    InlineRelocator relocator,
    BufferedFiles buffered,
    WriteThrottle throttle,
    CloseBarrier closed,
    Rescue rescue,
    Redelivery redelivery) {

  static FileComponents assemble(FileParts parts, Rescue rescue, MapSource prefetched) {
    var pool = new ChunkPool(parts.settings().writeBufferBytes(), parts.metadata().changes());
    var space = new SpaceWait(parts.clock());
    var buffered = new BufferedFiles(parts);
    var room = new RoomGate(parts);
    var relocator = new InlineRelocator(parts);
    var shared =
        new OpenInode.Shared(
            parts,
            pool,
            new BatchCommitter(parts, space, room, rescue.blocks(), relocator),
            buffered,
            rescue,
            prefetched);
    var open =
        new OpenInodes((inode, errors) -> new OpenInode(inode, shared, errors), parts.ledger());
    var reader = new FileReader(parts, prefetched);
    var closed = new CloseBarrier(parts, open);
    var throttle = new WriteThrottle(parts, pool, buffered, closed);
    var changes = new FileChanges(parts, space, room, closed);
    var opens = new OpenFiles(parts, open, changes);
    var copies = new RangeCopy(parts, changes, reader);
    var redelivery = new Redelivery(parts, opens, changes, room, rescue);
    return new FileComponents(
        parts,
        pool,
        open,
        opens,
        reader,
        changes,
        copies,
        space,
        room,
        relocator,
        buffered,
        throttle,
        closed,
        rescue,
        redelivery);
  }
}
