package io.distfs.rules.inode;

import io.distfs.shared.fs.AccessListNames;
import io.distfs.shared.fs.AttributeChange;
import io.distfs.shared.fs.Attributes;
import io.distfs.shared.fs.ByteString;
import io.distfs.shared.fs.Credentials;
import io.distfs.shared.fs.FileName;
import io.distfs.shared.fs.FileType;
import io.distfs.shared.fs.Timestamp;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.message.Footprint.Entry;
import io.distfs.shared.message.Mutation;
import io.distfs.shared.wire.WireLimits;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Predicts the effect of a mutation from cached metadata, so that a client can write it behind. It
 * predicts only what the state machine is certain to accept; null means "send it synchronously",
 * which is always correct. Changes nothing. The caller keeps the write leases stable meanwhile.
 */
public final class Prediction {
  private final CacheView cache;
  private final Leases leases;

  /** What the client's write leases allow. */
  public interface Leases {
    /** Whether only this client can change the inode, and no synchronous change is in flight. */
    boolean mayChange(InodeId inode);

    /** As {@link #mayChange}, and no other mount's kernel still caches an entry for the inode. */
    boolean mayUnlink(InodeId inode);
  }

  /**
   * A certain outcome.
   *
   * @param mutation what to queue: the one requested, or an equivalent that can be batched
   * @param effect empty if the mutation changes nothing and need not be sent
   */
  public record Predicted(Mutation mutation, Effect effect) {}

  public Prediction(CacheView cache, Leases leases) {
    this.cache = cache;
    this.leases = leases;
  }

  /** Predicts a mutation that creates no inode. */
  public @Nullable Predicted ofChange(Mutation mutation, Timestamp now) {
    return switch (mutation) {
      case Mutation.Link link -> link(link, now);
      case Mutation.Unlink unlink ->
          remove(unlink, new Entry(unlink.parent(), unlink.name()), unlink.credentials(), now);
      case Mutation.RemoveDirectory rmdir ->
          remove(rmdir, new Entry(rmdir.parent(), rmdir.name()), rmdir.credentials(), now);
      case Mutation.Rename rename -> rename(rename, now);
      case Mutation.SetAttributes set -> setAttributes(set, now);
      case Mutation.SetXattr set -> setModeByAcl(set.inode(), set, now);
      case Mutation.RemoveXattr remove -> setModeByAcl(remove.inode(), remove, now);
      default -> null;
    };
  }

  /**
   * Predicts a mutation that creates an inode, as a function of the inode's id: ids must ascend in
   * the log, so one is assigned only as the mutation is queued. The mutation's own id is ignored.
   */
  public @Nullable Function<InodeId, Effect> ofCreation(Mutation mutation, Timestamp now) {
    if (!(mutation instanceof Mutation.MakeNode make) || !isOrdinary(make)) {
      return null;
    }
    Attributes parent = withFreeName(make.parent(), make.name());
    if (parent == null) {
      return null;
    }
    boolean inherits = !parent.bare() && !cache.lacksXattr(make.parent(), AccessListNames.DEFAULT);
    ByteString acl =
        inherits ? cache.xattr(make.parent(), AccessListNames.DEFAULT) : ByteString.EMPTY;
    if (acl == null) {
      return null;
    }
    AccessList parentDefault = AccessList.parse(acl);
    return inode -> NewNode.created(make, inode, parent, parentDefault, time(now, parent));
  }

  /** A well-formed file, directory or symlink; special files are left to the server. */
  private static boolean isOrdinary(Mutation.MakeNode make) {
    int type = make.mode() & FileType.MASK;
    int targetBytes = make.target().length();
    return targetBytes == 0
        ? type == FileType.REGULAR.modeBits() || type == FileType.DIRECTORY.modeBits()
        : type == FileType.SYMLINK.modeBits() && targetBytes <= WireLimits.TARGET_BYTES_MAX;
  }

  private @Nullable Predicted link(Mutation.Link link, Timestamp now) {
    Attributes parent = withFreeName(link.newParent(), link.newName());
    Attributes file = changeable(link.inode());
    if (parent == null || file == null || !TakenName.isLinkable(file)) {
      return null;
    }
    Timestamp time = time(now, parent, file);
    Entry entry = new Entry(link.newParent(), link.newName());
    return new Predicted(
        link,
        Effect.of(
            new Effect.EntryAdded(entry, TakenName.linked(file, time)),
            new Effect.ParentChanged(TakenName.directory(parent, 0, time))));
  }

  private @Nullable Predicted setAttributes(Mutation.SetAttributes set, Timestamp now) {
    InodeId inode = set.inode();
    AttributeChange change = set.change();
    Attributes before = changeable(inode);
    if (before == null || !NewAttributes.areCertain(before, change, set.credentials())) {
      return null;
    }
    boolean dropsCapability =
        (change.uid() != null || change.gid() != null) && !isDirectory(before);
    if (dropsCapability && !cache.lacksXattr(inode, CacheView.CAPABILITY)) {
      return null;
    }
    Attributes after = NewAttributes.after(before, change, time(now, before));
    Effect.Update changed = new Effect.InodeChanged(after);
    return new Predicted(
        set,
        change.mode() == null || cache.lacksXattr(inode, AccessListNames.ACCESS)
            ? Effect.of(changed)
            : Effect.of(new Effect.XattrsChanged(inode, xattrsAfterChmod(after)), changed));
  }

