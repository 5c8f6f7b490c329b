package io.distfs.shared.message;

import io.distfs.shared.cluster.HostPort;
import io.distfs.shared.error.Errno;
import io.distfs.shared.fs.AttributeChange;
import io.distfs.shared.fs.BlockInfo;
import io.distfs.shared.fs.ByteString;
import io.distfs.shared.fs.Credentials;
import io.distfs.shared.fs.Extent;
import io.distfs.shared.fs.FileLock;
import io.distfs.shared.fs.FileName;
import io.distfs.shared.fs.InodeFlags;
import io.distfs.shared.fs.Segment;
import io.distfs.shared.fs.SnapshotInfo;
import io.distfs.shared.fs.Timestamp;
import io.distfs.shared.id.BlockId;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.id.ServerId;
import io.distfs.shared.id.SessionId;
import io.distfs.shared.id.SnapshotIds;
import io.distfs.shared.key.KeyId;
import io.distfs.shared.key.Scope;
import io.distfs.shared.setting.Setting;
import io.distfs.shared.setting.SettingsOwner;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * A change of the replicated state: what a session asks for, or what the leader decides. The state
 * machine alone judges it; the answer is an {@link Outcome}. Immutable.
 */
public sealed interface Mutation {

  /** Greatest number of segments in one write. */
  int SEGMENTS_MAX = 1024;

  /** Greatest number of ids in one grant. */
  int GRANT_MAX = 65_536;

  /** Greatest number of inodes in one report of what a session holds open. */
  int HELD_MAX = 65_536;

  /** Greatest number of inodes in one command that notes when they were read. */
  int READS_MAX = 1024;

  /**
   * Makes a node of any type: open(O_CREAT), mknod, mkdir, symlink.
   *
   * <p>Outcome {@link Result.Node}. EEXIST if the name exists, unless {@code exclusive} is false
   * and it names a regular file: then that file's attributes with {@code created} false.
   *
   * @param inode id out of a grant of the session, above every one it used before
   * @param mode type and permission bits
   * @param target of a symlink (1..4095 bytes), else empty
   * @param umask of the caller, 0..0777, which a default access list of the parent replaces; 0 if
   *     it is already applied
   */
  record MakeNode(
      InodeId parent,
      FileName name,
      InodeId inode,
      int mode,
      long rdev,
      ByteString target,
      Credentials credentials,
      boolean exclusive,
      int umask)
      implements Mutation {
    /** The umask already applied. */
    public MakeNode(
        InodeId parent,
        FileName name,
        InodeId inode,
        int mode,
        long rdev,
        ByteString target,
        Credentials credentials,
        boolean exclusive) {
      this(parent, name, inode, mode, rdev, target, credentials, exclusive, 0);
    }
  }

  /**
   * unlink(2): outcome {@link Result.Removed}; EISDIR for a directory.
   *
   * @param run shared by the removals that one command makes in this directory, so that the trash
   *     keeps them together; 0 if the client does not know
   */
  record Unlink(InodeId parent, FileName name, Credentials credentials, long run)
      implements Mutation {
    /** Without a run. */
    public Unlink(InodeId parent, FileName name, Credentials credentials) {
      this(parent, name, credentials, 0);
    }
  }

  /**
   * rmdir(2): outcome {@link Result.Removed}; ENOTDIR, ENOTEMPTY.
   *
   * @param run as of {@link Unlink}
   * @param contentRun the run by which the same command has emptied the directory
   */
  record RemoveDirectory(
      InodeId parent, FileName name, Credentials credentials, long run, long contentRun)
      implements Mutation {
    /** Without runs. */
    public RemoveDirectory(InodeId parent, FileName name, Credentials credentials) {
      this(parent, name, credentials, 0, 0);
    }
  }

