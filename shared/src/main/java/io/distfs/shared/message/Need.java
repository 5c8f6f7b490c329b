package io.distfs.shared.message;

import io.distfs.shared.fs.Credentials;
import io.distfs.shared.id.BlockId;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.key.Right;
import io.distfs.shared.key.Scope;
import io.distfs.shared.key.UserMapping;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * What a request needs of a key with a {@link Scope}. A {@link Footprint} does not suffice: it
 * omits what is only read, and all that no lease covers. Immutable.
 *
 * @param never what the request does, if no scope permits that; else null
 * @param inodes existing inodes that the key must reach
 * @param entries directory entries whose present targets it must reach too
 * @param created inode IDs that must lie in a grant of the session
 * @param blocks block IDs that must lie in an open grant of the session
 * @param caller whether a mapping can produce the user that the request acts as
 */
public record Need(
    @Nullable String never,
    Set<Right> rights,
    List<Target> inodes,
    List<Footprint.Entry> entries,
    List<InodeId> created,
    List<BlockId> blocks,
    Predicate<UserMapping> caller) {

  /** Of a request that concerns only its own session. */
  public static final Need NOTHING =
      new Need(null, Set.of(), List.of(), List.of(), List.of(), List.of(), _ -> true);

  /** What is done with an inode. Modes and ACLs count only for a key that maps users. */
  public enum Access {
    /** Reading its attributes, locking it, or a change whose rule checks the owner. */
    STAT(true),
    READ(true),
    WRITE(true),
    /** Adding or removing entries of a directory. */
    CHANGE_ENTRIES(true),
    SEARCH(false),
    LIST(false),
    /** Its snapshots, quotas, path or trash. */
    ADMINISTER(false),
    /** As {@link #ADMINISTER}, but not the tree's root, whose settings limit the key. */
    CONFIGURE(false),
    /** A new write lease. */
    LEASE(false);

    private final boolean outlastsMove;

    Access(boolean outlastsMove) {
      this.outlastsMove = outlastsMove;
    }

    /** Whether a flush may need it after the inode has left the tree under a write lease. */
    public boolean outlastsMove() {
      return outlastsMove;
    }
  }

  /** An inode, and what is done with it. */
  public record Target(InodeId inode, Access access) {}

  /** Of a query. */
  public static Need of(Query query) {
    return QueryNeeds.of(query);
  }

  /** Of a mutation. The parts of a {@link Mutation.Together} have their own. */
  public static Need of(Mutation mutation) {
    return MutationNeeds.of(mutation);
  }

  /** Of a step of a {@link Mutation.Redo}, which also reads the versions of the listed inodes. */
  public static Need of(Mutation.Redo.Step step) {
    return of(step.mutation()).and(step.listed(), Access.STAT);
  }

  /**
   * Why a scope can never meet this need, whatever its tree holds; null if it may. The servers
   * respond with EPERM, and the client words that with this.
   */
  public @Nullable String refusal(Scope scope) {
    String reason = null;
    if (never != null) {
      reason = "cannot " + never;
    } else if (inodes.contains(new Target(scope.root(), Access.CONFIGURE))) {
      reason = "cannot change the settings of its own root directory";
    } else if (!scope.rights().containsAll(rights)) {
      List<String> missing =
          rights.stream()
              .filter(right -> !scope.rights().contains(right))
              .sorted()
              .map(Right::word)
              .toList();
      reason =
          (missing.size() == 1 ? "lacks the right " : "lacks the rights ")
              + String.join(", ", missing);
    } else if (!caller.test(scope.mapping())) {
      reason = "maps users, so it cannot act as root or as another user";
    }
    return reason == null ? null : "this machine's key is scoped and " + reason;
  }

  static Need never(String action) {
    return new Need(action, Set.of(), List.of(), List.of(), List.of(), List.of(), _ -> true);
  }

  static Need of(InodeId inode, Access access) {
    return of(List.of(new Target(inode, access)));
  }

  static Need of(List<InodeId> inodes, Access access) {
    return of(inodes.stream().map(inode -> new Target(inode, access)).toList());
  }

  static Need of(List<Target> inodes) {
    return new Need(null, Set.of(), inodes, List.of(), List.of(), List.of(), _ -> true);
  }

  /** Of a change to these entries. */
  static Need ofEntries(List<Footprint.Entry> entries) {
    List<Target> directories = new ArrayList<>(entries.size());
    entries.forEach(entry -> directories.add(new Target(entry.directory(), Access.CHANGE_ENTRIES)));
    return new Need(null, Set.of(), directories, entries, List.of(), List.of(), _ -> true);
  }

  Need and(List<InodeId> more, Access access) {
    List<Target> all = new ArrayList<>(inodes);
    more.forEach(inode -> all.add(new Target(inode, access)));
    return new Need(never, rights, all, entries, created, blocks, caller);
  }

  Need with(Set<Right> wanted) {
    return new Need(never, wanted, inodes, entries, created, blocks, caller);
  }

  Need creating(InodeId inode) {
    return new Need(never, rights, inodes, entries, List.of(inode), blocks, caller);
  }

  Need referencing(List<BlockId> named) {
    return new Need(never, rights, inodes, entries, created, named, caller);
  }

  Need as(@Nullable Credentials sent) {
    return sent == null ? this : under(mapping -> mapping.produces(sent));
  }

  Need under(Predicate<UserMapping> test) {
    return new Need(never, rights, inodes, entries, created, blocks, test);
  }
}