  private @Nullable Map<ByteString, ByteString> xattrsAfterChmod(Attributes after) {
    Map<ByteString, ByteString> before = cache.allXattrs(after.inode());
    if (before == null) {
      return null;
    }
    Map<ByteString, ByteString> xattrs = new HashMap<>(before);
    AccessList acl =
        AccessList.parse(before.getOrDefault(AccessListNames.ACCESS, ByteString.EMPTY));
    if (acl != null) {
      xattrs.put(AccessListNames.ACCESS, acl.withPermissions(after.mode()).encode());
    }
    return xattrs;
  }

  private @Nullable Predicted setModeByAcl(InodeId inode, Mutation mutation, Timestamp now) {
    Attributes before = changeable(inode);
    Mutation.SetAttributes chmod = before == null ? null : ModeAsList.asChmod(before, mutation);
    if (before == null || chmod == null) {
      return null;
    }
    return ModeAsList.changesNothing(before, chmod)
        ? new Predicted(mutation, Effect.of())
        : setAttributes(chmod, now);
  }

  private @Nullable Predicted remove(
      Mutation removal, Entry entry, Credentials who, Timestamp now) {
    boolean isRmdir = removal instanceof Mutation.RemoveDirectory;
    Attributes parent = changeable(entry.directory());
    Attributes target = parent == null ? null : removable(parent, entry.name(), who);
    if (parent == null
        || target == null
        || isDirectory(target) != isRmdir
        || (isRmdir && !cache.isEmpty(target.inode()))) {
      return null;
    }
    Timestamp time = time(now, parent, target);
    Attributes parentAfter = TakenName.directory(parent, isRmdir ? 1 : 0, time);
    return new Predicted(
        removal, Effect.removed(entry, TakenName.victim(target, time), parentAfter));
  }

  private @Nullable Predicted rename(Mutation.Rename rename, Timestamp now) {
    Attributes source = changeable(rename.parent());
    Attributes target = changeable(rename.newParent());
    if (source == null || target == null || (rename.flags() & ~Mutation.Rename.NO_REPLACE) != 0) {
      return null;
    }
    Attributes moved = removable(source, rename.name(), rename.credentials());
    Attributes replaced = removable(target, rename.newName(), rename.credentials());
    if (moved == null || !mayUseNewName(rename, moved, replaced)) {
      return null;
    }
    boolean changesParent = !rename.parent().equals(rename.newParent());
    int movedLinks = isDirectory(moved) && changesParent ? 1 : 0; // its ".."
    if (movedLinks > 0 && mayFormCycle(rename, moved)) {
      return null;
    }
    Timestamp time = time(now, source, target, moved);
    List<Effect.Update> updates = new ArrayList<>();
    updates.add(
        new Effect.EntryAdded(
            new Entry(rename.newParent(), rename.newName()), TakenName.moved(moved, time)));
    updates.add(new Effect.EntryRemoved(new Entry(rename.parent(), rename.name())));
    updates.add(new Effect.ParentChanged(TakenName.directory(target, -movedLinks, time)));
    if (changesParent) {
      updates.add(new Effect.ParentChanged(TakenName.directory(source, movedLinks, time)));
    }
    if (replaced != null) {
      updates.add(new Effect.Unlinked(TakenName.victim(replaced, time)));
    }
    return new Predicted(rename, new Effect(updates));
  }

  /** Whether the new name is free, or that of another file which may lose it. */
  private boolean mayUseNewName(
      Mutation.Rename rename, Attributes moved, @Nullable Attributes replaced) {
    return replaced == null
        ? withFreeName(rename.newParent(), rename.newName()) != null
        : rename.flags() == 0
            && !replaced.inode().equals(moved.inode())
            && !isDirectory(moved)
            && !isDirectory(replaced);
  }

  /**
   * Whether a directory could end up inside itself. It cannot if it has no subdirectories, or if
   * this client has leased both paths up to a common ancestor.
   */
  private boolean mayFormCycle(Mutation.Rename rename, Attributes moved) {
    Set<InodeId> fromTarget = leasedAncestors(rename.newParent());
    return fromTarget.contains(moved.inode())
        || (moved.nlink() > NewNode.EMPTY_DIRECTORY_LINKS
            && Collections.disjoint(fromTarget, leasedAncestors(rename.parent())));
  }

  /** A directory and its ancestors, up to the first that another client could move. */
  private Set<InodeId> leasedAncestors(InodeId directory) {
    Set<InodeId> way = new HashSet<>();
    InodeId at = directory;
    while (at != null && way.add(at) && leases.mayChange(at)) {
      at = cache.parent(at);
    }
    return way;
  }

  private @Nullable Attributes changeable(InodeId inode) {
    Attributes known = leases.mayChange(inode) ? cache.known(inode) : null;
    return known == null || known.nlink() == 0 ? null : known;
  }

  private @Nullable Attributes withFreeName(InodeId parent, FileName name) {
    Attributes directory = changeable(parent);
    return directory != null
            && isDirectory(directory)
            && Protection.isAppendable(directory.flags())
            && cache.isFree(parent, name)
        ? directory
        : null;
  }

  private @Nullable Attributes removable(Attributes directory, FileName name, Credentials who) {
    Attributes known = cache.target(directory.inode(), name);
    return known != null
            && known.nlink() > 0
            && leases.mayUnlink(known.inode())
            && TakenName.isAllowed(directory, known, who)
        ? known
        : null;
  }

  private static boolean isDirectory(Attributes known) {
    return known.type() == FileType.DIRECTORY;
  }

  /** The time of a change to these inodes: now, unless that would move a ctime backwards. */
  public static Timestamp time(Timestamp now, Attributes... changed) {
    Timestamp time = now;
    for (Attributes inode : changed) {
      time = Timestamp.max(time, inode.times().ctime());
    }
    return time;
  }
}