  /**
   * rename(2): outcome {@link Result.Renamed}.
   *
   * @param flags RENAME_NOREPLACE (1) and RENAME_EXCHANGE (2) of renameat2(2); others are EINVAL
   */
  record Rename(
      InodeId parent,
      FileName name,
      InodeId newParent,
      FileName newName,
      int flags,
      Credentials credentials)
      implements Mutation {
    /** RENAME_NOREPLACE of linux/fs.h. */
    public static final int NO_REPLACE = 1;

    /** RENAME_EXCHANGE of linux/fs.h. */
    public static final int EXCHANGE = 2;

    /** RENAME_WHITEOUT of linux/fs.h: asked for by {@link RenameWithWhiteout}. */
    public static final int WHITEOUT = 4;

    /**
     * Internal, from feature level 15: the sender has the replaced file open, so that still counts
     * against its quotas.
     */
    public static final int REPLACES_OPEN = 1 << 16;
  }

  /**
   * rename(2) that leaves a whiteout where the source was: a character device 0:0, which overlayfs
   * takes for a removed name (RENAME_WHITEOUT of renameat2(2)). Outcome {@link Result.Renamed}.
   *
   * @param whiteout id for it out of a grant of the session, above every one it used before
   * @param flags RENAME_NOREPLACE (1) or 0; others are EINVAL
   */
  record RenameWithWhiteout(
      InodeId parent,
      FileName name,
      InodeId newParent,
      FileName newName,
      InodeId whiteout,
      int flags,
      Credentials credentials)
      implements Mutation {}

  /**
   * open(2) with O_TMPFILE: makes a regular file without a name, an orphan from birth that only the
   * session that made it holds. Outcome {@link Result.Node}, the directory as it was.
   *
   * @param directory whose group and default access list it inherits
   * @param inode id out of a grant of the session, above every one it used before
   * @param mode permission bits, the umask not applied
   * @param umask of the caller, 0..0777; not applied where a default access list is
   * @param linkable whether {@link Link} may give it a name once: without O_EXCL
   */
  record MakeUnnamed(
      InodeId directory,
      InodeId inode,
      int mode,
      int umask,
      Credentials credentials,
      boolean linkable)
      implements Mutation {}

  /**
   * link(2): outcome {@link Result.Node} of the linked inode; EPERM for a directory, EMLINK, ENOENT
   * for one without a name unless it is the session's own {@link MakeUnnamed} that never had one.
   */
  record Link(InodeId inode, InodeId newParent, FileName newName, Credentials credentials)
      implements Mutation {}

  /** chmod, chown, truncate, utimensat: outcome {@link Result.Changed}. */
  record SetAttributes(InodeId inode, AttributeChange change, Credentials credentials)
      implements Mutation {}

  /**
   * chattr(1): outcome {@link Result.Changed}; EOPNOTSUPP for a flag that is none of {@link
   * InodeFlags}, EPERM where only the superuser may.
   *
   * @param flags all that the inode is to have
   */
  record SetFlags(InodeId inode, int flags, Credentials credentials) implements Mutation {}

  /**
   * Somebody without CAP_FSETID is about to change the content of a regular file: its set-user-id
   * bit goes, its set-group-id bit if the group may execute it or the writer is not in the group,
   * and {@code security.capability}. Where there is none of them nothing changes. Outcome {@link
   * Result.Changed}.
   *
   * @param writer null in logs from before it was told: taken for a member of the group
   */
  record DropPrivileges(InodeId inode, @Nullable Credentials writer) implements Mutation {}

  /**
   * Says when inodes were read: moves each time of access forward, never back. ctime and the
   * version stay, and whose the inode is does not matter; one that is gone is passed over. Outcome
   * {@link Result.None}.
   *
   * @param reads at most {@link #READS_MAX}
   */
  record NoteReads(List<Read> reads) implements Mutation {
    public NoteReads {
      reads = List.copyOf(reads);
    }

    /** When an inode was read, by the client's clock. */
    public record Read(InodeId inode, Timestamp atime) {}
  }

