package io.distfs.client.file;

import io.distfs.client.behind.WriteBehind;
import io.distfs.client.block.BlockClient;
import io.distfs.client.cache.Validity;
import io.distfs.client.clock.ClientClock;
import io.distfs.client.loss.LossLedger;
import io.distfs.client.meta.MetadataClient;
import io.distfs.shared.fs.Attributes;
import io.distfs.shared.fs.Timestamp;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.message.BlockPiece;
import java.time.Duration;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * What open files work with. Immutable.
 *
 * @param behind the order of all changes
 * @param contents whether what is known of an open file's content may be used without asking
 */
public record FileParts(
    MetadataClient metadata,
    BlockClient blocks,
    CachedBlocks cached,
    ClientClock clock,
    Executor background,
    AttributeSink attributes,
    Validity contents,
    WriteBehind behind,
    Settings settings) {

  /** The largest flush that travels inside the metadata now. */
  int inlineBytesMax() {
    return behind.leases().isInlineFull() ? 0 : settings.inlineBytesMax();
  }

  LossLedger ledger() {
    return behind.ledger();
  }

  /**
   * Whether written bytes wait for the servers without a deadline. That takes leases: without them
   * other clients do not wait for these bytes, which could overwrite much newer ones.
   */
  boolean outlastsOutages() {
    return behind.leases().areRequired();
  }

  /** For whom a block is written now. */
  BlockPiece.Hint hint(InodeId inode, long offset) {
    Timestamp now = clock.now();
    return new BlockPiece.Hint(inode, offset, now.seconds() * 1000 + now.nanos() / 1_000_000);
  }

  /** What the client remembers of attributes. Thread-safe. */
  public interface AttributeSink {
    /** Attributes as of a question sent at that time. */
    void learned(Attributes attributes, long askedNanos);

    /** Attributes that may still be believed, or null. */
    @Nullable Attributes known(InodeId inode);

    /** The inode changed in a way not known here. */
    void invalidate(InodeId inode);

    /** Whether the file is known to have no capabilities, which a write would remove. */
    default boolean lacksCapability(InodeId inode) {
      Attributes known = known(inode);
      return known != null && known.bare();
    }
  }

  /**
   * Sizes and times.
   *
   * @param writeBufferBytes hard limit of all write buffers together
   * @param readaheadBytesMax greatest readahead window
   * @param inlineBytesMax greatest flush that travels inside the metadata
   * @param writebackAge data that lies in a buffer so long is flushed without being asked for
   */
  public record Settings(
      long writeBufferBytes,
      int readaheadBytesMax,
      int inlineBytesMax,
      Duration writebackAge,
      Duration deadline) {}
}
