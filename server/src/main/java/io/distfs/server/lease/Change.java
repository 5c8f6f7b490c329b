package io.distfs.server.lease;

import io.distfs.shared.fs.FileName;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.message.Mutation;
import java.util.ArrayList;
import java.util.List;

/**
 * What a mutation touches: the inodes that it names, and the names that it gives or takes. Times of
 * access, locks and what sessions hold open are nobody's to believe, and no part of it. Immutable.
 *
 * @param inodes named in the mutation itself
 * @param names that lead elsewhere afterwards, or may
 * @param losing those among them whose inode loses a name
 * @param isFlush whether its callers were told already that it is done: it waits for nobody
 */
public record Change(List<InodeId> inodes, List<Name> names, List<Name> losing, boolean isFlush) {
  /** Nothing that anybody believes. */
  static final Change NONE = new Change(List.of(), List.of(), List.of());

  Change(List<InodeId> inodes, List<Name> names, List<Name> losing) {
    this(inodes, names, losing, false);
  }

  public Change {
    inodes = List.copyOf(inodes);
    names = List.copyOf(names);
    losing = List.copyOf(losing);
  }

  /** A name in a directory. */
  public record Name(InodeId directory, FileName name) {}

  /** What this mutation touches. */
  public static Change of(Mutation mutation) {
    return switch (mutation) {
      case Mutation.MakeNode make ->
          new Change(
              List.of(make.parent()), List.of(new Name(make.parent(), make.name())), List.of());
      case Mutation.Link link ->
          new Change(
              List.of(link.inode(), link.newParent()),
              List.of(new Name(link.newParent(), link.newName())),
              List.of());
      case Mutation.Unlink unlink -> removing(new Name(unlink.parent(), unlink.name()));
      case Mutation.RemoveDirectory remove -> removing(new Name(remove.parent(), remove.name()));
      case Mutation.Rename rename ->
          renaming(
              new Name(rename.parent(), rename.name()),
              new Name(rename.newParent(), rename.newName()));
      case Mutation.RenameWithWhiteout rename ->
          renaming(
              new Name(rename.parent(), rename.name()),
              new Name(rename.newParent(), rename.newName()));
      case Mutation.SetAttributes set -> of(set.inode());
      case Mutation.SetFlags set -> of(set.inode());
      case Mutation.DropPrivileges drop -> of(drop.inode());
      case Mutation.SetXattr set -> of(set.inode());
      case Mutation.RemoveXattr remove -> of(remove.inode());
      case Mutation.WriteData write -> of(write.inode());
      case Mutation.AppendData append -> of(append.inode());
      case Mutation.RelocateData relocate -> of(relocate.inode());
      case Mutation.PunchHole punch -> of(punch.inode());
      case Mutation.Allocate allocate -> of(allocate.inode());
      case Mutation.CloneRange clone -> of(clone.target());
      case Mutation.Together together -> of(together);
      case Mutation.MakeUnnamed _, // nobody knows the inode yet
          Mutation.NoteReads _,
          Mutation.OpenSession _,
          Mutation.CloseSession _,
          Mutation.GrantInodes _,
          Mutation.GrantBlocks _,
          Mutation.ReportHeld _,
          Mutation.ExpireSession _,
          Mutation.CollectOrphans _,
          Mutation.ReclaimDone _,
          Mutation.SetLock _,
          Mutation.UnlockOwner _,
          Mutation.NoRoom _,
          Mutation.NotYet _,
          Mutation.RaiseLevel _,
          Mutation.PlaceBlocks _,
          Mutation.AdmitServer _,
          Mutation.SeatServer _,
          Mutation.Access _,
          Mutation.Members _,
          Mutation.TakeLeases _,
          Mutation.Claim _ -> // brings what is free, and takes nothing from anybody
          NONE;
    };
  }

  /** What a flush touches is known to be its session's, but for the inodes that it makes. */
  private static Change of(Mutation.Together together) {
    if (!together.flush()) {
      return together.parts().isEmpty() ? NONE : of(together.parts().getFirst().mutation());
    }
    List<InodeId> born = new ArrayList<>();
    for (Mutation.Together.Part part : together.parts()) {
      if (part.mutation() instanceof Mutation.MakeNode make) {
        born.add(make.inode());
      }
    }
    return new Change(born, List.of(), List.of(), true);
  }

  private static Change of(InodeId inode) {
    return new Change(List.of(inode), List.of(), List.of());
  }

  private static Change removing(Name name) {
    return new Change(List.of(name.directory()), List.of(name), List.of(name));
  }

  private static Change renaming(Name from, Name to) {
    List<InodeId> directories =
        from.directory().equals(to.directory())
            ? List.of(from.directory())
            : List.of(from.directory(), to.directory());
    List<Name> names = from.equals(to) ? List.of(from) : List.of(from, to);
    return new Change(directories, names, names);
  }

  /** Whether nothing is touched that anybody believes. */
  public boolean isNothing() {
    return inodes.isEmpty() && !isFlush;
  }
}