  /**
   * setxattr(2): outcome {@link Result.None}.
   *
   * @param name 1..255 bytes, with its namespace prefix
   * @param value 0..65,536 bytes
   * @param flags XATTR_CREATE (1), XATTR_REPLACE (2), {@link #SAME_STAYS}, or none of them
   */
  record SetXattr(
      InodeId inode, ByteString name, ByteString value, int flags, Credentials credentials)
      implements Mutation {
    /**
     * Setting what is there already changes nothing, not even ctime. Commands without it are of
     * clients that did not know of it: every server must apply them as those did that were first.
     */
    public static final int SAME_STAYS = 4;

    /** Whether {@link #SAME_STAYS} is among the flags. */
    public boolean leavesSame() {
      return (flags & SAME_STAYS) != 0;
    }
  }

  /** removexattr(2): outcome {@link Result.None}; ENODATA. */
  record RemoveXattr(InodeId inode, ByteString name, Credentials credentials) implements Mutation {}

  /**
   * Puts data into a regular file, replacing what lay in these ranges; the size grows to the last
   * byte. Outcome {@link Result.Changed}; E2BIG if the file (or the filesystem) would hold more
   * inline data than its limit: the client then writes blocks.
   *
   * <p>The commit rule: every server a block lists has forced it before this command is sent.
   *
   * @param segments in order of offset, disjoint, 1..{@link #SEGMENTS_MAX}
   * @param blocks the new blocks that segments name, each once; ids out of the session's open
   *     grants. A block already in the table is not listed again.
   * @param mtime time of the last write(2) in it, by the client's clock
   * @param replaces null, or from feature level 17 a condition: EEXIST unless the ranges lie within
   *     the file, and what they hold has this {@link io.distfs.shared.fs.SegmentDigest}
   */
  record WriteData(
      InodeId inode,
      List<Segment> segments,
      List<BlockInfo> blocks,
      Timestamp mtime,
      @Nullable Long replaces)
      implements Mutation {
    public WriteData {
      segments = List.copyOf(segments);
      blocks = List.copyOf(blocks);
    }

    /** Without a condition. */
    public WriteData(
        InodeId inode, List<Segment> segments, List<BlockInfo> blocks, Timestamp mtime) {
      this(inode, segments, blocks, mtime, null);
    }
  }

  /**
   * Puts data behind the end of a regular file: write(2) with O_APPEND. Where it lands is decided
   * when the command is applied; all of it lies there in one piece, whoever else appends. Outcome
   * {@link Result.Appended}; E2BIG as {@link WriteData}, EFBIG beyond the greatest size.
   *
   * <p>The commit rule: every server a block lists has forced it before this command is sent.
   *
   * @param segments as of {@link WriteData}, without holes; offsets count from where the data lands
   * @param blocks as of {@link WriteData}
   * @param mtime time of the last write(2) in it, by the client's clock
   */
  record AppendData(InodeId inode, List<Segment> segments, List<BlockInfo> blocks, Timestamp mtime)
      implements Mutation {
    public AppendData {
      segments = List.copyOf(segments);
      blocks = List.copyOf(blocks);
    }
  }

  /**
   * Moves data that is already in the file elsewhere (inline to block, many extents to one) without
   * changing its content, size or times. Outcome {@link Result.Changed}; EAGAIN if the content's
   * version is not the expected one any more.
   */
  record RelocateData(
      InodeId inode, long expectedVersion, List<Segment> segments, List<BlockInfo> blocks)
      implements Mutation {
    public RelocateData {
      segments = List.copyOf(segments);
      blocks = List.copyOf(blocks);
    }
  }

  /**
   * Copies a range of a file into another, or elsewhere into the same one, without moving a byte:
   * blocks are shared, inline data is copied, holes stay holes. Outcome {@link Result.Advanced} of
   * the target, with the number of bytes done: fewer than asked for where the source ends, or where
   * the work of one command does. E2BIG if what is next is inline data the target has no room for:
   * the client copies that itself. EINVAL if the ranges overlap.
   *
   * @param length at least 1
   * @param mtime of the target, by the client's clock
   */
  record CloneRange(
      InodeId source,
      long sourceOffset,
      InodeId target,
      long targetOffset,
      long length,
      Timestamp mtime)
      implements Mutation {}

