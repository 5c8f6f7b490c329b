package io.distfs.client.vfs;

import io.distfs.client.behind.Foreseen;
import io.distfs.client.behind.WriteBehind;
import io.distfs.client.clock.ClientClock;
import io.distfs.client.file.Files;
import io.distfs.client.lease.WriteLeases;
import io.distfs.shared.fs.Attributes;
import io.distfs.shared.fs.Credentials;
import io.distfs.shared.fs.FileName;
import io.distfs.shared.fs.FileType;
import io.distfs.shared.fs.Timestamp;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.message.Mutation;
import io.distfs.shared.message.Result;
import io.distfs.shared.rules.ModeAsList;
import io.distfs.shared.rules.NewAttributes;
import io.distfs.shared.rules.NewNode;
import io.distfs.shared.rules.TakenName;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Changes names and attributes before the servers hear of it, where these cannot but do what was
 * asked for: by their own rules, on what is known under write leases. Each method has the caches
 * know of the change, or says null: then the servers have to be asked. Confined to {@link
 * WriteBehind#ahead}.
 */
final class Judge {
  /** Of a directory that has none inside: its name, and its own ".". */
  private static final int LINKS_OF_A_LEAF = 2;

  private final WriteBehind behind;
  private final WriteLeases leases;
  private final NameSpace space;
  private final Files files;
  private final ClientClock clock;

  Judge(WriteBehind behind, NameSpace space, Files files, ClientClock clock) {
    this.behind = behind;
    this.leases = behind.leases();
    this.space = space;
    this.files = files;
    this.clock = clock;
  }

  /**
   * Makes a file, a directory or a symlink.
   *
   * @param make gives the command, with an id; called at most once
   */
  @Nullable Attributes make(
      InodeId parent, FileName name, Function<InodeId, Mutation.MakeNode> make) {
    long now = clock.nanos();
    Attributes directory = withFreeName(parent, name);
    if (directory == null || !directory.bare()) { // a default access list decides about the mode
      return null;
    }
    Foreseen made =
        behind.make(
            inode -> {
              Mutation.MakeNode wish = make.apply(inode);
              Result.Node told = NewNode.made(wish, directory, behind.now(directory));
              return new Foreseen(wish, List.of(told.attributes(), told.parent()), now);
            });
    if (made == null) {
      return null;
    }
    space.made(parent, made.subject(), now);
    return named(made, parent, name);
  }

  /** link(2). */
  @Nullable Attributes link(Mutation.Link link) {
    long now = clock.nanos();
    Attributes directory = withFreeName(link.newParent(), link.newName());
    Attributes file = changeable(link.inode());
    if (directory == null || file == null || !TakenName.isLinkable(file)) {
      return null;
    }
    Timestamp time = behind.now(directory, file);
    List<Attributes> after =
        List.of(TakenName.linked(file, time), TakenName.directory(directory, 0, time));
    Foreseen linked = new Foreseen(link, after, now);
    return behind.add(linked) ? named(linked, link.newParent(), link.newName()) : null;
  }

  private Attributes named(Foreseen change, InodeId parent, FileName name) {
    space.added(parent, name, change.subject(), change.sinceNanos(), NameSpace.MadeBy.DIRTY_CHANGE);
    space.learnParent(change.after().get(1), change.sinceNanos());
    return change.subject();
  }

  /** chmod(2), chown(2), utimensat(2). */
  @Nullable Attributes set(Mutation.SetAttributes wish) {
    long now = clock.nanos();
    Attributes known = changeable(wish.inode());
    if (known == null
        || !NewAttributes.areCertain(known, wish.change(), wish.credentials())
        || files.isReserving(wish.inode())) {
      return null;
    }
    Attributes after = NewAttributes.after(known, wish.change(), behind.now(known));
    if (!behind.add(new Foreseen(wish, List.of(after), now))) {
      return null;
    }
    files.changedAhead(after, wish.change());
    return space.learn(after, now);
  }

  /** setxattr(2), removexattr(2) of an access list that is no more than a mode. */
  @Nullable Attributes setList(InodeId inode, Mutation change) {
    Attributes known = changeable(inode);
    Mutation.SetAttributes chmod = known == null ? null : ModeAsList.asChmod(known, change);
    if (known == null || chmod == null) {
      return null;
    }
    return ModeAsList.changesNothing(known, chmod) ? known : set(chmod);
  }

  /** unlink(2), rmdir(2). */
  @Nullable Attributes remove(InodeId parent, FileName name, Mutation removal, Credentials who) {
    long now = clock.nanos();
    boolean ofDirectory = removal instanceof Mutation.RemoveDirectory;
    Attributes directory = changeable(parent);
    Attributes victim = directory == null ? null : removable(directory, name, who);
    if (directory == null
        || victim == null
        || isDirectory(victim) != ofDirectory
        || (ofDirectory && !space.isEmpty(victim.inode()))) {
      return null;
    }
    Timestamp time = behind.now(directory, victim);
    Attributes gone = TakenName.victim(victim, time);
    Attributes above = TakenName.directory(directory, ofDirectory ? 1 : 0, time);
    if (!behind.add(new Foreseen(removal, List.of(gone, above), now))) {
      return null;
    }
    space.removed(parent, name, now);
    space.learnParent(above, now);
    if (ofDirectory) {
      space.removedDirectory(victim.inode());
    }
    files.removed();
    return space.learn(gone, now);
  }

  /** rename(2), unless it replaces a directory. */
  @Nullable Attributes rename(Mutation.Rename rename) {
    long now = clock.nanos();
    boolean within = rename.parent().equals(rename.newParent());
    Attributes source = changeable(rename.parent());
    Attributes target = changeable(rename.newParent());
    if (source == null || target == null || (rename.flags() & ~Mutation.Rename.NO_REPLACE) != 0) {
      return null;
    }
    Attributes moved = removable(source, rename.name(), rename.credentials());
    Attributes replaced = removable(target, rename.newName(), rename.credentials());
    if (moved == null || !mayLead(rename, moved, replaced)) {
      return null;
    }
    int leaving = isDirectory(moved) && !within ? 1 : 0; // with the link that its ".." is
    if (leaving > 0 && mayLieWithin(rename, moved)) {
      return null;
    }
    Timestamp time = behind.now(source, target, moved);
    List<Attributes> after =
        new ArrayList<>(
            List.of(TakenName.moved(moved, time), TakenName.directory(target, -leaving, time)));
    if (!within) {
      after.add(TakenName.directory(source, leaving, time));
    }
    if (replaced != null) {
      after.add(TakenName.victim(replaced, time));
    }
    Foreseen renamed = new Foreseen(rename, after, now);
    if (!behind.add(renamed)) {
      return null;
    }
    Attributes told = named(renamed, rename.newParent(), rename.newName());
    space.removed(rename.parent(), rename.name(), now);
    if (!within) {
      space.learnParent(after.get(2), now);
    }
    if (replaced != null) {
      space.learned(after.getLast(), now);
      files.removed();
    }
    return told;
  }

  /** Whether the new name is free, or that of another file which may lose it. */
  private boolean mayLead(Mutation.Rename rename, Attributes moved, @Nullable Attributes replaced) {
    return replaced == null
        ? withFreeName(rename.newParent(), rename.newName()) != null
        : rename.flags() == 0
            && !replaced.inode().equals(moved.inode())
            && !isDirectory(moved)
            && !isDirectory(replaced);
  }

  /**
   * Whether a directory might be moved into itself when its turn comes. Not if it has none inside;
   * nor if the ways up from its old place and its new one meet, and only this client can change
   * them.
   */
  private boolean mayLieWithin(Mutation.Rename rename, Attributes moved) {
    Set<InodeId> fromTarget = wayUp(rename.newParent());
    return fromTarget.contains(moved.inode())
        || (moved.nlink() > LINKS_OF_A_LEAF
            && Collections.disjoint(fromTarget, wayUp(rename.parent())));
  }

  /** A directory and those above it, as far as each stays where it is. */
  private Set<InodeId> wayUp(InodeId directory) {
    Set<InodeId> way = new HashSet<>();
    InodeId at = directory;
    while (at != null && way.add(at) && leases.mayChange(at)) {
      at = space.above(at);
    }
    return way;
  }

  private @Nullable Attributes changeable(InodeId inode) {
    Attributes known = leases.mayChange(inode) ? space.known(inode) : null;
    return known == null || known.nlink() == 0 ? null : known;
  }

  private @Nullable Attributes withFreeName(InodeId parent, FileName name) {
    Attributes directory = changeable(parent);
    return directory != null && directory.flags() == 0 && space.isFree(parent, name)
        ? directory
        : null;
  }

  private @Nullable Attributes removable(Attributes directory, FileName name, Credentials who) {
    Attributes known = space.named(directory.inode(), name);
    return known != null
            && known.nlink() > 0
            && leases.mayTakeName(known.inode())
            && TakenName.isAllowed(directory, known, who)
        ? known
        : null;
  }

  private static boolean isDirectory(Attributes known) {
    return known.type() == FileType.DIRECTORY;
  }
}
