package io.distfs.client.journal;

import io.distfs.shared.fs.Attributes;
import io.distfs.shared.fs.ByteRange;
import io.distfs.shared.fs.Timestamp;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.id.SessionId;
import io.distfs.shared.message.Mutation;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * A record of the {@link ChangeJournal}. Immutable. A <em>position</em> ascends in the order in
 * which changes were made, across all daemons of a mount. A request of 0 stands for none. See
 * docs/internals/replay.md.
 */
public sealed interface ReplayRecord extends StateRecord {
  /** Something that is acknowledged, and may not be committed. */
  sealed interface Entry extends ReplayRecord {
    long position();

    /** The key of such a record. */
    static Key key(long position) {
      return new Key(Entry.class, position, 0);
    }

    @Override
    default Key key() {
      return key(position());
    }
  }

  /**
   * A change in the write-behind queue.
   *
   * @param order the position of the {@link Barrier} that it precedes, or else its own
   * @param after the predicted attributes of the inodes that it touches, first its subject's
   * @param chunks the positions of the chunks that it has taken its data from
   * @param request the request that has made it, if that must not be repeated
   */
  record Change(
      long position,
      long order,
      Mutation mutation,
      List<Attributes> after,
      List<Long> chunks,
      long request)
      implements Entry {
    /** The change with the time at which it was made. */
    public Mutation.Together.Part part() {
      return new Mutation.Together.Part(after.getFirst().times().ctime(), mutation);
    }

    /** Whether it references blocks that were uploaded for it. */
    public boolean hasBlocks() {
      return mutation instanceof Mutation.WriteData write && !write.blocks().isEmpty();
    }

    /** Whether it only moves committed inline data into a block. */
    public boolean isRelocation() {
      return mutation instanceof Mutation.WriteData && chunks.isEmpty();
    }
  }

  /**
   * A chunk of the write buffer.
   *
   * @param index of its {@linkplain StateJournal#chunk memory}
   * @param base the offset of the memory's first byte; in an append, from the start of that
   * @param ranges the written bytes, counted like the base
   * @param needsMerge whether they are mapped pages, of which only the changed bytes count
   */
  record Chunk(
      long position,
      InodeId inode,
      int index,
      long base,
      List<ByteRange> ranges,
      boolean needsMerge,
      @Nullable Append append)
      implements Entry {}

  /**
   * What a chunk of appended bytes belongs to.
   *
   * @param first the position of the first of the chunks that are appended in one piece
   * @param offset where that piece is expected to land
   * @param request the last request whose bytes begin in this chunk
   * @param stamp a position that was taken for that request
   */
  record Append(long first, long offset, long request, long stamp) {}

  /** A fallocate(2) that has returned before its command was sent. */
  record Reservation(long position, Mutation.Allocate allocate) implements Entry {}

  /**
   * A file that has chunks or reservations.
   *
   * @param version what the inode has once every {@link Change} is applied, unless another client
   *     has changed it; lower in case of doubt
   * @param size as its writer saw it
   * @param owner who may read what is rescued of it, if that is known
   */
  record DirtyFile(
      InodeId inode,
      long version,
      long size,
      Timestamp mtime,
      Timestamp ctime,
      @Nullable Integer owner)
      implements ReplayRecord {
    /** The key of such a record. */
    public static Key key(InodeId inode) {
      return new Key(DirtyFile.class, inode.value(), 0);
    }

    @Override
    public Key key() {
      return key(inode);
    }

    DirtyFile withVersion(long newer) {
      return new DirtyFile(inode, newer, size, mtime, ctime, owner);
    }
  }

  /** A {@link DirtyFile} has no link, so the servers keep it only as long as the session. */
  record Unlinked(InodeId inode) implements ReplayRecord {
    /** The key of such a record. */
    public static Key key(InodeId inode) {
      return new Key(Unlinked.class, inode.value(), 0);
    }

    @Override
    public Key key() {
      return key(inode);
    }
  }

  /** The position among the changes that the content of a closed file has. */
  record Barrier(InodeId inode, long position) implements ReplayRecord {
    /** The key of such a record. */
    public static Key key(InodeId inode) {
      return new Key(Barrier.class, inode.value(), 0);
    }

    @Override
    public Key key() {
      return key(inode);
    }
  }

  /**
   * The session that all entries and {@link Sent} commands belong to.
   *
   * @param isChecked whether it has adopted them from an ended one, and so has no leases for them
   */
  record Origin(SessionId session, UUID nonce, boolean isChecked) implements ReplayRecord {
    /** There is only one. */
    public static final Key KEY = new Key(Origin.class, 0, 0);

    @Override
    public Key key() {
      return KEY;
    }
  }

  /** A session that has asked to adopt the {@link Origin}, and so may have its inode IDs. */
  record Adopter(SessionId session, UUID nonce) implements ReplayRecord {
    @Override
    public Key key() {
      return new Key(Adopter.class, session.value(), 0);
    }
  }

  /** The sequence numbers of the live session that may be unresolved. */
  record Numbers(SessionId session, long lowestOpen, long next) implements ReplayRecord {
    /** There is only one. */
    public static final Key KEY = new Key(Numbers.class, 0, 0);

    @Override
    public Key key() {
      return KEY;
    }
  }

  /**
   * A numbered command without an outcome, if it carries entries or serves a request.
   *
   * @param isFlush whether it is a batch of changes that later commands may depend on
   * @param positions of its changes, or else of the chunks or the reservation that it commits
   * @param applied what is recorded if it succeeds
   */
  record Sent(long sequence, boolean isFlush, List<Long> positions, @Nullable Applied applied)
      implements ReplayRecord {
    /** The key of such a record. */
    public static Key key(long sequence) {
      return new Key(Sent.class, sequence, 0);
    }

    @Override
    public Key key() {
      return key(sequence);
    }
  }

  /**
   * A request without a response that has made a change which must not be made twice.
   *
   * @param inode what it has created or appended to
   * @param isInDoubt whether a replay has ended without committing the change, or without learning
   *     what became of it
   */
  record Applied(long request, @Nullable InodeId inode, boolean isInDoubt) implements ReplayRecord {
    public Applied(long request, @Nullable InodeId inode) {
      this(request, inode, false);
    }

    /** The key of such a record. */
    public static Key key(long request) {
      return new Key(Applied.class, request, 0);
    }

    @Override
    public Key key() {
      return key(request);
    }
  }

  /** Entries below this position may have been made under a lock of the session. */
  record Locked(SessionId session, long below) implements ReplayRecord {
    /** There is only one. */
    public static final Key KEY = new Key(Locked.class, 0, 0);

    @Override
    public Key key() {
      return KEY;
    }
  }

  /**
   * A replay is building a command, of so many steps from the entry at this position on.
   *
   * @param isSecond whether an earlier successor has died at this step, which is now tried alone
   */
  record Attempt(long position, int steps, boolean isSecond) implements ReplayRecord {
    /** There is only one. */
    public static final Key KEY = new Key(Attempt.class, 0, 0);

    @Override
    public Key key() {
      return KEY;
    }
  }

  /**
   * Stands for a record that cannot be read.
   *
   * @param order where it was among the entries; 0 if that is unknown, or it was no entry
   */
  record Damaged(long id, long order) implements ReplayRecord {
    @Override
    public Key key() {
      return new Key(Damaged.class, id, 0);
    }
  }
}