  /**
   * fallocate(2): reserves space for the holes of a range, makes a range zeros that keep their
   * space, or makes it a hole and gives its space back. Outcome {@link Result.Advanced} with the
   * number of bytes done: one command does a bounded number of segments. ENOSPC if what is reserved
   * would be more than there is.
   *
   * @param mode bits of linux/falloc.h: 0, {@link #KEEP_SIZE}, both with {@link #ZERO_RANGE}; or
   *     {@link #PUNCH_HOLE} with {@link #KEEP_SIZE}; others are EINVAL
   * @param spareBytes free space the leader knows of, reserved or not: it fills this in
   * @param mtime by the client's clock
   */
  record Allocate(
      InodeId inode, int mode, long offset, long length, long spareBytes, Timestamp mtime)
      implements Mutation {
    /** FALLOC_FL_KEEP_SIZE. */
    public static final int KEEP_SIZE = 1;

    /** FALLOC_FL_PUNCH_HOLE. */
    public static final int PUNCH_HOLE = 2;

    /** FALLOC_FL_ZERO_RANGE. */
    public static final int ZERO_RANGE = 16;

    /** The same, with what the leader knows. */
    public Allocate withSpare(long bytes) {
      return new Allocate(inode, mode, offset, length, bytes, mtime);
    }
  }

  /** Makes a range a hole, the size unchanged: FALLOC_FL_PUNCH_HOLE. Outcome Changed. */
  record PunchHole(InodeId inode, long offset, long length, Timestamp mtime) implements Mutation {}

  /**
   * Opens a session; the only command without one. Outcome {@link Result.SessionOpened}; the same
   * nonce again gives the same session.
   *
   * @param client who it is, for people: host and mount point
   * @param scope what the client takes its key's scope to be. The leader refuses any other with
   *     EACCES, and does not log it
   */
  record OpenSession(UUID nonce, ByteString client, @Nullable Scope scope) implements Mutation {
    /** Without a scope. */
    public OpenSession(UUID nonce, ByteString client) {
      this(nonce, client, null);
    }
  }

  /** In the log in place of an opening that came with a key: no other key may use the session. */
  record OpenBoundSession(OpenSession open, KeyId key) implements Mutation {}

  /** Ends the session that sends it: its grants close, what it held open is let go. None. */
  record CloseSession() implements Mutation {}

  /**
   * Grants a range of inode ids to the session: outcome {@link Result.Granted}; ENOSPC if it has as
   * many grants as it may.
   *
   * @param closesOldest then its oldest grant closes instead. The leader's to say, and only where
   *     it is so: every server must apply older commands as those did that were first.
   */
  record GrantInodes(int count, boolean closesOldest) implements Mutation {
    /** As clients ask for it. */
    public GrantInodes(int count) {
      this(count, false);
    }
  }

  /**
   * Grants a range of block ids to the session and closes its grants that lie wholly below {@code
   * closeBelow}: from then on no command may name their unused ids. Outcome {@link Result.Granted}.
   */
  record GrantBlocks(int count, long closeBelow) implements Mutation {}

  /**
   * Says which of the orphans numbered up to {@code orphanSequence} the session holds open; all
   * others up to there it never opens again. Outcome None.
   */
  record ReportHeld(long orphanSequence, List<InodeId> held) implements Mutation {
    public ReportHeld {
      held = List.copyOf(held);
    }
  }

  /**
   * The leader gives a session up: as {@link CloseSession}, by {@link SessionId#SYSTEM}. From
   * feature level 17 it leaves a tombstone for {@link AdoptSession}.
   *
   * @param evicted it leaves none, and loses the one that it has; from feature level 17
   */
  record ExpireSession(SessionId expired, boolean evicted) implements Mutation {
    /** Not an eviction. */
    public ExpireSession(SessionId expired) {
      this(expired, false);
    }
  }

