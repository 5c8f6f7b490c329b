package io.distfs.client.file;

import io.distfs.client.behind.Foreseen;
import io.distfs.client.content.ChunkPool;
import io.distfs.client.content.CommittedContent;
import io.distfs.shared.error.FsException;
import io.distfs.shared.fs.AttributeChange;
import io.distfs.shared.fs.Attributes;
import io.distfs.shared.fs.FileType;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.message.Mutation;
import java.util.List;
import java.util.function.Consumer;

/**
 * The reactions of open files to lease and loss events: newer attributes, invalidated maps, lost
 * sessions, failed write-behind changes and the passing of time. Thread-safe.
 */
public final class FileEvents {
  /** Share of the heap for where the bytes of open files lie; beyond it that is asked for again. */
  private static final long MAP_BYTES_MAX = Runtime.getRuntime().maxMemory() / 8;

  private final FileParts parts;
  private final OpenInodes open;
  private final OpenFiles opens;
  private final InlineRelocator relocator;
  private final ChunkPool pool;
  private final SpaceWait space;
  private final BufferedFiles buffered;
  private final Redelivery redelivery;

  FileEvents(FileComponents components) {
    this.parts = components.parts();
    this.open = components.open();
    this.opens = components.opens();
    this.relocator = components.relocator();
    this.pool = components.pool();
    this.space = components.space();
    this.buffered = components.buffered();
    this.redelivery = components.redelivery();
  }

  /** A change of attributes has overtaken buffered data, whose flush must not undo it. */
  public void changedAhead(Attributes after, AttributeChange change) {
    OpenInode file = open.find(after.inode());
    if (file != null) {
      file.content().changed(after.times(), change.mtime() != null);
    }
  }

  /** Passes attributes from a server to the file, if it is in use. */
  public void learned(Attributes attributes) {
    OpenInode file = open.find(attributes.inode());
    if (file != null) {
      file.content().told(known -> known.learned(attributes));
    }
  }

  /** Invalidates the map of a file, if it is in use. */
  public void forgetMap(InodeId inode) {
    OpenInode file = open.find(inode);
    if (file != null) {
      file.content().told(CommittedContent::forgetMap);
    }
  }

  /** The session is lost, and with it all uncommitted writes. */
  public void sessionLost() {
    open.all().forEach(file -> file.content().sessionLost());
    buffered.sessionLost(); // a killed caller may leave a write in a file that is not open
  }

  /** A dirty change of these inodes is lost; their current or next opens report it. */
  public void lost(List<Attributes> touched, FsException why) {
    parts.ledger().addMountError(why);
    for (Attributes one : touched) {
      if (one.type() == FileType.REGULAR) {
        lostFile(one.inode(), why);
      }
    }
  }

  /** As {@link #lost} for one file, without the error of the whole mount. */
  public void lostFile(InodeId inode, FsException why) {
    OpenInode file = open.acquire(inode);
    file.content().told(CommittedContent::forget);
    file.errors().add(why, 0);
    parts.metadata().ownContents().forget(inode);
    opens.letGo(inode);
  }

  /**
   * Takes the outcome of a write-behind change.
   *
   * @return whether it only relocated bytes, so that its failure loses nothing
   */
  public boolean endRelocation(Foreseen change, boolean failed) {
    boolean isRelocation = relocator.ended(change.mutation());
    if (isRelocation && failed) {
      forgetContent(change.subject().inode());
    }
    return isRelocation;
  }

  /** What was predicted of a file may not come true. */
  public void forgetContent(InodeId inode) {
    open.acquire(inode).content().told(CommittedContent::forget);
    parts.metadata().ownContents().forget(inode);
    opens.letGo(inode);
  }

  /** This client has removed a file, so an upload that finds no space waits for its deletion. */
  public void removed() {
    space.freed();
  }

  /** Starts to flush old buffered data, and bounds memory. Does not block. */
  public void tick() {
    buffered.tick();
    pool.trim(parts.clock().nanos());
    limitMaps();
  }

  /** Invalidates the maps of open files beyond {@link #MAP_BYTES_MAX}. */
  private void limitMaps() {
    long mapBytes = 0;
    for (OpenInode file : open.all()) {
      long bytes = file.content().ask(CommittedContent::heapBytes);
      if (mapBytes + bytes > MAP_BYTES_MAX) {
        file.content().told(CommittedContent::forgetAllMaps);
      } else {
        mapBytes += bytes;
      }
    }
  }

  /**
   * Starts to deliver rescued content, if that is due. Does not block.
   *
   * @param invalidate makes the kernel drop what a mutation has changed
   */
  public void redeliver(Consumer<Mutation> invalidate) {
    redelivery.tick(invalidate);
  }
}
