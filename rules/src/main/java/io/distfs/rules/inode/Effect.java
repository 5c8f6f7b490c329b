package io.distfs.rules.inode;

import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.fs.Attributes;
import io.distfs.shared.fs.ByteString;
import io.distfs.shared.fs.FileType;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.message.Footprint;
import io.distfs.shared.message.Footprint.Entry;
import io.distfs.shared.message.Mutation;
import io.distfs.shared.message.Result;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * What a mutation does to a client's metadata cache: predicted by {@link Prediction}, or derived
 * from the server's result. Immutable.
 *
 * @param updates in the order in which to apply them, since lookups run concurrently
 */
public record Effect(List<Update> updates) {
  public Effect {
    updates = List.copyOf(updates);
  }

  /** One step of an effect. */
  public sealed interface Update {}

  /**
   * A new inode. Precedes its entry, through which other threads could start to fill it.
   *
   * @param xattrs all that it has; null if unknown
   */
  public record Created(
      InodeId parent, Attributes inode, @Nullable Map<ByteString, ByteString> xattrs)
      implements Update {}

  /** An entry is added or replaced, and its target has these attributes. */
  public record EntryAdded(Entry entry, Attributes target) implements Update {}

  /** An entry no longer exists. */
  public record EntryRemoved(Entry entry) implements Update {}

  /** An inode has new attributes. */
  public record InodeChanged(Attributes inode) implements Update {}

  /** An inode has lost a link. */
  public record Unlinked(Attributes inode) implements Update {}

  /** A directory has new attributes because of the entry updates before this one. */
  public record ParentChanged(Attributes directory) implements Update {}

  /**
   * The xattrs of an inode may have changed.
   *
   * @param xattrs all that it has now; null if unknown
   */
  public record XattrsChanged(InodeId inode, @Nullable Map<ByteString, ByteString> xattrs)
      implements Update {}

  /** An entry may have changed in an unknown way. */
  public record EntryStale(Entry entry) implements Update {}

  /** The attributes of an inode may have changed in an unknown way. */
  public record InodeStale(InodeId inode) implements Update {}

  static Effect of(Update... updates) {
    return new Effect(List.of(updates));
  }

  /** The new attributes that it contains; those of the mutation's subject come first. */
  public List<Attributes> attributes() {
    List<Attributes> all = new ArrayList<>(updates.size());
    for (Update update : updates) {
      switch (update) {
        case EntryAdded added -> all.add(added.target());
        case InodeChanged changed -> all.add(changed.inode());
        case Unlinked unlinked -> all.add(unlinked.inode());
        case ParentChanged changed -> all.add(changed.directory());
        case Created _, EntryRemoved _, XattrsChanged _, EntryStale _, InodeStale _ -> {}
      }
    }
    return all;
  }

  /** The new attributes of the inode that was created, linked or changed. EPROTO if unknown. */
  public Attributes subject() {
    List<Attributes> all = attributes();
    if (all.isEmpty()) {
      throw new FsException(Errno.EPROTO, "the server's result has no attributes: " + updates);
    }
    return all.getFirst();
  }

  /** Whether a named inode was created; a create without O_EXCL may find one instead. */
  public boolean creates() {
    return !updates.isEmpty() && updates.getFirst() instanceof Created;
  }

  /** Invalidates everything that a mutation may have changed. */
  private static Effect unknown(Footprint footprint) {
    List<Update> updates = new ArrayList<>();
    footprint.entries().forEach(entry -> updates.add(new EntryStale(entry)));
    for (InodeId inode : footprint.inodes()) {
      updates.add(new XattrsChanged(inode, null));
      updates.add(new InodeStale(inode));
    }
    return new Effect(updates);
  }

  /** The effect of a committed mutation. A result without attributes invalidates the footprint. */
  public static Effect committed(Mutation mutation, Result result) {
    Footprint footprint = Footprint.of(mutation);
    return switch (result) {
      case Result.Node node -> linked(footprint, node);
      case Result.Removed removed ->
          removed(footprint.removed().getFirst(), removed.removed(), removed.parent());
      case Result.Renamed renamed -> renamed(mutation, footprint, renamed);
      case Result.Changed(Attributes inode) ->
          of(new XattrsChanged(inode.inode(), null), new InodeChanged(inode));
      default -> unknown(footprint);
    };
  }

  static Effect removed(Entry entry, Attributes target, Attributes parent) {
    return of(new EntryRemoved(entry), new Unlinked(target), new ParentChanged(parent));
  }

  private static Effect linked(Footprint footprint, Result.Node node) {
    if (footprint.entries().isEmpty()) { // O_TMPFILE
      return of(new InodeChanged(node.attributes()));
    }
    Entry entry = footprint.entries().getFirst();
    Update added = new EntryAdded(entry, node.attributes());
    Update parent = new ParentChanged(node.parent());
    return node.created() && !footprint.created().isEmpty()
        ? of(new Created(entry.directory(), node.attributes(), null), added, parent)
        : of(added, parent);
  }

  private static Effect renamed(Mutation mutation, Footprint footprint, Result.Renamed renamed) {
    Entry from = footprint.entries().getFirst();
    Attributes moved = renamed.moved();
    Attributes replaced = renamed.replaced();
    boolean exchanges =
        mutation instanceof Mutation.Rename rename
            && (rename.flags() & Mutation.Rename.EXCHANGE) != 0;
    // Between two links to one inode rename(2) does nothing, and the result does not show that.
    boolean mayBeNoOp = replaced == null && moved.type() != FileType.DIRECTORY && moved.nlink() > 1;
    boolean leavesWhiteout = !footprint.created().isEmpty();
    List<Update> updates = new ArrayList<>();
    if (exchanges && replaced != null) {
      updates.add(new EntryAdded(from, replaced));
    } else {
      updates.add(mayBeNoOp || leavesWhiteout ? new EntryStale(from) : new EntryRemoved(from));
    }
    updates.add(new EntryAdded(footprint.entries().getLast(), moved));
    footprint.inodes().forEach(parent -> updates.add(new InodeStale(parent)));
    if (!exchanges && replaced != null) {
      updates.add(new Unlinked(replaced));
    }
    return new Effect(updates);
  }
}