  /**
   * Frees the rows of deferred cuts, or else orphans no session holds, at most so many segments'
   * worth; by the leader. Outcome {@link Result.Collected}.
   */
  record CollectOrphans(int segmentsMax) implements Mutation {}

  /**
   * Stands for a {@link ReportHeld} of every session that is not stale, up to this orphan and with
   * an unchanged set. The leader sends the lowest of their positions. None.
   */
  record RaiseOrphanFloor(long orphanSequence) implements Mutation {}

  /**
   * A server says that it has deleted all its blocks queued for deletion up to this sequence; by
   * the leader on its behalf. Outcome None.
   */
  record ReclaimDone(ServerId server, long upTo) implements Mutation {}

  /**
   * flock(2), fcntl(2) F_SETLK: grants, changes or gives up a lock of the session. Outcome {@link
   * Result.None}; EAGAIN with {@link Result.LockDenied} if another's is in the way: then a record
   * lock is as it was, and a whole-file lock to be converted is lost, as on Linux. ENOLCK past a
   * limit.
   */
  record SetLock(InodeId inode, FileLock lock) implements Mutation {}

  /** Begins or ends a lock delegation. Outcome {@link Result.None}. */
  record Delegation(DelegationChange change) implements Mutation {}

  /**
   * In the log in place of a command that would have metadata grow where there is no room for it:
   * ENOSPC. The leader's to put there, so that the command has its turn and its answer.
   */
  record NoRoom() implements Mutation {}

  /**
   * In the log in place of a command that the leader cannot judge yet: EAGAIN, and the client comes
   * again with another. The leader's to put there, as {@link NoRoom}.
   */
  record NotYet() implements Mutation {}

  /** As {@link NoRoom}, in place of a change that was sent with a read-only key: EROFS. */
  record ReadOnly() implements Mutation {}

  /**
   * As {@link NoRoom}, in place of a command, or of a part of one, that its key does not permit.
   *
   * @param refused for the audit log, if {@link #takes} names it; it is never carried out
   */
  record Denied(Errno errno, @Nullable Mutation refused) implements Mutation {
    /** In place of that mutation. */
    public static Denied of(Errno errno, Mutation mutation) {
      return new Denied(errno, takes(mutation) ? mutation : null);
    }

    /** Whether this is a mutation of a session that the audit log records. */
    public static boolean takes(Mutation mutation) {
      return switch (mutation) {
        case TakeSnapshot take -> take.name() != null;
        case DeleteSnapshot _, ChangeSettings _ -> true;
        case Trash(TrashChange.Empty _), Trash(TrashChange.EmptyPart _) -> true;
        default -> false;
      };
    }
  }

  /**
   * From the next entry on the log is applied by the rules of this level. The leader's to send,
   * when every server knows them. None.
   */
  record RaiseLevel(int level) implements Mutation {}

  /** By the leader: copies of blocks were made, each row is to name who has them. */
  record PlaceBlocks(List<Placement> placements) implements Mutation {
    /** Greatest number of rows in one command. */
    public static final int BLOCKS_MAX = 256;

    public PlaceBlocks {
      placements = List.copyOf(placements);
    }
  }

  /**
   * One row of {@link PlaceBlocks}: compared, then changed.
   *
   * @param before the servers it names; others mean that it has changed since, and it is left alone
   * @param after the servers it is to name, at least one
   */
  record Placement(BlockId block, List<ServerId> before, List<ServerId> after) {
    public Placement {
      before = List.copyOf(before);
      after = List.copyOf(after);
    }
  }

  /**
   * Copies inodes out of snapshots, with attributes, xattrs and segments, sharing their blocks. A
   * directory is copied empty; the immutable and append-only flags are left out. Outcome {@link
   * Result.Advanced}: the last copy, and how many were made, since a command does bounded work.
   * Their IDs are consecutive. If the last is shorter than its source, {@link CloneRange} has to
   * continue it.
   */
  record CopyNodes(List<Node> nodes) implements Mutation {
    /** Most inodes in this command or a {@link CopyAttributes}. */
    public static final int NODES_MAX = 256;

