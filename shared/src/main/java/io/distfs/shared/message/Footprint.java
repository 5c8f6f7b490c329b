package io.distfs.shared.message;

import io.distfs.shared.fs.FileName;
import io.distfs.shared.fs.InlineSegment;
import io.distfs.shared.fs.Segment;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.id.SnapshotIds;
import io.distfs.shared.key.Token;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * What a mutation may change, what it costs, and its {@link MutationKind}. Leases, client caches,
 * admission and batching all read this one description. Atimes, locks and session state are not
 * cached under leases and so are not listed. Immutable.
 *
 * @param inodes existing inodes whose attributes or xattrs may change, parent directories included.
 *     The targets of {@code removed} change too, but only the state says which inodes they are
 * @param contents those of {@code inodes} whose content may change
 * @param entries directory entries that may be added, replaced or removed
 * @param removed those of {@code entries} whose present target may lose that name
 * @param created inodes that may be created
 */
public record Footprint(
    MutationKind kind,
    List<InodeId> inodes,
    List<InodeId> contents,
    List<Entry> entries,
    List<Entry> removed,
    List<InodeId> created,
    Cost cost) {
  public Footprint {
    inodes = List.copyOf(inodes);
    contents = List.copyOf(contents);
    entries = List.copyOf(entries);
    removed = List.copyOf(removed);
    created = List.copyOf(created);
  }

  /** A name in a directory. */
  public record Entry(InodeId directory, FileName name) {
    // A record's own equals and hashCode use method handles, which are slow until fully compiled.
    @Override
    public boolean equals(Object other) {
      return other instanceof Entry that
          && that.directory.equals(directory)
          && that.name.equals(name);
    }

    @Override
    public int hashCode() {
      return 31 * directory.hashCode() + name.hashCode();
    }
  }

  /**
   * The resources that a mutation needs.
   *
   * @param grows whether it adds metadata, and so is refused when the metadata disk is nearly full
   * @param cuts the most extents it can split or replace, which bounds the memory that applying a
   *     log entry takes. Truncations are counted by the state machine instead
   * @param payloadBytes approximate size of the file data, extents or value that it carries
   */
  public record Cost(boolean grows, int cuts, int payloadBytes) {
    /** The state machine refuses a command that cuts more extents than this. */
    public static final int CUTS_MAX = 16_384;

    private static final Cost NONE = new Cost(false, 0, 0);

    /** An encoded segment with the block that it may reference. */
    private static final int SEGMENT_BYTES = 64;

    /** As many extents take about as much memory as 64 KiB of inline data or xattr value. */
    private static final int HISTORY_CUTS = 512;

    /** Under a snapshot even a one-byte change copies the whole old value to the history. */
    private Cost withHistory() {
      return cuts >= HISTORY_CUTS ? this : new Cost(grows, HISTORY_CUTS, payloadBytes);
    }

    private static Cost adding(int payloadBytes) {
      return new Cost(true, 0, payloadBytes);
    }

    /** In the worst case every byte of the range is an extent of its own. */
    private static Cost ofRange(boolean grows, long bytes) {
      return new Cost(grows, Math.clamp(bytes, 0, CUTS_MAX), 0);
    }

    private static Cost ofOverwrite(boolean grows, List<Segment> segments) {
      long bytes = 0;
      for (Segment segment : segments) {
        bytes += segment.length();
      }
      return new Cost(grows, Math.clamp(bytes, 0, CUTS_MAX), payload(segments));
    }

    private static int payload(List<Segment> segments) {
      int bytes = 0;
      for (Segment segment : segments) {
        bytes += SEGMENT_BYTES + (segment instanceof InlineSegment ? segment.length() : 0);
      }
      return bytes;
    }
  }

  /** Describes a mutation. No switch here has a default: an undescribed one must not compile. */
  public static Footprint of(Mutation mutation) {
    return switch (mutation) {
      case Mutation.MakeNode make ->
          adding(new Entry(make.parent(), make.name()), List.of(make.parent()))
              .creating(make.inode(), make.target().length());
      case Mutation.MakeUnnamed make ->
          noInodes(MutationKind.CREATE_UNNAMED).creating(make.inode(), 0);
      case Mutation.Link link ->
          adding(
              new Entry(link.newParent(), link.newName()), List.of(link.inode(), link.newParent()));
      case Mutation.Unlink unlink -> removing(new Entry(unlink.parent(), unlink.name()));
      case Mutation.RemoveDirectory remove -> removing(new Entry(remove.parent(), remove.name()));
      case Mutation.Rename move ->
          renaming(
              MutationKind.RENAME,
              new Entry(move.parent(), move.name()),
              new Entry(move.newParent(), move.newName()));
      case Mutation.RenameWithWhiteout move ->
          renaming(
                  MutationKind.WHITEOUT,
                  new Entry(move.parent(), move.name()),
                  new Entry(move.newParent(), move.newName()))
              .creating(move.whiteout(), 0);
      case Mutation.SetAttributes set ->
          set.change().size() == null
              ? attributes(MutationKind.SET_ATTRIBUTES, set.inode(), Cost.NONE)
              : content(MutationKind.SET_ATTRIBUTES, set.inode(), Cost.NONE);
      case Mutation.SetFlags set -> attributes(MutationKind.SET_PROPERTY, set.inode(), Cost.NONE);
      case Mutation.DropPrivileges drop ->
          attributes(MutationKind.SET_PROPERTY, drop.inode(), Cost.NONE);
      case Mutation.SetXattr set ->
          attributes(
              MutationKind.SET_PROPERTY,
              set.inode(),
              Cost.adding(set.value().length()).withHistory());
      case Mutation.RemoveXattr remove ->
          attributes(MutationKind.SET_PROPERTY, remove.inode(), Cost.NONE.withHistory());
      case Mutation.NoteReads _ -> noInodes(MutationKind.SET_PROPERTY);
      case Mutation.WriteData write ->
          content(MutationKind.WRITE, write.inode(), Cost.ofOverwrite(true, write.segments()));
      case Mutation.AppendData append ->
          content(MutationKind.WRITE, append.inode(), Cost.adding(Cost.payload(append.segments())));
      case Mutation.RelocateData move ->
          content(MutationKind.RELOCATE, move.inode(), Cost.ofOverwrite(false, move.segments()));
      case Mutation.PunchHole punch ->
          content(MutationKind.EDIT_RANGE, punch.inode(), Cost.ofRange(false, punch.length()));
      case Mutation.CloneRange clone ->
          content(MutationKind.EDIT_RANGE, clone.target(), Cost.ofRange(true, clone.length()));
      case Mutation.Allocate allocate -> {
        boolean reserves = (allocate.mode() & Mutation.Allocate.PUNCH_HOLE) == 0;
        yield content(
            MutationKind.ALLOCATE, allocate.inode(), Cost.ofRange(reserves, allocate.length()));
      }
      case Mutation.Together together ->
          union(
              together.flush() ? MutationKind.FLUSH : MutationKind.LEASING,
              together.parts().stream().map(part -> of(part.mutation())).toList());
      case Mutation.Redo redo ->
          union(MutationKind.REDO, redo.steps().stream().map(Footprint::ofStep).toList());
      case Mutation.Claim _ -> noInodes(MutationKind.CLAIM); // takes only leases that are free
      case Mutation.ChangeSettings _ -> noInodes(MutationKind.SETTINGS);
      case Mutation.SetLock _ -> noInodes(MutationKind.LOCK);
      case Mutation.Delegation delegation -> noInodes(kindOf(delegation.change()));
      case Mutation.OpenSession _ -> noInodes(MutationKind.OPEN_SESSION);
      case Mutation.OpenBoundSession _ -> noInodes(MutationKind.BIND_SESSION);
      case Mutation.CloseSession _, Mutation.UnlockOwner _ -> noInodes(MutationKind.UPDATE_SESSION);
      case Mutation.GrantInodes _ -> noInodes(MutationKind.GRANT_INODES);
      case Mutation.GrantBlocks _ -> noInodes(MutationKind.GRANT_BLOCKS);
      case Mutation.ReportHeld _ -> noInodes(MutationKind.REPORT_HELD);
      case Mutation.NoRoom _, Mutation.NotYet _ -> noInodes(MutationKind.REFUSAL);
      case Mutation.ReadOnly _ -> noInodes(MutationKind.READ_ONLY_REFUSAL);
      case Mutation.Denied _ -> noInodes(MutationKind.DENIAL);
      case Mutation.AdoptSession _ -> noInodes(MutationKind.ADOPT_SESSION);
      case Mutation.ExpireSession expire when expire.evicted() -> noInodes(MutationKind.EVICTION);
      case Mutation.ExpireSession _,
          Mutation.CollectOrphans _,
          Mutation.ReclaimDone _,
          Mutation.RaiseLevel _ ->
          noInodes(MutationKind.MAINTENANCE);
      case Mutation.Trash trash -> ofTrash(trash.change());
      case Mutation.Heal(HealingChange.MoveUploads _) -> noInodes(MutationKind.MOVE_UPLOADS);
      case Mutation.Heal _ -> noInodes(MutationKind.HEALING);
      case Mutation.Pack pack -> packing(pack);
      case Mutation.Storage _ -> noInodes(MutationKind.STORAGE);
      case Mutation.GrantRepack _ -> noInodes(MutationKind.REPACK);
      case Mutation.Repack _ ->
          noInodes(MutationKind.REPACK, Cost.ofRange(false, Mutation.Repack.VISITS_MAX));
      case Mutation.TakeSnapshot take -> snapshots(take.directory(), List.of(), Cost.adding(0));
      case Mutation.DeleteSnapshot(InodeId directory, FileName name) ->
          snapshots(directory, List.of(new Entry(SnapshotIds.listOf(directory), name)), Cost.NONE);
      case Mutation.PurgeSnapshots _, Mutation.IndexLinks _ ->
          noInodes(MutationKind.SNAPSHOT_UPKEEP);
      case Mutation.CopyNodes copy ->
          copying(copy.entries().stream().map(Entry::directory), copy.entries());
      case Mutation.CopyAttributes copy ->
          copying(copy.pairs().stream().map(Mutation.CopyAttributes.Pair::target), List.of());
      case Mutation.PlaceBlocks _ -> noInodes(MutationKind.PLACE_BLOCKS);
      case Mutation.MergeBlocks _ -> noInodes(MutationKind.DEDUP);
      case Mutation.AdmitServer _, Mutation.SeatServer _ -> noInodes(MutationKind.ADMISSION);
      case Mutation.Access access -> noInodes(kindOf(access.change()));
      case Mutation.Members members -> noInodes(kindOf(members.change()));
      case Mutation.TakeLeases _ -> noInodes(MutationKind.TAKE_LEASES);
      case Mutation.RaiseOrphanFloor _ -> noInodes(MutationKind.ORPHAN_FLOOR);
      case Mutation.ExpireLeases _ -> noInodes(MutationKind.EXPIRE_LEASES);
      case Mutation.LateDelivery _ -> noInodes(MutationKind.LATE_DELIVERY);
      case Mutation.MarkStale _ -> noInodes(MutationKind.MARK_STALE);
      case Mutation.ResumeSession _ -> noInodes(MutationKind.RESUME_SESSION);
      case Mutation.SetSessionMode(SessionMode mode) ->
          noInodes(
              mode == SessionMode.ON_CREDIT
                  ? MutationKind.QUOTA_CREDIT
                  : MutationKind.SESSION_MODE);
      case Mutation.SaveWalk _, Mutation.IndexReferences _ -> noInodes(MutationKind.WALK);
      case Mutation.CountUsage _ -> noInodes(MutationKind.COUNT_USAGE);
    };
  }

  /** Mounts cache and predict a live file's inline bytes. Extents and snapshots need no recall. */
  private static Footprint packing(Mutation.Pack pack) {
    List<InodeId> files =
        pack.ranges().stream()
            .filter(PackRange.Inline.class::isInstance)
            .map(PackRange::inode)
            .filter(inode -> !SnapshotIds.isVirtual(inode))
            .distinct()
            .toList();
    return new Footprint(
        MutationKind.PACK,
        files,
        files,
        List.of(),
        List.of(),
        List.of(),
        Cost.ofRange(false, Mutation.Repack.VISITS_MAX));
  }

  private static Footprint ofTrash(TrashChange change) {
    return switch (change) {
      // Its new names are chosen at the commit, and were free: the directories' leases cover them.
      case TrashChange.Move move ->
          inTrash(
              Stream.concat(move.removed().stream(), move.directories().stream()).toList(),
              List.of());
      case TrashChange.Purge purge ->
          inTrash(
              purge.directories(),
              purge.items().stream()
                  .map(item -> new Entry(item.directory(), item.name()))
                  .toList());
      case TrashChange.Arrive arrive ->
          new Footprint(
              MutationKind.TRASH_ARRIVAL,
              arrive.inodes(),
              List.of(),
              arrive.names(),
              arrive.names(),
              List.of(),
              Cost.NONE);
      case TrashChange.EmptyPart _ -> noInodes(MutationKind.EMPTY_TRASH_PART);
      case TrashChange.Empty _ -> noInodes(MutationKind.EMPTY_TRASH);
      case TrashChange.Emptied _ -> noInodes(MutationKind.TRASH);
    };
  }

  private static Footprint inTrash(List<InodeId> inodes, List<Entry> removed) {
    return new Footprint(
        MutationKind.TRASH, inodes, List.of(), removed, removed, List.of(), Cost.NONE);
  }

  private static MutationKind kindOf(DelegationChange change) {
    return switch (change) {
      case DelegationChange.Acquire _, DelegationChange.Return _ -> MutationKind.DELEGATION;
      case DelegationChange.Revoke _ -> MutationKind.REVOCATION;
      case DelegationChange.Surrender _ -> MutationKind.SURRENDER;
    };
  }

  private static MutationKind kindOf(AccessChange change) {
    return switch (change) {
      case AccessChange.MakeToken make when make.role() == Token.Role.READ_ONLY_MOUNT ->
          MutationKind.READ_ONLY_TOKEN;
      case AccessChange.MakeToken _,
          AccessChange.RevokeToken _,
          AccessChange.Enroll _,
          AccessChange.AddServer _,
          AccessChange.AddMount _,
          AccessChange.RemoveKey _ ->
          MutationKind.ACCESS;
      case AccessChange.SponsorMount _ -> MutationKind.SPONSOR_KEY;
      case AccessChange.MakeScopedToken _ -> MutationKind.SCOPED_TOKEN;
    };
  }

  private static MutationKind kindOf(MemberChange change) {
    return switch (change) {
      case MemberChange.Join _,
          MemberChange.Pair _,
          MemberChange.SetCopies _,
          MemberChange.Move _,
          MemberChange.Remove _,
          MemberChange.NoteLogs _,
          MemberChange.KeepSessions _ ->
          MutationKind.MEMBERSHIP;
    };
  }

  /** Whether this is a write-behind batch, which never waits for other sessions. */
  public boolean isFlush() {
    return kind == MutationKind.FLUSH;
  }

  /** Whether the leader must track the mutation in its lease table. */
  public boolean affectsLeases() {
    return !inodes.isEmpty() || isFlush();
  }

  /**
   * The part that the sender's write leases do not already cover. Of a flush that is only the new
   * inodes, which the result lists as {@link #inodes}.
   */
  public Footprint unleased() {
    return isFlush()
        ? new Footprint(kind, created, List.of(), List.of(), List.of(), created, cost)
        : this;
  }

  private static Footprint noInodes(MutationKind kind) {
    return noInodes(kind, Cost.NONE);
  }

  private static Footprint noInodes(MutationKind kind, Cost cost) {
    return new Footprint(kind, List.of(), List.of(), List.of(), List.of(), List.of(), cost);
  }

  private static Footprint attributes(MutationKind kind, InodeId inode, Cost cost) {
    return new Footprint(kind, List.of(inode), List.of(), List.of(), List.of(), List.of(), cost);
  }

  private static Footprint content(MutationKind kind, InodeId inode, Cost cost) {
    List<InodeId> file = List.of(inode);
    return new Footprint(kind, file, file, List.of(), List.of(), List.of(), cost.withHistory());
  }

  private static Footprint adding(Entry entry, List<InodeId> inodes) {
    return new Footprint(
        MutationKind.CREATE,
        inodes,
        List.of(),
        List.of(entry),
        List.of(),
        List.of(),
        Cost.adding(0));
  }

  private static Footprint removing(Entry entry) {
    List<Entry> entries = List.of(entry);
    return new Footprint(
        MutationKind.REMOVE,
        List.of(entry.directory()),
        List.of(),
        entries,
        entries,
        List.of(),
        Cost.NONE);
  }

  private static Footprint renaming(MutationKind kind, Entry from, Entry to) {
    List<InodeId> directories = distinct(from.directory(), to.directory());
    List<Entry> entries = distinct(from, to);
    return new Footprint(kind, directories, List.of(), entries, entries, List.of(), Cost.NONE);
  }

  /**
   * Whether {@code .snapshots} exists, and so whether rmdir works, is cached with the directory.
   */
  private static Footprint snapshots(InodeId directory, List<Entry> removed, Cost cost) {
    List<InodeId> inodes = List.of(directory, SnapshotIds.listOf(directory));
    return new Footprint(
        MutationKind.SNAPSHOT, inodes, List.of(), removed, removed, List.of(), cost);
  }

  /** The state machine numbers the new inodes, and no lease can exist on them before. */
  private static Footprint copying(Stream<InodeId> inodes, List<Entry> entries) {
    return new Footprint(
        MutationKind.COPY,
        inodes.distinct().toList(),
        List.of(),
        entries,
        List.of(),
        List.of(),
        Cost.ofRange(true, Cost.CUTS_MAX));
  }

  private Footprint creating(InodeId inode, int payloadBytes) {
    return new Footprint(
        kind, inodes, contents, entries, removed, List.of(inode), Cost.adding(payloadBytes));
  }

  /** A version proves nothing while another session may have the inode dirty. */
  private static Footprint ofStep(Mutation.Redo.Step step) {
    Footprint own = of(step.mutation());
    List<InodeId> inodes =
        Stream.concat(own.inodes.stream(), step.listed().stream()).distinct().toList();
    return new Footprint(
        own.kind, inodes, own.contents, own.entries, own.removed, own.created, own.cost);
  }

  private static Footprint union(MutationKind kind, List<Footprint> parts) {
    boolean grows = false;
    int cuts = 0;
    int payloadBytes = 0;
    for (Footprint footprint : parts) {
      grows |= footprint.cost.grows;
      cuts += footprint.cost.cuts;
      payloadBytes += footprint.cost.payloadBytes;
    }
    return new Footprint(
        kind,
        concatenate(parts, Footprint::inodes),
        concatenate(parts, Footprint::contents),
        concatenate(parts, Footprint::entries),
        concatenate(parts, Footprint::removed),
        concatenate(parts, Footprint::created),
        // A flush is acknowledged already, so it must not be refused for lack of space.
        new Cost(grows && kind != MutationKind.FLUSH, cuts, payloadBytes));
  }

  private static <T> List<T> concatenate(
      List<Footprint> parts, Function<Footprint, List<T>> field) {
    List<T> all = new ArrayList<>();
    for (Footprint part : parts) {
      all.addAll(field.apply(part));
    }
    return all;
  }

  private static <T> List<T> distinct(T first, T second) {
    return first.equals(second) ? List.of(first) : List.of(first, second);
  }
}