    public CopyNodes {
      nodes = List.copyOf(nodes);
    }

    /** The entries that are added to directories which exist already. */
    List<Footprint.Entry> entries() {
      Set<InodeId> sources = new HashSet<>();
      List<Footprint.Entry> entries = new ArrayList<>();
      for (Node node : nodes) {
        // Any other directory in a snapshot has to be checked, as a server of 0.4.0 does.
        if (!SnapshotIds.isVirtual(node.directory) || !sources.contains(node.directory)) {
          entries.add(new Footprint.Entry(node.directory, node.name));
        }
        sources.add(node.source);
      }
      return entries;
    }

    /**
     * An inode in a snapshot, and the free name that its copy gets.
     *
     * @param directory from feature level 17 also the source of an earlier node, for its copy
     */
    public record Node(InodeId source, InodeId directory, FileName name) {}
  }

  /** Gives existing inodes what {@link CopyNodes} copies, except content. The same outcome. */
  record CopyAttributes(List<Pair> pairs) implements Mutation {
    public CopyAttributes {
      pairs = List.copyOf(pairs);
    }

    /** An inode in a snapshot, and a live one of the same type. */
    public record Pair(InodeId source, InodeId target) {}
  }

  /**
   * By the leader: opens a range of block IDs for {@link Repack} and closes the previous one.
   * Outcome {@link Result.Granted}.
   */
  record GrantRepack() implements Mutation {}

  /** By the leader: see {@link StorageChange}. */
  record Storage(StorageChange change) implements Mutation {}

  /**
   * By the leader: {@link Repack} for ranges of many files, inline data included. A range that has
   * changed is skipped. The result is {@link Result.Collected}, with the number of files that now
   * reference the block.
   */
  record Pack(BlockInfo block, List<PackRange> ranges) implements Mutation {
    /** Greatest number of ranges. */
    public static final int RANGES_MAX = 1024;

    public Pack {
      ranges = List.copyOf(ranges);
    }
  }

  /**
   * By the leader: points extents of a file at a new block that holds the same bytes. Changes no
   * attribute, version or time, and so needs no lease. Outcome None; ESTALE if the block's ID is
   * not above all used ones of the open {@link GrantRepack}.
   *
   * @param block durable on every server that it lists; deleted if no extent comes to reference it
   * @param sources extents as they were read, ascending and disjoint; the block is their
   *     concatenation
   */
  record Repack(InodeId inode, BlockInfo block, List<Extent> sources) implements Mutation {
    /** Extents that one command visits at most: its sources may have been split since. */
    public static final int VISITS_MAX = 4096;

    public Repack {
      sources = List.copyOf(sources);
    }
  }

  /**
   * By the leader: a data folder without a memory is to be a server, with a number of its own, in
   * place of the server with its address. Granted: the number.
   */
  record AdmitServer(UUID folder, HostPort address) implements Mutation {}

  /** By the leader: an admitted server votes, and comes into the cluster map. None. */
  record SeatServer(ServerId server) implements Mutation {}

  /**
   * Takes a snapshot of a tree as of the end of this log entry: {@link Result.Granted} with its
   * number. EEXIST if the name is in use, ENOTEMPTY if the directory has a real {@code .snapshots},
   * EMLINK beyond {@link SnapshotInfo#COUNT_MAX}, EBUSY until {@link IndexLinks} is done.
   *
   * @param name null for a temporary snapshot, which is not listed and ends with its session
   * @param unflushed the mounts whose latest changes it may lack; from feature level 16
   */
  record TakeSnapshot(InodeId directory, @Nullable FileName name, List<AwaitedMount> unflushed)
      implements Mutation {
    public TakeSnapshot {
      unflushed = List.copyOf(unflushed);
    }

    /** One that records no missing mount. */
    public TakeSnapshot(InodeId directory, @Nullable FileName name) {
      this(directory, name, List.of());
    }
  }

  /** Hides a snapshot and queues it for purging: {@link Result.Granted} with its number. ENOENT. */
  record DeleteSnapshot(InodeId directory, FileName name) implements Mutation {}

  /** By the leader: frees some of what deleted snapshots hold. {@link Result.Collected}. */
  record PurgeSnapshots() implements Mutation {}

  /** By the leader: indexes some hard links of an upgraded filesystem. {@link Result.Collected}. */
  record IndexLinks() implements Mutation {}

  /** By the leader: a change of the keys and tokens, with its own outcome. */
  record Access(AccessChange change) implements Mutation {}

  /** By the leader: a change of the cluster's servers, with its own outcome. */
  record Members(MemberChange change) implements Mutation {}

  /** By the leader: a change to replicas, or to the state of a server. None. */
  record Heal(HealingChange change) implements Mutation {}

  /** A change to the trash. None. */
  record Trash(TrashChange change) implements Mutation {}

  /** close(2): all record locks of an owner of the session on an inode are given up. None. */
  record UnlockOwner(InodeId inode, long owner) implements Mutation {}

  /**
   * Changes in the order in which they were made, each with its own outcome: {@link Result.Parts}.
   * What it touches, the session may go on changing before the servers hear of it, if it gets a
   * write lease with the outcome; so the state remembers that until it is over.
   *
   * @param flush whether its callers were told already that it is done: nobody else can have leases
   *     of what it touches. Else it is one change, which is refused and sent away like any other
   * @param over earlier commands of this kind: nothing that they touched is changed any more
   *     without a command. Each is named once
   */
  record Together(List<Part> parts, boolean flush, List<Long> over) implements Mutation {
    /** Greatest number of changes in one. */
    public static final int PARTS_MAX = 256;

    /** Greatest number of commands that one says are over. */
    public static final int OVER_MAX = 1024;

    public Together {
      parts = List.copyOf(parts);
      over = List.copyOf(over);
    }

    /**
     * One change.
     *
     * @param time when it was made: what the caller was told of its times stays
     * @param mutation one that {@link #takes} names
     */
    public record Part(Timestamp time, Mutation mutation) {}

    /** Whether a change can be part of one. */
    public static boolean takes(Mutation mutation) {
      return Footprint.of(mutation).kind().isBatchable();
    }
  }

  /** By the leader: a session takes leases, so the leaders after this one have to ask it. None. */
  record TakeLeases(SessionId session) implements Mutation {}

  /**
   * Marks an unresponsive session as stale; sent by the leader. The session keeps its locks, write
   * leases and open files, but neither orphan collection nor a new leader waits for it. Its next
   * command or {@link TakeLeases} clears the mark.
   *
   * @param clean the session has released the write leases of its commands up to this sequence
   */
  record MarkStale(SessionId session, long clean) implements Mutation {}

  /**
   * Records that a session has been unresponsive for half its timeout, and that its read leases
   * have expired, so that the next leader does not wait for both again. {@link TakeLeases} undoes
   * it.
   */
  record ExpireLeases(SessionId session) implements Mutation {}

  /**
   * Internal: the leader tracks which sessions have read what a stale session may have dirty.
   *
   * @param readers only for {@link Step#READ}; {@link SessionId#SYSTEM} is an unknown reader
   */
  record LateDelivery(LateDelivery.Step step, SessionId session, List<SessionId> readers)
      implements Mutation {
    /** The most readers in one command. */
    public static final int READERS_MAX = 1024;

    public LateDelivery {
      readers = List.copyOf(readers);
    }

    /** Without readers. */
    public LateDelivery(LateDelivery.Step step, SessionId session) {
      this(step, session, List.of());
    }

    /** What happens to the session. */
    public enum Step {
      /** As {@link TakeLeases}, for a mount that supports late delivery. */
      ENABLE,
      /** The readers get the committed state, and the stale session is fenced. */
      READ,
      /** Another session needs a write lease of the fenced session, which has to end. */
      CONFLICT,
      /** The readers have released their leases: lifts the fence, unless there was a conflict. */
      RESUME,
      /** The session has delivered its changes, so its readers are no longer tracked. */
      FINISH
    }
  }

  /** Changes how quotas treat the session that sends it, until that ends. None. */
  record SetSessionMode(SessionMode mode) implements Mutation {}

  /**
   * The first command of a process that continues another one's session. Its sequence may leave a
   * gap: commands in the gap are never applied.
   *
   * @param nonce with which the session was opened
   */
  record ResumeSession(UUID nonce) implements Mutation {}

  /**
   * Asks how far an earlier session of the same mount got, and ends it if it is still open. Outcome
   * {@link Result.Adopted}, the same each time. The first sender gets its unused inode IDs, and
   * must use those before any higher one.
   *
   * <p>ESTALE, with no effect, for another nonce or key, and after a close, an eviction, a revoked
   * key or lock delegation, a recovery of the cluster, or 24 hours.
   *
   * @param nonce with which that session was opened
   */
  record AdoptSession(SessionId ended, UUID nonce) implements Mutation {}

  /**
   * Changes that an ended session had acknowledged, applied in order until one fails. Each can be
   * refused like a synchronous change. Outcome {@link Result.Parts} of the steps that were tried.
   * It brings no write lease.
   *
   * @param steps 1 to {@link Together#PARTS_MAX}
   */
  record Redo(List<Redo.Step> steps) implements Mutation {
    /** As the version of a listed inode: it only has to exist. */
    public static final long ANY_VERSION = -1;

    /** The most inodes that one step lists. */
    public static final int UNCHANGED_MAX = 4;

    public Redo {
      steps = List.copyOf(steps);
    }

    /** Whether a change can be a step. */
    public static boolean takes(Mutation mutation) {
      return mutation instanceof Allocate || Together.takes(mutation);
    }

    /**
     * One change. A {@link MakeNode} needs a free name even if it is not exclusive.
     *
     * @param time as of a {@link Together.Part}, but raised so that no ctime goes back
     * @param mutation one that {@link Redo#takes} names
     * @param unchanged ESTALE unless these have these versions, and include the target of every
     *     directory entry that the change removes, moves or replaces
     */
    public record Step(Timestamp time, Mutation mutation, List<InodeVersion> unchanged) {
      public Step {
        unchanged = List.copyOf(unchanged);
      }

      /** The IDs of {@link #unchanged}. */
      public List<InodeId> listed() {
        return unchanged.stream().map(InodeVersion::inode).toList();
      }
    }
  }

  /** Starts to count usage, or does the next bounded part of it: {@link Result.Collected}. */
  record CountUsage() implements Mutation {}

  /**
   * Stores how far a walk is, for the next leader. None.
   *
   * @param state the position of the pass, or its result if it is complete; opaque to the rules
   */
  record SaveWalk(Walk walk, boolean complete, ByteString state) implements Mutation {}

  /** Enters the next rows from before feature level 16 in the index of references. None. */
  record IndexReferences() implements Mutation {}

  /**
   * As the only part of a {@link Together}: touches those that are unchanged, and no more. None.
   */
  record Claim(List<InodeVersion> inodes) implements Mutation {
    /** Greatest number of inodes in one. */
    public static final int INODES_MAX = 1024;
  }

  /**
   * Resolves blocks of the deduplication queue, in order. Entries that are stale or unsafe are
   * skipped, and their blocks stay queued.
   */
  record MergeBlocks(List<BlockMerge> merges) implements Mutation {
    /** Entries of one command. */
    public static final int MERGES_MAX = 256;

    public MergeBlocks {
      merges = List.copyOf(merges);
    }
  }

  /**
   * Sets these keys, or removes those given as {@link Setting#INHERIT}. EINVAL, ESTALE, ENOTDIR.
   */
  record ChangeSettings(SettingsOwner owner, Map<Setting, Long> values) implements Mutation {
    public ChangeSettings {
      values = Collections.unmodifiableMap(new TreeMap<>(values));
    }
  }
}
